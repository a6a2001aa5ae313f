package io.moldau.broker.tiering;

import io.moldau.broker.partition.Partition;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.log.SalvageReader;
import io.moldau.log.UploadSource;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.SegmentNames;
import io.moldau.proto.tiering.SkippedOffsets;
import io.moldau.proto.tiering.TieredLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Selects the local records that a leader uploads next, in one leader epoch. Confined to the
/// partition's shard thread.
///
/// Corrupt records stop the uploads. If the topic accepts losses, a partition's only replica
/// uploads the intact batches around them.
final class UploadSources {
    private static final Logger LOGGER = LoggerFactory.getLogger(UploadSources.class);

    /// The most bytes that are verified on the shard at once.
    static final int VERIFY_BYTES = 8 << 20;

    /// @param skipped the corrupt offsets directly before the source, or null
    record Next(UploadSource source, @Nullable SkippedOffsets skipped) {}

    private final Partition partition;
    private final TieringContext context;

    /// Where the last upload found invalid records. The log itself knows only its first corruption.
    private long invalidOffset = -1;

    private @Nullable SalvageReader salvage;
    private @Nullable PartitionLog salvagedLog;

    /// The last corrupt offsets that were found.
    private SkippedOffsets corrupt = SkippedOffsets.getDefaultInstance();

    UploadSources(Partition partition, TieringContext context) {
        this.partition = partition;
        this.context = context;
    }

    void onInvalidRecords(long offset) {
        invalidOffset = offset;
    }

    /// Returns the corruption that stops the uploads after `log`, or null. It may also hide which
    /// earlier transactions were aborted.
    @Nullable LogCorruption blockingCorruption(TieredLog log, PartitionLog local) {
        var corruption = partition.replica().logHandle().corruption();
        return corruption != null
                        && corruption.fromOffset()
                                >= Math.max(log.getEndOffset(), local.logStartOffset())
                        && !(maySkipCorruption(local)
                                && corruption.file().toString().endsWith(SegmentNames.LOG))
                ? corruption
                : null;
    }

    /// Consumers pass the offsets that an upload omits without an error.
    private boolean maySkipCorruption(PartitionLog local) {
        return partition.leadership().replicas().size() == 1 && local.config().acceptsLoss();
    }

    /// Returns true if records after `log` are due.
    ///
    /// @param urgentEnd the records below it are not delayed by the topic's copy lag
    boolean isDue(TieredLog log, PartitionLog local, long urgentEnd) {
        if (local.config().tiered().copyDisabled() || blockingCorruption(log, local) != null) {
            return false;
        }
        var tiering = new LogTiering(local);
        long from = startAfter(log, local);
        long limit = Math.min(partition.highWatermark(), partition.rewindLimit());
        if (needsSalvage(local, from)) {
            return tiering.isFinal(from, partition.finalEndOffset(local));
        }
        long nowMs = timeFor(from, urgentEnd);
        try {
            // The last stable offset needs the producer state, which an idle log has not loaded.
            return tiering.isUploadDue(from, limit, nowMs)
                    && tiering.isUploadDue(from, partition.finalEndOffset(local), nowMs);
        } catch (CorruptLogException e) {
            onInvalidRecords(e.corruption().fromOffset());
            throw e;
        }
    }

    /// Returns true if more than one object is due after `log`, given that one is.
    boolean areSeveralDue(TieredLog log, PartitionLog local, long urgentEnd) {
        var tiering = new LogTiering(local);
        long from = startAfter(log, local);
        return !needsSalvage(local, from)
                && tiering.isMoreDueThan(
                        context.writer().sourceBytesMax(),
                        from,
                        partition.finalEndOffset(local),
                        timeFor(from, urgentEnd));
    }

    /// Returns the records after `log`, or null if none are due.
    @Nullable Next next(TieredLog log, PartitionLog local, long urgentEnd) {
        var tiering = new LogTiering(local);
        while (isDue(log, local, urgentEnd)) {
            long from = startAfter(log, local);
            var skipped =
                    from == corrupt.getEndOffset()
                                    && from > log.getEndOffset()
                                    && corrupt.getCount() > 0
                            ? corrupt
                            : null;
            if (!needsSalvage(local, from)) {
                long stableOffset = partition.finalEndOffset(local);
                var source = tiering.nextUpload(from, stableOffset, timeFor(from, urgentEnd));
                return source == null ? null : new Next(source, skipped);
            }
            if (!local.equals(salvagedLog)) {
                salvagedLog = local;
                salvage = local.salvageReader();
            }
            var chunk = salvage.read(from, Math.min(VERIFY_BYTES, context.writer().objectBytes()));
            if (chunk.whole() != null) {
                return new Next(
                        tiering.uploadOf(chunk.whole(), from, context.clock().wallMs()), skipped);
            }
            skip(skipped == null ? from : skipped.getStartOffset(), chunk.nextOffset());
        }
        return null;
    }

    private void skip(long startOffset, long endOffset) {
        corrupt =
                SkippedOffsets.newBuilder()
                        .setStartOffset(startOffset)
                        .setEndOffset(endOffset)
                        .setCount(endOffset - startOffset)
                        .build();
        LOGGER.atError()
                .addKeyValue("partition", partition.name())
                .addKeyValue("offset", startOffset)
                .addKeyValue("endOffset", endOffset)
                .log("uploading without corrupt records: the partition has no other replica");
    }

    private long startAfter(TieredLog log, PartitionLog local) {
        long from = Math.max(log.getEndOffset(), local.logStartOffset());
        return from >= corrupt.getStartOffset() ? Math.max(from, corrupt.getEndOffset()) : from;
    }

    private boolean needsSalvage(PartitionLog local, long from) {
        var tiering = new LogTiering(local);
        var corruption = partition.replica().logHandle().corruption();
        return maySkipCorruption(local)
                && (tiering.areInOneSegment(from, invalidOffset)
                        || (corruption != null
                                && tiering.areInOneSegment(from, corruption.fromOffset())));
    }

    private long timeFor(long from, long urgentEnd) {
        return from < urgentEnd ? LogTiering.WITHOUT_LAG : context.clock().wallMs();
    }
}
