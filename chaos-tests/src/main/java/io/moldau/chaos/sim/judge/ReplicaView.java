package io.moldau.chaos.sim.judge;

import io.moldau.broker.partition.Partition;
import io.moldau.chaos.sim.world.World;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.ClusterImage;
import java.util.Locale;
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
    private final World world;
    private final Supplier<ClusterImage> newest;
    private final Watcher watcher;
    private final Shadow shadow = new Shadow();
    private @Nullable Partition seen;
    private @Nullable PartitionLog log;
    private long highWatermark;
    private int ledEpoch = NONE;
    private int lastEpoch = NONE;
    private boolean damaged;
    private boolean returning;

    /// Receives the observed changes of a replica.
    public interface Watcher {
        /// Called when the log is opened, replaced or closed. Its data on disk may have changed.
        void onStart(ReplicaView replica);

        /// Called when the replica has truncated its log to `offset`.
        void onTruncation(ReplicaView replica, long offset);

        /// Called when the replica has become the leader in a new epoch.
        void onEpoch(ReplicaView replica);

        /// Called when the replica has advanced its high watermark to `offset`.
        void onCommitted(ReplicaView replica, long offset);
    }

    /// @param partition the log index
    /// @param topic the name of the partition's topic
    /// @param newest supplies the latest committed metadata image
    public ReplicaView(
            int nodeId,
            int partition,
            String topic,
            World world,
            Supplier<ClusterImage> newest,
            Watcher watcher) {
        this.nodeId = nodeId;
        this.partition = partition;
        this.topic = topic;
        this.world = world;
        this.newest = newest;
        this.watcher = watcher;
    }

    public int nodeId() {
        return nodeId;
    }

    public int partition() {
        return partition;
    }

    /// Returns the topic ID, or null if the node does not host the partition.
    public @Nullable Uuid topicId() {
        return seen == null ? null : seen.topicId();
    }

    /// Returns whether the replica belongs to the current topic, and not to a deleted topic with
    /// the same name.
    public boolean isOfToday() {
        var known = newest.get().topic(topic);
        return known != null && known.id().equals(topicId());
    }

    /// Returns whether the log is open. Its contents are known only then.
    public boolean isOpen() {
        return log != null;
    }

    /// Returns the log, or null if it is not open.
    public @Nullable PartitionLog log() {
        return log;
    }

    public boolean leads() {
        return seen != null && seen.replica().leads();
    }

    int leaderEpoch() {
        return seen == null ? NONE : seen.replica().leaderEpoch();
    }

    /// Returns the epoch in which the replica leads, or a negative value if it is not the leader.
    public int ledEpoch() {
        return leads() ? leaderEpoch() : NONE;
    }

    /// Returns whether the replica is neither leader nor follower, for example because its disk is
    /// unregistered or has failed.
    public boolean isAway() {
        return log == null || !(seen.replica().leads() || seen.replica().follows());
    }

    /// Returns whether the replica is offline, or is corrupt and about to leave the ISR.
    public boolean hasLost() {
        return isAway() || damaged;
    }

    /// Returns whether the replica may have lost records through corruption or a reopened log.
    boolean isReturning() {
        return returning;
    }

    public long logStartOffset() {
        return log == null ? 0 : log.logStartOffset();
    }

    public long logEndOffset() {
        return log == null ? 0 : log.logEndOffset();
    }

    public long highWatermark() {
        return highWatermark;
    }

    public long record(long offset) {
        return shadow.record(offset);
    }

    public int epoch(long offset) {
        return shadow.epoch(offset);
    }

    /// Called after a scrub has found no corruption. Records that were unreadable may be readable
    /// now.
    public void onScrubbed() {
        if (log != null && shadow.end() == log.logEndOffset()) {
            shadow.readAgain(log);
        }
    }

    /// Reads the log again and describes the first record that differs from what was written, or
    /// returns null if all match.
    @Nullable String flaw() {
        var read = new Shadow();
        read.restart(logStartOffset());
        read.follow(log);
        for (long at = logStartOffset(); at < logEndOffset(); at++) {
            if (read.record(at) == Shadow.ILLEGIBLE
                    || read.record(at) != record(at)
                    || read.epoch(at) != epoch(at)) {
                return String.format(
                        Locale.ROOT,
                        "offset %s has record %x of epoch %s, but %x of epoch %s was written",
                        at,
                        read.record(at),
                        read.epoch(at),
                        record(at),
                        epoch(at));
            }
        }
        return null;
    }

    /// Returns the `min.insync.replicas` that the replica uses as the leader.
    public int minIsr() {
        return seen == null ? NONE : seen.replica().view().minIsr();
    }

    /// Returns the log's effective configuration, or null if the log is not open.
    public @Nullable LogConfig logConfig() {
        return log == null ? null : log.config();
    }

    /// Called when the process has exited.
    public void onStop() {
        seen = null;
        log = null;
        ledEpoch = NONE;
        damaged = false;
        returning = false;
    }

    @SuppressWarnings("ReferenceEquality") // Detects a reopened partition or log.
    public void look(@Nullable Partition now) {
        if (now != seen) {
            onStop();
            seen = now;
        }
        var open = seen == null ? null : seen.openLog();
        if (open != log) {
            onOpened(open);
        }
        if (log != null) {
            onLog();
            onRole();
        }
    }

    private void onOpened(@Nullable PartitionLog open) {
        returning |= log != null; // The log failed while the process was running.
        log = open;
        watcher.onStart(this);
        // An unclean election may have invalidated the restored high watermark, so it is checked
        // only in scenarios without unclean elections.
        boolean believes = !world.mix().allowsUncleanElections();
        highWatermark = believes || open == null ? 0 : seen.highWatermark();
        if (open != null) {
            shadow.restart(open.logStartOffset());
            returning |= open.damageAtOpening() != null;
        }
    }

    private void onLog() {
        long start = log.logStartOffset();
        long end = log.logEndOffset();
        if (end < shadow.end()) {
            note(6, end, "truncates to offset");
            boolean beginsAnew = start == end;
            if (!beginsAnew && !damaged) {
                watcher.onTruncation(this, end);
            }
            shadow.cut(end);
        }
        if (start > shadow.end() || start < shadow.base()) {
            shadow.restart(start);
        }
        if (end > shadow.end()) {
            note(5, end, "appends up to offset");
            shadow.follow(log);
        }
        damaged = seen.replica().keeper().damage() != null;
        returning |= damaged;
    }

    private void onRole() {
        // Also check a high watermark that advanced in the step in which the replica lost its
        // leadership.
        boolean counts = (!isAway() || ledEpoch != NONE) && !isWordOfThePast();
        int epoch = ledEpoch();
        if (epoch != NONE && epoch != ledEpoch) {
            note(4, epoch, "leads in epoch");
            watcher.onEpoch(this);
            returning = false;
        }
        ledEpoch = epoch;
        long known = seen.highWatermark();
        if (known > highWatermark && counts) {
            watcher.onCommitted(this, known);
        }
        highWatermark = known;
        lastEpoch = leaderEpoch();
    }

    /// Returns whether the high watermark may come from a leader that an unclean election has
    /// deposed, which this replica has only just learned.
    private boolean isWordOfThePast() {
        return world.mix().allowsUncleanElections() && !leads() && leaderEpoch() != lastEpoch;
    }

    private void note(int what, long number, String verb) {
        world.timeline()
                .note(
                        what,
                        nodeId,
                        partition,
                        number,
                        () -> "node %s %s %s in partition %s".formatted(nodeId, verb, number, partition));
    }
}
