package io.moldau.broker.tiering;

import io.moldau.broker.partition.Partition;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.RetentionPolicy;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Applies `retention.ms` and `retention.bytes` to a tiered partition that this node leads, by
/// moving its start offset in the quorum. A record that is both local and remote counts once.
/// Confined to the partition's shard thread.
final class RemoteRetention {
    private final Partition partition;
    private final TieringContext context;
    private final Activity search;

    /// Needs no store, so that retention frees the local disks while the store is unreachable.
    private final Activity drop;

    RemoteRetention(Partition partition, TieringContext context) {
        this.partition = partition;
        this.context = context;
        this.search = new Activity("apply retention", partition.name(), context.clock());
        this.drop = new Activity("apply retention", partition.name(), context.clock());
    }

    void step(Leadership leadership, PartitionLog local) {
        var log = leadership.log();
        var policy = local.config().retention();
        if (!log.hasOldest() && local.logStartOffset() > log.getStartOffset()) {
            // Records were deleted before the topic was tiered. Followers now wait for the quorum.
            dropUpTo(leadership, local.logStartOffset());
        }
        if (partition.isLinkCopy()
                || partition.rewindLimit() == 0
                || policy.equals(RetentionPolicy.NONE)) {
            search.clearFailure();
            return;
        }
        long nowMs = context.clock().wallMs();
        var tiering = new LogTiering(local);
        if (!log.hasOldest()) {
            search.clearFailure();
            long start = partition.tier().startOffset(local);
            long expired = tiering.expiredUpTo(start, partition.highWatermark(), nowMs);
            if (expired > start) {
                dropUpTo(leadership, expired);
            }
            return;
        }
        // A segment is deleted only if at least retention.bytes remain after it.
        long expiredPosition =
                policy.retentionBytes() < 0
                        ? -1
                        : log.getEndPosition()
                                + tiering.bytesFrom(log.getEndOffset())
                                - policy.retentionBytes();
        var oldest = log.getOldest();
        if (nowMs >= policy.expiryMs(log.getMaxTimestampMs())
                || expiredPosition >= log.getEndPosition()) {
            dropUpTo(leadership, log.getEndOffset());
        } else if (nowMs >= policy.expiryMs(oldest.getMaxTimestampMs())
                || expiredPosition >= oldest.getEndPosition()) {
            var commands = context.commands();
            search.start(
                    () ->
                            Activity.call(
                                            context.workers().maintenance(),
                                            () ->
                                                    commands.moveStart(
                                                            log,
                                                            firstRetained(
                                                                    log,
                                                                    policy,
                                                                    expiredPosition,
                                                                    nowMs)))
                                    .thenCompose(change ->
                                            commands.submit(log, leadership.epoch(), change)),
                    () -> {});
        } else {
            search.clearFailure();
        }
    }

    /// Commits the start offset that clients see before the first upload. Other replicas can still
    /// have earlier records, as after tiered storage was disabled, and must not upload them.
    void commitLocalStart(Leadership leadership, PartitionLog local) {
        var log = leadership.log();
        if (log.getNextNumber() == 0 && local.logStartOffset() > log.getStartOffset()) {
            dropUpTo(leadership, local.logStartOffset());
        }
    }

    private void dropUpTo(Leadership leadership, long offset) {
        drop.start(
                () ->
                        context.commands()
                                .submit(
                                        leadership.log(),
                                        leadership.epoch(),
                                        LogCommands.dropUpTo(offset)),
                () -> {});
    }

    private long firstRetained(
            TieredLog log, RetentionPolicy policy, long expiredPosition, long nowMs)
            throws IOException {
        var reader = context.reader();
        return Math.max(
                startOf(
                        reader.first(
                                log, range -> nowMs < policy.expiryMs(range.getMaxTimestampMs())),
                        log),
                startOf(
                        reader.first(
                                log, range -> range.getLast().getEndPosition() > expiredPosition),
                        log));
    }

    private static long startOf(@Nullable RemoteSegment segment, TieredLog log) {
        return segment == null
                ? log.getEndOffset()
                : Math.max(log.getStartOffset(), segment.getStartOffset());
    }

    @Nullable TieringFailure failure() {
        return search.failure();
    }
}
