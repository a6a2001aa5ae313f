package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.world.Luck;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.metadata.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// A member of a [ConsumerSimGroup]. It consumes its assigned partitions from the committed
/// offsets, and commits. Subclasses implement the protocol that delivers the assignment.
abstract class SimReader extends SimProcess {
    final SimGroup<?> group;
    private final BiConsumer<SimReader, PartitionId> onTaken;
    private final OffsetRequests offsets;

    /// The latest assignment.
    private Set<PartitionId> assigned = Set.of();

    /// The partitions that the member consumes, including those that it has yet to revoke.
    private final Set<PartitionId> owned = new HashSet<>();

    /// The position in each partition whose committed offset has been fetched.
    private final Map<PartitionId, Long> positions = new HashMap<>();

    /// Counts partition acquisitions. An offset fetch that was sent before the latest acquisition
    /// is ignored.
    private int beginnings;

    private boolean reading;
    private boolean committing;
    private long committedSinceMs = -1;

    /// @param onTaken called when the member starts to consume a partition
    SimReader(
            SimGroup<?> group,
            BiConsumer<SimReader, PartitionId> onTaken,
            Optional<String> instance,
            String process,
            Luck luck) {
        super(group.surroundings(), instance, process, luck);
        this.group = group;
        this.onTaken = onTaken;
        offsets = new OffsetRequests(group, this);
    }

    Set<PartitionId> owned() {
        return owned;
    }

    /// Returns whether the member consumes exactly its assignment and has committed after the given
    /// time.
    boolean isSettledSince(long ms) {
        return !isGone()
                && owned.equals(assigned)
                && positions.size() == owned.size()
                && (positionsOf(topicId()).isEmpty() || committedSinceMs > ms);
    }

    @Override
    public void onDisconnected() {
        reading = false;
        committing = false;
    }

    // ---- assignment ----

    void take(Set<PartitionId> told) {
        note("is assigned " + told.size() + " partitions in epoch", generation());
        assigned = told;
        for (var partition : told) {
            if (owned.add(partition)) {
                beginnings++;
                onTaken.accept(this, partition);
            }
        }
    }

    /// Revokes the partitions that are no longer assigned, and returns whether there were any.
    boolean letGo() {
        boolean had = owned.retainAll(assigned);
        if (had) {
            note("revokes partitions and keeps", owned.size());
            positions.keySet().retainAll(assigned);
        }
        return had;
    }

    void putDownAll() {
        assigned = Set.of();
        letGo();
    }

    // ---- offsets ----

    /// Fetches the committed offsets if an owned partition has no position yet.
    void read() {
        if (reading || positions.size() >= owned.size()) {
            return;
        }
        reading = true;
        int since = beginnings;
        offsets.read(committed -> {
            reading = false;
            if (committed == null) {
                contact.close();
            } else if (since == beginnings) {
                owned.forEach(partition ->
                        positions.putIfAbsent(
                                partition, committed.getOrDefault(partition.partition(), 0L)));
            }
        });
    }

    private Uuid topicId() {
        var topic = cluster.metadata().newest().topic(Mix.TOPIC);
        return topic == null ? Uuid.ZERO_UUID : topic.id();
    }

    private Map<Integer, Long> positionsOf(Uuid topicId) {
        var ofTopic = new HashMap<Integer, Long>();
        positions.forEach((partition, offset) -> {
            if (partition.topicId().equals(topicId)) {
                ofTopic.put(partition.partition(), offset);
            }
        });
        return ofTopic;
    }

    void commit() {
        positions.replaceAll((_, offset) -> offset + luck.between(0, 5));
        var topicId = topicId();
        var mine = positionsOf(topicId);
        if (committing || mine.isEmpty()) {
            return;
        }
        committing = true;
        long sinceMs = cluster.timeline().nowMs();
        offsets.commit(
                topicId,
                mine,
                error -> {
                    committing = false;
                    if (error == Errors.NONE) {
                        committedSinceMs = sinceMs;
                    } else if (!isToldByReports(error)) {
                        onError(error);
                    }
                });
    }

    /// Returns whether a commit error can be ignored, because the next heartbeat reports its cause.
    private static boolean isToldByReports(Errors error) {
        return error == Errors.STALE_MEMBER_EPOCH
                || error == Errors.UNKNOWN_MEMBER_ID
                || error == Errors.ILLEGAL_GENERATION
                || error == Errors.REBALANCE_IN_PROGRESS
                || error == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    abstract void onError(Errors error);
}
