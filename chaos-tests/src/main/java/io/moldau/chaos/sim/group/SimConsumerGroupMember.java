package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.world.Scenario;
import io.moldau.metadata.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// A member of a [SimConsumerGroup]. It consumes its assigned partitions from the committed
/// offsets, and commits. Subclasses implement the protocol that delivers the assignment.
abstract class SimConsumerGroupMember extends SimGroupMember {
    final SimGroup<?> group;
    private final BiConsumer<SimConsumerGroupMember, PartitionId> onAcquired;
    private final OffsetRequestSender offsets;

    /// The latest assignment.
    private Set<PartitionId> assigned = Set.of();

    /// The partitions that the member consumes, including those that it has yet to revoke.
    private final Set<PartitionId> owned = new HashSet<>();

    /// The position in each partition whose committed offset has been fetched.
    private final Map<PartitionId, Long> positions = new HashMap<>();

    /// Counts partition acquisitions. An offset fetch that was sent before the latest acquisition
    /// is ignored.
    private int acquisitionCount;

    private boolean fetchInFlight;
    private boolean commitInFlight;
    private long lastCommitSentMs = -1;

    /// @param onAcquired called when the member starts to consume a partition
    SimConsumerGroupMember(
            SimGroup<?> group,
            BiConsumer<SimConsumerGroupMember, PartitionId> onAcquired,
            GroupMemberContext context) {
        super(context);
        this.group = group;
        this.onAcquired = onAcquired;
        offsets = new OffsetRequestSender(group, this);
    }

    Set<PartitionId> owned() {
        return owned;
    }

    /// Returns whether the member consumes exactly its assignment and has committed after the given
    /// time.
    boolean isStableSince(long ms) {
        return !isStopped()
                && owned.equals(assigned)
                && positions.size() == owned.size()
                && (positionsOf(topicId()).isEmpty() || lastCommitSentMs > ms);
    }

    @Override
    public void onDisconnected() {
        fetchInFlight = false;
        commitInFlight = false;
    }

    // ---- assignment ----

    void onAssignment(Set<PartitionId> assignment) {
        trace("is assigned " + assignment.size() + " partitions in epoch", generation());
        assigned = assignment;
        for (var partition : assignment) {
            if (owned.add(partition)) {
                acquisitionCount++;
                onAcquired.accept(this, partition);
            }
        }
    }

    /// Revokes the partitions that are no longer assigned, and returns whether there were any.
    boolean revokeUnassigned() {
        boolean revoked = owned.retainAll(assigned);
        if (revoked) {
            trace("revokes partitions and keeps", owned.size());
            positions.keySet().retainAll(assigned);
        }
        return revoked;
    }

    void revokeAll() {
        assigned = Set.of();
        revokeUnassigned();
    }

    // ---- offsets ----

    /// Fetches the committed offsets if an owned partition has no position yet.
    void fetchOffsetsIfNeeded() {
        if (fetchInFlight || positions.size() >= owned.size()) {
            return;
        }
        fetchInFlight = true;
        int countAtRequest = acquisitionCount;
        offsets.fetch(committed -> {
            fetchInFlight = false;
            if (committed == null) {
                connector.close();
            } else if (countAtRequest == acquisitionCount) {
                owned.forEach(partition ->
                        positions.putIfAbsent(
                                partition, committed.getOrDefault(partition.partition(), 0L)));
            }
        });
    }

    private Uuid topicId() {
        var topic = cluster.latestImage().topic(Scenario.TOPIC);
        return topic == null ? Uuid.ZERO_UUID : topic.id();
    }

    private Map<Integer, Long> positionsOf(Uuid topicId) {
        var byPartition = new HashMap<Integer, Long>();
        positions.forEach((partition, offset) -> {
            if (partition.topicId().equals(topicId)) {
                byPartition.put(partition.partition(), offset);
            }
        });
        return byPartition;
    }

    void commit() {
        positions.replaceAll((_, offset) -> offset + random.between(0, 5));
        var topicId = topicId();
        var toCommit = positionsOf(topicId);
        if (commitInFlight || toCommit.isEmpty()) {
            return;
        }
        commitInFlight = true;
        long sentMs = cluster.scheduler().nowMs();
        offsets.commit(
                topicId,
                toCommit,
                error -> {
                    commitInFlight = false;
                    if (error == Errors.NONE) {
                        lastCommitSentMs = sentMs;
                    } else if (!isHandledByHeartbeat(error)) {
                        onError(error);
                    }
                });
    }

    /// Returns whether a commit error can be ignored, because the next heartbeat reports its cause.
    private static boolean isHandledByHeartbeat(Errors error) {
        return error == Errors.STALE_MEMBER_EPOCH
                || error == Errors.UNKNOWN_MEMBER_ID
                || error == Errors.ILLEGAL_GENERATION
                || error == Errors.REBALANCE_IN_PROGRESS
                || error == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    abstract void onError(Errors error);
}
