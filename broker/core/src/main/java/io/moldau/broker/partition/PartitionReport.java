package io.moldau.broker.partition;

import io.moldau.log.LogSummary;
import io.moldau.log.LogTiering;
import io.moldau.log.explain.LogExplanation;
import io.moldau.log.explain.SegmentReport;
import io.moldau.log.explain.TieredExplanation;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.TieredLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Describes what will happen to each segment of one partition on this node, and why.
///
/// @param nowMs the time of the evaluation
/// @param tieredEndOffset -1 unless the topic is tiered
/// @param remote stands for all segments in the object store; only the leader reports it
public record PartitionReport(
        int partition,
        boolean leads,
        long nowMs,
        List<SegmentReport> segments,
        long tieredEndOffset,
        @Nullable SegmentReport remote) {
    /// Returns the reports for all partitions of a topic on this node, in partition order. Each
    /// report is built on the partition's shard thread, which opens the log if necessary. The
    /// partitions of a blocked shard are omitted.
    ///
    /// @param checkIntervalMs `log.retention.check.interval.ms`
    public static CompletableFuture<List<PartitionReport>> of(
            ReplicaManager replicaManager, String topic, long checkIntervalMs) {
        var parts = new ArrayList<CompletableFuture<Optional<PartitionReport>>>();
        for (var partition : replicaManager.allOf(topic)) {
            Supplier<Optional<PartitionReport>> report =
                    () -> Optional.of(of(replicaManager, partition, checkIntervalMs));
            parts.add(partition.shard().query(report, Optional.empty()));
        }
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
                .thenApply(_ -> parts.stream().flatMap(part -> part.join().stream()).toList());
    }

    private static PartitionReport of(
            ReplicaManager replicaManager, Partition partition, long checkIntervalMs) {
        long nowMs = replicaManager.clock().wallMs();
        int index = partition.name().partition();
        boolean leads = partition.leadership().leader() == replicaManager.nodeId();
        var tier = partition.tier().state();
        return partition.query(
                log -> {
                    long highWatermark = partition.highWatermark();
                    long stableOffset = log.lastStableOffset(highWatermark);
                    var summary = log.summary(nowMs, stableOffset);
                    if (tier == null) {
                        return new PartitionReport(
                                index,
                                leads,
                                nowMs,
                                LogExplanation.of(
                                        summary,
                                        log.config(),
                                        nowMs,
                                        highWatermark,
                                        checkIntervalMs),
                                -1,
                                null);
                    }
                    var explanation =
                            new TieredExplanation(
                                    summary,
                                    log.config(),
                                    nowMs,
                                    highWatermark,
                                    stableOffset,
                                    tier.getEndOffset());
                    var remote =
                            leads && tier.hasOldest()
                                    ? remote(
                                            partition,
                                            tier,
                                            new LogTiering(log).bytesFrom(tier.getEndOffset()),
                                            explanation)
                                    : null;
                    return new PartitionReport(
                            index,
                            leads,
                            nowMs,
                            explanation.local(checkIntervalMs),
                            tier.getEndOffset(),
                            remote);
                },
                new PartitionReport(index, leads, nowMs, List.of(), -1, null));
    }

    private static SegmentReport remote(
            Partition partition,
            TieredLog tier,
            long localOnlyBytes,
            TieredExplanation explanation) {
        var oldest = tier.getOldest();
        var all =
                new LogSummary.Segment(
                        tier.getStartOffset(),
                        tier.getEndOffset(),
                        TieredLogs.sizeBytes(tier),
                        oldest.getMaxTimestampMs(),
                        tier.getMaxTimestampMs());
        if (partition.isLinkCopy()) {
            return new SegmentReport(
                    all,
                    false,
                    SegmentReport.NextAction.KEPT,
                    Long.MAX_VALUE,
                    "in the object store; a link copies the topic, so records are deleted when the source deletes them");
        }
        return explanation.remote(
                all,
                TieredLogs.segmentCount(tier),
                oldest.getMaxTimestampMs(),
                all.sizeBytes() - oldest.getRecordsBytes() + localOnlyBytes);
    }
}
