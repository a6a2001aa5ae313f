package io.moldau.chaos.sim.invariant;

import io.moldau.broker.partition.Partition;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.ClusterImage;
import java.util.Locale;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The checker's view of one replica. It is updated after every step of the node, so that a
/// truncation and the append that follows it are observed separately.
public final class ReplicaView {
    private static final int NONE = -1;

    private final int nodeId;
    private final int partition;
    private final String topic;

    /// Only the offsets of a compacted log are observed; [CompactionChecker] checks its records.
    private final boolean isCompacted;

    private final SimContext context;
    private final Supplier<ClusterImage> latestImage;
    private final Listener listener;
    private final LogContentCache contents = new LogContentCache();
    private @Nullable Partition observed;
    private @Nullable PartitionLog log;
    private long highWatermark;
    private long observedStartOffset;
    private int activeLeaderEpoch = NONE;
    private int lastEpoch = NONE;
    private boolean corrupt;
    private boolean mayHaveLostRecords;

    /// Receives the observed changes of a replica.
    public interface Listener {
        /// Called when the log is opened, replaced or closed. Its data on disk may have changed.
        void onLogChanged(ReplicaView replica);

        /// Called when the records of a newly opened log are known.
        void onLoaded(ReplicaView replica);

        /// Called when the replica has truncated its log to `offset`.
        void onTruncation(ReplicaView replica, long offset);

        /// Called when the start offset of the local log has changed.
        void onLogStartChanged(ReplicaView replica);

        /// Called when the replica has become the leader in a new epoch.
        void onBecomeLeader(ReplicaView replica);

        /// Called when the replica has advanced its high watermark to `offset`.
        void onCommitted(ReplicaView replica, long offset);
    }

    /// @param partition the log index
    /// @param topic the name of the partition's topic
    /// @param latestImage supplies the latest committed metadata image
    public ReplicaView(
            int nodeId,
            int partition,
            String topic,
            SimContext context,
            Supplier<ClusterImage> latestImage,
            Listener listener) {
        this.nodeId = nodeId;
        this.partition = partition;
        this.topic = topic;
        this.isCompacted = topic.equals(Scenario.COMPACTED_TOPIC);
        this.context = context;
        this.latestImage = latestImage;
        this.listener = listener;
    }

    public int nodeId() {
        return nodeId;
    }

    public int partition() {
        return partition;
    }

    /// Returns the topic ID, or null if the node does not host the partition.
    public @Nullable Uuid topicId() {
        return observed == null ? null : observed.topicId();
    }

    /// Returns whether the replica belongs to the current topic, and not to a deleted topic with
    /// the same name.
    public boolean hasCurrentTopicId() {
        return isCurrentTopicId(topicId());
    }

    boolean isCurrentTopicId(@Nullable Uuid topicId) {
        var topicImage = latestImage.get().topic(topic);
        return topicImage != null && topicImage.id().equals(topicId);
    }

    /// Returns the log, or null if it is not open.
    public @Nullable PartitionLog log() {
        return log;
    }

    public boolean isLeader() {
        return observed != null && observed.replica().isLeader();
    }

    int leaderEpoch() {
        return observed == null ? NONE : observed.replica().leaderEpoch();
    }

    /// Returns the epoch in which the replica leads, or a negative value if it is not the leader.
    public int activeLeaderEpoch() {
        return isLeader() ? leaderEpoch() : NONE;
    }

    /// Returns whether the replica is neither leader nor follower, for example because its disk is
    /// unregistered or has failed.
    public boolean isOffline() {
        return log == null || !(observed.replica().isLeader() || observed.replica().isFollower());
    }

    /// Returns whether the replica is offline, or is corrupt and about to leave the ISR.
    public boolean isOfflineOrCorrupt() {
        return isOffline() || corrupt;
    }

    /// Returns whether the replica may have lost records through corruption or a reopened log.
    boolean mayHaveLostRecords() {
        return mayHaveLostRecords;
    }

    public long logStartOffset() {
        return log == null ? 0 : log.logStartOffset();
    }

    /// Returns the start offset that clients see, which includes the records in the object store.
    long startOffset() {
        return log == null ? 0 : observed.tier().startOffset(log);
    }

    /// Returns whether the partition is tiered in the metadata that this node has applied.
    boolean isTiered() {
        return observed != null && observed.tier().state() != null;
    }

    public long logEndOffset() {
        return log == null ? 0 : log.logEndOffset();
    }

    public long highWatermark() {
        return highWatermark;
    }

    /// Returns the high watermark before its change has been reported to the listener.
    long currentHighWatermark() {
        return observed.highWatermark();
    }

    /// Returns the first offset whose record is known. It may have been deleted since.
    long firstObservedOffset() {
        return contents.base();
    }

    public long record(long offset) {
        return contents.record(offset);
    }

    public int epoch(long offset) {
        return contents.epoch(offset);
    }

    /// Called after a scrub has found no corruption. Records that were unreadable may be readable
    /// now.
    public void onScrubbed() {
        if (log != null && contents.end() == log.logEndOffset()) {
            contents.retryUnreadable(log);
        }
    }

