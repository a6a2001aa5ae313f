package io.moldau.broker.link.copy;

/// The state of the partitions of one linked topic that this node leads.
///
/// @param isLagKnown false if the lag of a partition is outdated
/// @param lagRecords the sum over the partitions
/// @param lagMs the maximum over the partitions
/// @param stalledMs the longest time for which a partition has not been compared with the source
public record LinkedTopicStats(
        String link,
        String topic,
        boolean isLagKnown,
        long lagRecords,
        long lagMs,
        long stalledMs) {
    LinkedTopicStats plus(LinkedTopicStats other) {
        return new LinkedTopicStats(
                link,
                topic,
                isLagKnown && other.isLagKnown,
                lagRecords + other.lagRecords,
                Math.max(lagMs, other.lagMs),
                Math.max(stalledMs, other.stalledMs));
    }
}
