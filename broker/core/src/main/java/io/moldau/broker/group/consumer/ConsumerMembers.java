package io.moldau.broker.group.consumer;

import static io.moldau.env.Invariant.check;

import io.moldau.metadata.PartitionId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The members of a consumer group, the owner of each partition, and the members that have unsaved
/// changes.
final class ConsumerMembers {
    private final Map<String, ConsumerMember> members = new TreeMap<>();
    private final Map<String, ConsumerMember> byInstance = new HashMap<>();
    private final Map<PartitionId, ConsumerMember> owners = new HashMap<>();

    /// The ids of the members that were added, changed or removed since the last save began.
    private final Set<String> unsaved = new HashSet<>();

    private Set<String> inFlight = Set.of();

    /// True until the first save succeeds. Until then the store may contain another group with the
    /// same id.
    private boolean isNew = true;

    void add(ConsumerMember member) {
        members.put(member.id, member);
        member.instanceId.ifPresent(instance -> byInstance.put(instance, member));
        member.partitions.forEach(partition -> setOwner(partition, member));
        unsaved.add(member.id);
    }

    void remove(ConsumerMember member) {
        members.remove(member.id);
        member.instanceId.ifPresent(instance -> byInstance.remove(instance, member));
        member.partitions.forEach(owners::remove);
        unsaved.add(member.id);
    }

    private void setOwner(PartitionId partition, ConsumerMember member) {
        var other = owners.put(partition, member);
        check(
                other == null || other.equals(member),
                "%s is assigned to %s while %s owns it",
                partition,
                member.id,
                other == null ? "no member" : other.id);
    }

    /// Assigns the partition to the member unless it has an owner.
    ///
    /// @return whether the partition was assigned
    boolean tryAssign(ConsumerMember member, PartitionId partition, int assignmentEpoch) {
        if (owners.containsKey(partition)) {
            return false;
        }
        setOwner(partition, member);
        member.assignmentEpochs.put(partition, assignmentEpoch);
        unsaved.add(member.id);
        return true;
    }

    boolean isFree(PartitionId partition) {
        return !owners.containsKey(partition);
    }

    void release(ConsumerMember member, Collection<PartitionId> partitions) {
        partitions.forEach(owners::remove);
        member.partitions.removeAll(partitions);
        unsaved.add(member.id);
    }

    void markChanged(ConsumerMember member) {
        unsaved.add(member.id);
    }

    @Nullable ConsumerMember get(String id) {
        return members.get(id);
    }

    @Nullable ConsumerMember byInstanceId(Optional<String> instanceId) {
        return instanceId.map(byInstance::get).orElse(null);
    }

    /// Validates the member id and the instance id of a request.
    Errors validateMember(String memberId, Optional<String> instanceId) {
        if (instanceId.isPresent()) {
            var staticMember = byInstanceId(instanceId);
            if (staticMember == null) {
                return Errors.UNKNOWN_MEMBER_ID;
            }
            if (!staticMember.id.equals(memberId)) {
                return Errors.FENCED_INSTANCE_ID;
            }
        }
        return members.containsKey(memberId) ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
    }

    /// Returns the members, ordered by member id.
    Collection<ConsumerMember> all() {
        return members.values();
    }

    /// Returns a copy, so that members can be removed during iteration.
    List<ConsumerMember> snapshot() {
        return List.copyOf(members.values());
    }

    int size() {
        return members.size();
    }

    Set<PartitionId> owned() {
        return owners.keySet();
    }

    // ---- saving ----

    /// Returns true if the member's current state, or its removal, is saved.
    boolean isSaved(String memberId) {
        return !unsaved.contains(memberId) && !inFlight.contains(memberId);
    }

    Set<String> unsaved() {
        return Set.copyOf(unsaved);
    }

    /// Returns true if there are unsaved changes and no save is in flight.
    boolean mayBeginSave() {
        return !unsaved.isEmpty() && inFlight.isEmpty();
    }

    /// Returns true if the next save contains all members and replaces the stored group.
    boolean isNew() {
        return isNew;
    }

    /// Starts a save and returns the ids of its members. [#onSaveCompleted(boolean)] completes it.
    Set<String> beginSave() {
        check(inFlight.isEmpty(), "a save of %s members is already in flight", inFlight.size());
        inFlight = Set.copyOf(unsaved);
        unsaved.clear();
        return inFlight;
    }

    void onSaveCompleted(boolean saved) {
        if (saved) {
            isNew = false;
        } else {
            unsaved.addAll(inFlight);
        }
        inFlight = Set.of();
    }
}