    /// Reads the log again and describes the first record that differs from what was written, or
    /// returns null if all match.
    ///
    /// @param mayBeReplaced the offsets at which the log may have an empty batch instead
    @Nullable String diskMismatch(LongPredicate mayBeReplaced) {
        if (isCompacted) {
            return null;
        }
        var onDisk = new LogContentCache();
        onDisk.reset(logStartOffset());
        onDisk.catchUp(log);
        for (long offset = logStartOffset(); offset < logEndOffset(); offset++) {
            if (mayBeReplaced.test(offset) && LogContentCache.hasSubstitute(log, offset)) {
                continue;
            }
            if (onDisk.record(offset) == LogContentCache.UNREADABLE
                    || onDisk.record(offset) != record(offset)
                    || onDisk.epoch(offset) != epoch(offset)) {
                return String.format(
                        Locale.ROOT,
                        "offset %s has record %x of epoch %s, but %x of epoch %s was written",
                        offset,
                        onDisk.record(offset),
                        onDisk.epoch(offset),
                        record(offset),
                        epoch(offset));
            }
        }
        return null;
    }

    /// Returns the `min.insync.replicas` that the replica uses as the leader.
    public int minIsr() {
        return observed == null ? NONE : observed.replica().view().minIsr();
    }

    /// Returns the log's effective configuration, or null if the log is not open.
    public @Nullable LogConfig logConfig() {
        return log == null ? null : log.config();
    }

    /// Called when the process has exited.
    public void onStop() {
        observed = null;
        log = null;
        activeLeaderEpoch = NONE;
        corrupt = false;
        mayHaveLostRecords = false;
    }

    @SuppressWarnings("ReferenceEquality") // Detects a reopened partition or log.
    public void observe(@Nullable Partition current) {
        if (current != observed) {
            onStop();
            observed = current;
        }
        var open = observed == null ? null : observed.openLog();
        boolean isNewLog = open != log;
        if (isNewLog) {
            observeLastCommit();
            onOpened(open);
        }
        if (log != null) {
            observeLog();
            if (isNewLog) {
                listener.onLoaded(this);
            }
            observeRole();
        }
    }

    /// A leader can commit and acknowledge records in the step in which its log fails.
    private void observeLastCommit() {
        if (log != null && activeLeaderEpoch != NONE && !mayHaveStaleHighWatermark()) {
            context.mark(
                    Mark.LOG_FAILS_BEFORE_FLUSH,
                    context.scenario().replicas() == 1 && contents.end() > highWatermark);
            long committed = Math.min(log.highWatermark(), contents.end());
            if (committed > highWatermark) {

                listener.onCommitted(this, committed);
            }
        }
    }

    private void onOpened(@Nullable PartitionLog open) {
        mayHaveLostRecords |= log != null; // The log failed while the process was running.
        log = open;
        listener.onLogChanged(this);
        // An unclean election may have invalidated the restored high watermark, so it is checked
        // only in scenarios without unclean elections. After a power cut, that of a leader is
        // valid.
        boolean checksRestoredHighWatermark =
                !context.scenario().mayLoseCommitted()
                        || (open != null
                                && isLeader()
                                && !context.scenario().allowsUncleanElections());
        highWatermark = checksRestoredHighWatermark || open == null ? 0 : observed.highWatermark();
        if (open != null) {
            contents.reset(open.logStartOffset());
            mayHaveLostRecords |= open.recoveryLoss().truncated() != null;
        }
    }

    private void observeLog() {
        long start = log.logStartOffset();
        long end = log.logEndOffset();
        if (start != observedStartOffset) {
            observedStartOffset = start;
            if (context.scenario().hasTiering()) {
                trace(53, start, "starts its local log at offset");
                listener.onLogStartChanged(this);
            }
        }
        if (end < contents.end()) {
            trace(6, end, "truncates to offset");
            boolean isFullTruncation = start == end;
            if (!isFullTruncation && !corrupt && !isCompacted) {
                listener.onTruncation(this, end);
            }
            contents.truncate(end);
        }
        if (start > contents.end() || start < contents.base()) {
            contents.reset(start);
        }
        if (end > contents.end()) {
            trace(5, end, "appends up to offset");
            if (isCompacted) {
                contents.padTo(end);
            } else {
                contents.catchUp(log);
            }
        }
        corrupt = observed.replica().logHandle().corruption() != null;
        mayHaveLostRecords |= corrupt;
    }

    private void observeRole() {
        // Also check a high watermark that advanced in the step in which the replica lost its
        // leadership.
        boolean isChecked =
                (!isOffline() || activeLeaderEpoch != NONE) && !mayHaveStaleHighWatermark();
        int epoch = activeLeaderEpoch();
        if (epoch != NONE && epoch != activeLeaderEpoch) {
            trace(4, epoch, "leads in epoch");
            listener.onBecomeLeader(this);
            mayHaveLostRecords = false;
        }
        activeLeaderEpoch = epoch;
        long currentHighWatermark = observed.highWatermark();
        if (currentHighWatermark > highWatermark && isChecked) {
            listener.onCommitted(this, currentHighWatermark);
        }
        highWatermark = currentHighWatermark;
        lastEpoch = leaderEpoch();
    }

    /// Returns whether the high watermark may come from a leader that an unclean election has
    /// deposed, which this replica has only just learned.
    private boolean mayHaveStaleHighWatermark() {
        // No leader outlives a power cut.
        boolean mayBeDeposed =
                context.scenario().allowsUncleanElections()
                        || (context.scenario().mayLoseCommitted() && activeLeaderEpoch == NONE);
        return mayBeDeposed && !isLeader() && leaderEpoch() != lastEpoch;
    }

    private void trace(int eventType, long value, String verb) {
        context.scheduler()
                .recordEvent(
                        eventType,
                        nodeId,
                        partition,
                        value,
                        () ->
                                "node %s %s %s in partition %s"
                                        .formatted(nodeId, verb, value, partition));
    }
}
