package io.moldau.broker.tiering;

import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.partition.Partition;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.TieredLog;

/// Measures how far the uploads of a partition are behind. An upload that hangs and uploads that
/// are too slow have the same effect: the lag does not fall below its lowest value since uploads
/// became due. Confined to the partition's shard thread.
final class UploadLag {
    private long lowestBytes = Long.MAX_VALUE;
    private long lowestAtMs;

    RemoteStats.Led measure(Partition partition, TieredLog log, PartitionLog local, long nowMs) {
        var tiering = new LogTiering(local);
        var backlog = tiering.backlog(log.getEndOffset());
        boolean isDue =
                !local.config().tiered().copyDisabled()
                        && tiering.isUploadDue(
                                log.getEndOffset(), partition.highWatermark(), nowMs);
        if (!isDue || backlog.bytes() < lowestBytes) {
            lowestBytes = isDue ? backlog.bytes() : Long.MAX_VALUE;
            lowestAtMs = nowMs;
        }
        return new RemoteStats.Led(
                partition.name(),
                partition.tier().startOffset(local),
                local.logStartOffset(),
                local.sizeBytes(),
                TieredLogs.sizeBytes(log),
                TieredLogs.segmentCount(log),
                backlog.segments(),
                backlog.bytes(),
                Math.max(0, nowMs - lowestAtMs));
    }
}
