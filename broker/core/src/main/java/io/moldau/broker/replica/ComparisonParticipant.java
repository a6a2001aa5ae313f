package io.moldau.broker.replica;

import io.moldau.log.PartitionLog;
import io.moldau.log.segment.CorruptLogException;
import io.moldau.metadata.ForeignEpochs;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.tier.TieredLogs;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// A replica's part in the elections that compare logs. A replica that knows of a loss leads only
/// after such an election has considered its report of that loss. Confined to the partition's shard
/// thread.
@NullMarked
final class ComparisonParticipant {
    private static final long REPEAT_AFTER_MS = 1_000;

    private final ReplicaContext context;
    private final ReplicaLogHandle logHandle;
    private boolean hasBeenInSync;
    private int reportedEpoch = -1;
    private long reportedAtMs;

    /// The leader epoch of the last comparison that was told of the current loss, or -1.
    private int lossReportedEpoch = -1;

    ComparisonParticipant(ReplicaContext context, ReplicaLogHandle logHandle) {
        this.context = context;
        this.logHandle = logHandle;
    }

    /// Reports the log if an election needs it. A log cannot grow while it has no leader, but a
    /// disk failure can shorten it, so a report that differs from the log is replaced.
    void update(PartitionView view) {
        var image = view.image();
        // The records that a rewind is going to remove must not win an election.
        if (!mayReport() || (view.truncation() != null && !logHandle.isMissing())) {
            return;
        }
        if (!hasBeenInSync && image.isr().contains(context.nodeId())) {
            hasBeenInSync = true;
            context.peers().onInSync(id(), context.shard());
        }
        var comparison = image.comparison();
        if (!(image.isComparingLogs() || mustAwaitElection(image))
                || logHandle.isOpeningAsync()
                || (reportedEpoch == image.leaderEpoch()
                        && context.nowMs() - reportedAtMs < REPEAT_AFTER_MS)) {
            return;
        }
        maybeReplaceMissingLog(image);
        if (!logHandle.isMissing()
                && logHandle.log().logEndOffset() > logHandle.ackableEndOffset()) {
            return; // The winner becomes the ISR, which is trusted to have synced as required.
        }
        if (image.isComparingLogs() && hasLoss()) {
            lossReportedEpoch = image.leaderEpoch();
        }
        if (comparison == null
                || !image.isComparingLogs()
                || lacksCurrentReport(comparison, view)) {
            reportedEpoch = image.leaderEpoch();
            reportedAtMs = context.nowMs();
            context.peers().reportLog(new ComparedPartition(id(), reportedEpoch), report(view));
        }
    }

    private boolean mayReport() {
        return context.peers().isNodeRegistered() || context.peers().isStandalone();
    }

    private LogRange report(PartitionView view) {
        if (logHandle.isMissing()) {
            return LogRange.MISSING;
        }
        var log = logHandle.log();
        var range = rangeOf(log, view).withLostUpTo(lostUpTo(log));
        return isReplaced(log, view) ? range.asMissing() : range;
    }

    /// Returns true if the log has records that an election has given up. Its disk was absent then,
    /// so the log that has been written since is elsewhere, for example below the mount point. A
    /// link copies the same records again, with their epochs.
    private static boolean isReplaced(PartitionLog log, PartitionView view) {
        var loss = view.image().possibleLoss();
        if (loss == null || loss.isRuledOut() || log.logEndOffset() <= loss.endOffset()) {
            return false;
        }
        int epoch = log.epochOf(log.logEndOffset() - 1).orElse(-1);
        return epoch >= Math.max(ForeignEpochs.end(view.image()), view.copiedEpochEnd())
                && epoch < loss.leaderEpoch();
    }

    private boolean hasLoss() {
        return logHandle.isMissing()
                || (logHandle.isOpen()
                        && logHandle.log().recoveryLoss().endOffset()
                                > logHandle.log().logEndOffset());
    }

    /// Returns true if the node's registration will report a possible loss. May be called from any
    /// thread.
    boolean awaitsRegistration() {
        return !mayReport() && logHandle.logProvider().mayLackRecords(context.name());
    }

    /// Returns true if this replica is the leader, but the quorum may not know what it has lost.
    boolean mustAwaitElection(PartitionImage image) {
        if (image.leader() != context.nodeId()) {
            return false;
        }
        if (!mayReport()) {
            return hasLoss() || awaitsRegistration();
        }
        if (!hasLoss() || !context.peers().electsAfterLosses(context.topicId())) {
            return false;
        }
        var loss = image.possibleLoss();
        return loss == null || lossReportedEpoch < 0 || loss.leaderEpoch() <= lossReportedEpoch;
    }

    /// Lets an empty log take the place of a missing one if another replica leads, or an election
    /// has accepted the loss.
    void maybeReplaceMissingLog(PartitionImage image) {
        if (logHandle.isMissing()
                && mayReport()
                && (!context.peers().electsAfterLosses(context.topicId())
                        || (image.leader() != PartitionImage.NO_LEADER
                                && !mustAwaitElection(image)))) {
            logHandle.logProvider().replaceMissing(context.name(), context.topicId());
        }
    }

    /// Called when the replica has become a leader or follower.
    void onUsable() {
        lossReportedEpoch = -1;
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
    boolean needsTicks(PartitionView view) {
        var comparison = view.image().comparison();
        return comparison != null
                && view.image().isComparingLogs()
                && lacksCurrentReport(comparison, view);
    }

    private boolean lacksCurrentReport(LogComparison comparison, PartitionView view) {
        var known = comparison.reportOf(context.nodeId());
        if (known == null || logHandle.isMissing()) {
            return known == null || !known.log().equals(LogRange.MISSING);
        }
        return !logHandle.isOpen()
                || (known.log().isMissing() && !isReplaced(logHandle.log(), view))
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
