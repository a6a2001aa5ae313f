package io.moldau.quorum.balancer.plan;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.LogReport;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Explains why a partition has no leader although the node with its latest records is online.
@NullMarked
public final class AwaitedLog {
    private AwaitedLog() {}

    /// Returns a phrase with the log that the partition waits for and the remedy. It is empty
    /// unless an online node has reported that log as missing.
    public static Optional<String> describe(
            String topic, PartitionImage partition, ClusterImage image) {
        if (!partition.awaitsMissingLog()) {
            return Optional.empty();
        }
        var comparison = Objects.requireNonNull(partition.comparison());
        return comparison.reports().stream()
                .filter(report -> report.log().isMissing())
                .map(LogReport::nodeId)
                .filter(comparison.lastInSync()::contains)
                .filter(id -> isOnline(id, image))
                .findFirst()
                .map(id ->
                        "the log that is missing on node %s; restart that node with the log's disk, or continue without its records with 'moldau partitions elect %s --unclean'"
                                .formatted(id, topic));
    }

    private static boolean isOnline(int nodeId, ClusterImage image) {
        var node = image.node(nodeId);
        return node != null && !node.fenced();
    }
}
