package io.moldau.broker.partition;

import io.moldau.log.explain.LogExplanation;
import io.moldau.log.explain.SegmentReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Describes what will happen to each segment of one partition on this node, and why.
///
/// @param nowMs the time of the evaluation
public record PartitionReport(
        int partition, boolean leads, long nowMs, List<SegmentReport> segments) {
    /// Returns the reports for all partitions of a topic on this node, in partition order. Each
    /// report is built on the partition's shard thread, which opens the log if necessary. The
    /// partitions of a blocked shard are omitted.
    ///
    /// @param checkIntervalMs `log.retention.check.interval.ms`
    public static CompletableFuture<List<PartitionReport>> of(
            ReplicaManager replicaManager, String topic, long checkIntervalMs) {
        var parts = new ArrayList<CompletableFuture<Optional<PartitionReport>>>();
        for (var partition : replicaManager.all()) {
            if (partition.name().topic().equals(topic)) {
                Supplier<Optional<PartitionReport>> report =
                        () -> Optional.of(of(replicaManager, partition, checkIntervalMs));
                parts.add(partition.shard().query(report, Optional.empty()));
            }
        }
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(_ ->
                        parts.stream()
                                .flatMap(part -> part.join().stream())
                                .sorted((a, b) -> Integer.compare(a.partition(), b.partition()))
                                .toList());
    }

    private static PartitionReport of(
            ReplicaManager replicaManager, Partition partition, long checkIntervalMs) {
        long nowMs = replicaManager.clock().wallMs();
        var segments =
                partition.query(
                        log ->
                                LogExplanation.of(
                                        log.summary(
                                                nowMs,
                                                log.lastStableOffset(partition.highWatermark())),
                                        log.config(),
                                        nowMs,
                                        partition.highWatermark(),
                                        checkIntervalMs),
                        List.<SegmentReport>of());
        boolean leads = partition.leadership().leader() == replicaManager.nodeId();
        return new PartitionReport(partition.name().partition(), leads, nowMs, segments);
    }
}
