package io.moldau.broker.traffic;

/// Traffic totals since the node started. As in Kafka, a request counts once for each of its
/// partitions.
public record TrafficFigures(
        long recordsIn,
        long bytesIn,
        long bytesOut,
        long appends,
        long failedAppends,
        long reads,
        long failedReads) {
    public static final TrafficFigures NONE = new TrafficFigures(0, 0, 0, 0, 0, 0, 0);

    public TrafficFigures plus(TrafficFigures other) {
        return new TrafficFigures(
                recordsIn + other.recordsIn,
                bytesIn + other.bytesIn,
                bytesOut + other.bytesOut,
                appends + other.appends,
                failedAppends + other.failedAppends,
                reads + other.reads,
                failedReads + other.failedReads);
    }
}
