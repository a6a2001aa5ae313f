package io.moldau.broker.replica;

import io.moldau.log.PartitionLog;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.tier.TieredLogs;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// A replica's part in the elections that compare logs. Confined to the partition's shard thread.
@NullMarked
final class ComparisonParticipant {
    private static final long REPEAT_AFTER_MS = 1_000;

    private final ReplicaContext context;
    private final ReplicaLogHandle logHandle;
    private boolean hasBeenInSync;
    private int reportedEpoch = -1;
    private long reportedAtMs;

    ComparisonParticipant(ReplicaContext context, ReplicaLogHandle logHandle) {
        this.context = context;
        this.logHandle = logHandle;
    }

    /// Reports the log if an election needs it. A log cannot grow while it has no leader, but a
    /// disk failure can shorten it, so a report that differs from the log is replaced.
    void update(PartitionView view) {
        var image = view.image();
        if (!context.peers().isNodeRegistered()) {
            return;
        }
        if (!hasBeenInSync && image.isr().contains(context.nodeId())) {
            hasBeenInSync = true;
            context.peers().onInSync(id(), context.shard());
        }
        var comparison = image.comparison();
        if (comparison == null
                || !image.isComparingLogs()
                || logHandle.isOpeningAsync()
                || (reportedEpoch == image.leaderEpoch()
                        && context.nowMs() - reportedAtMs < REPEAT_AFTER_MS)) {
            return;
        }
        var log = logHandle.log();
        if (logHandle.ackableEndOffset() < log.logEndOffset()) {
            return; // The winner becomes the ISR, which is trusted to have synced as required.
        }
        if (lacksCurrentReport(comparison)) {
            reportedEpoch = image.leaderEpoch();
            reportedAtMs = context.nowMs();
            context.peers()
                    .reportLog(
                            new ComparedPartition(id(), reportedEpoch),
                            rangeOf(log, view).withLostUpTo(lostUpTo(log)));
        }
    }

    private PartitionId id() {
        return new PartitionId(context.topicId(), context.name().partition());
    }

    /// A replica that has been in the ISR since its recovery has made up for what it lost then.
    private long lostUpTo(PartitionLog log) {
        var loss = log.recoveryLoss();
        long missing = Math.max(loss.endOffset(), hasBeenInSync ? 0 : loss.lostHighWatermark());
        return logHandle.corruption() == null ? missing : Math.max(missing, log.logEndOffset());
    }

    /// Returns true until the metadata has a report that matches the log.
    boolean needsTicks(PartitionImage image) {
        var comparison = image.comparison();
        return comparison != null && image.isComparingLogs() && lacksCurrentReport(comparison);
    }

    private boolean lacksCurrentReport(LogComparison comparison) {
        var known = comparison.reportOf(context.nodeId());
        return known == null
                || !logHandle.isOpen()
                || known.log().endOffset() != logHandle.log().logEndOffset();
    }

    private static LogRange rangeOf(PartitionLog log, PartitionView view) {
        long start = log.logStartOffset();
        var epochs = new ArrayDeque<LogRange.Epoch>();
        for (long end = log.logEndOffset();
                end > start && epochs.size() < LogRange.EPOCHS_MAX;
                end = epochs.getFirst().firstOffset()) {
            int epoch = log.epochOf(end - 1).orElse(-1);
            long first =
                    epoch <= 0
                            ? start
                            : Math.clamp(log.endOffsetFor(epoch - 1).endOffset(), start, end - 1);
            epochs.addFirst(new LogRange.Epoch(epoch, first));
        }
        long required = requiredStart(log, view.image());
        return new LogRange(
                Math.min(required, TieredLogs.startOffset(view.tier(), required)),
                log.highWatermark(),
                stableOffset(log),
                log.logEndOffset(),
                List.copyOf(epochs));
    }

    private static long stableOffset(PartitionLog log) {
        try {
            return log.lastStableOffset(log.logEndOffset());
        } catch (CorruptLogException _) {
            return log.logEndOffset(); // Only a warning depends on it, and the election must not
            // wait.
        }
    }

    /// Deletes the records that another replica had deleted before the last comparison. The log
    /// must be open, and no role may be running on it.
    void applyMissedDeletion(PartitionImage image, HighWatermarkTracker highWatermark) {
        var log = logHandle.log();
        long start = requiredStart(log, image);
        if (start > log.logStartOffset()) {
            highWatermark.updateAsFollower(Math.max(highWatermark.offset(), start));
            log.advanceLogStart(start);
            logHandle.storeLogStart();
        }
    }

    private static long requiredStart(PartitionLog log, PartitionImage image) {
        var loss = image.possibleLoss();
        // A log that was lost since may have other records at these offsets.
        boolean hasDeletedRecords =
                loss != null
                        && loss.deletedUpTo() > log.logStartOffset()
                        && loss.deletedUpTo() <= log.logEndOffset()
                        && log.epochOf(loss.deletedUpTo() - 1).orElse(-1) < loss.leaderEpoch();
        return loss != null && hasDeletedRecords ? loss.deletedUpTo() : log.logStartOffset();
    }
}
