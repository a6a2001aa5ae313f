package io.moldau.chaos.timeline;

/// The client metrics of one second.
///
/// @param second the seconds since the start of the run
/// @param sent the records passed to a producer
/// @param acknowledged the records acknowledged in this second
/// @param failed the records that were definitely not written
/// @param unknown the records whose outcome is unknown
/// @param latencyP50Micros the median time from send to acknowledgement, or 0 if no record was
///   acknowledged
/// @param latencyP99Micros the 99th percentile of that time
/// @param latencyMaxMicros the maximum of that time
/// @param polled the records that consumers received
/// @param lag the acknowledged records that the slowest kind of consumer had not received by the
///   end of the second
public record LoadSample(
        int second,
        long sent,
        long acknowledged,
        long failed,
        long unknown,
        long latencyP50Micros,
        long latencyP99Micros,
        long latencyMaxMicros,
        long polled,
        long lag) {}
