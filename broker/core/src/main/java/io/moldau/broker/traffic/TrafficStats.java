package io.moldau.broker.traffic;

/// Traffic totals since the node started. As in Kafka, a request counts once for each of its
/// partitions.
public record TrafficStats(
        long recordsIn,
        long bytesIn,
        long bytesOut,
        long appends,
        long failedAppends,
        long reads,
        long failedReads,
        long bytesRejected,
        long replicationBytesIn,
        long replicationBytesOut) {
    public static final TrafficStats NONE = new TrafficStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
}
