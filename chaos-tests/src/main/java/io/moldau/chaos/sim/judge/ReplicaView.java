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

/// What the judge sees of one partition on one node: looked at after whatever the node has done, so
/// that a cut and what comes in its place are never taken for one.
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

    /// Hears of what the replica does.
    public interface Watcher {
        /// The replica's disk may have changed under it.
        void onStart(ReplicaView replica);

        /// It cuts what it has from `offset` on.
        void onTruncation(ReplicaView replica, long offset);

        /// It begins to lead.
        void onEpoch(ReplicaView replica);

        /// It says that what it has below `offset` is committed.
        void onCommitted(ReplicaView replica, long offset);
    }

    /// @param partition number of the node's log
    /// @param topic whose partition it is
    /// @param newest metadata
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

    /// Null where the node does not keep the partition.
    public @Nullable Uuid topicId() {
        return seen == null ? null : seen.topicId();
    }

    /// Of the topic that there is now, and not of a former one of its name.
    public boolean isOfToday() {
        var known = newest.get().topic(topic);
        return known != null && known.id().equals(topicId());
    }

    /// Whether its log is open: only then anything is known of it.
    public boolean isOpen() {
        return log != null;
    }

    /// Null while it is not open.
    public @Nullable PartitionLog log() {
        return log;
    }

    public boolean leads() {
        return seen != null && seen.replica().leads();
    }

    int leaderEpoch() {
        return seen == null ? NONE : seen.replica().leaderEpoch();
    }

    /// The epoch in which it leads; negative while it does not.
    public int ledEpoch() {
        return leads() ? leaderEpoch() : NONE;
    }

    /// Whether it neither leads nor follows: nobody knows of its disk, or that refuses.
    public boolean isAway() {
        return log == null || !(seen.replica().leads() || seen.replica().follows());
    }

    /// Whether the node has given it up, or is about to.
    public boolean hasLost() {
        return isAway() || damaged;
    }

    /// Whether it takes part again with less than it had.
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

    /// A scrub has found nothing: what was illegible may not be so any more.
    public void onScrubbed() {
        if (log != null && shadow.end() == log.logEndOffset()) {
            shadow.readAgain(log);
        }
    }

    /// What is on the disk in the end, if that is not what was written; otherwise null.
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
                        "at %s is %x of epoch %s, and %x of epoch %s was written",
                        at,
                        read.record(at),
                        read.epoch(at),
                        record(at),
                        epoch(at));
            }
        }
        return null;
    }

    /// What the node goes by as the leader.
    public int minIsr() {
        return seen == null ? NONE : seen.replica().view().minIsr();
    }

    /// What its log follows; null while that is not open.
    public @Nullable LogConfig logConfig() {
        return log == null ? null : log.config();
    }

    /// The process is gone.
    public void onStop() {
        seen = null;
        log = null;
        ledEpoch = NONE;
        damaged = false;
        returning = false;
    }

    @SuppressWarnings("ReferenceEquality") // This very opening of it.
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
        returning |= log != null; // Given up, in the middle of its life.
        log = open;
        watcher.onStart(this);
        // What a replica remembers is no word of a leader that was elected uncleanly since.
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
            note(6, end, "cuts");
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
            note(5, end, "has");
            shadow.follow(log);
        }
        damaged = seen.replica().keeper().damage() != null;
        returning |= damaged;
    }

    private void onRole() {
        // What it committed in the moment in which it ceased to lead counts as well.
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

    /// Whether what is said to be committed may be so by a leader that an unclean election has
    /// deposed, and that learns of it only now.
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
                        () -> "node %s %s %s in %s".formatted(nodeId, verb, number, partition));
    }
}
