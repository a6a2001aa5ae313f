package io.moldau.broker.group.consumer;

import static io.moldau.env.Invariant.check;

import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.TopicNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The members of a consumer group, the owner of each partition, and the members that have unsaved
/// changes.
final class ConsumerMembers {
    private final Map<String, ConsumerMember> members = new TreeMap<>();
    private final Map<String, ConsumerMember> byInstance = new HashMap<>();
    private final Map<PartitionId, ConsumerMember> owners = new HashMap<>();

    private final UnsavedMembers unsaved = new UnsavedMembers();

    /// The topics of the members in the save that is in flight.
    private final Map<ConsumerMember, TopicNames> savingTopics = new HashMap<>();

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
        unsaved.add(member.id, member.partitions);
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
        unsaved.add(member.id, partitions);
        member.partitions.removeAll(partitions);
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
        return !unsaved.contains(memberId);
    }

    Set<String> unsaved() {
        return unsaved.waiting();
    }

    /// Returns true if there are unsaved changes and no save is in flight.
    boolean mayBeginSave() {
        return unsaved.mayBeginSave();
    }

    /// @param membersWithStoredTopics the IDs of the changed members whose topics the store has
    /// @param replacesAll true if the save replaces the stored group
    record Changes(
            List<ConsumerGroupImage.Member> changed,
            List<String> removed,
            Set<String> membersWithStoredTopics,
            boolean replacesAll) {}

    /// Starts a save of as many changes as fit. [#onSaveCompleted(boolean)] completes it.
    ///
    /// A removal precedes the member that has taken over its instance id. The classic members of an
    /// upgraded group already own their partitions, so the first save has all of them.
    Changes beginSave() {
        Predicate<ConsumerMember> keepsTopics =
                member -> member.subscription.names().equals(member.storedTopics);
        var save =
                unsaved.beginSave(
                        id -> !members.containsKey(id) || (isNew && members.get(id).isClassic()),
                        id ->
                                members.containsKey(id)
                                        ? members.get(id)
                                                .savedBytes(!keepsTopics.test(members.get(id)))
                                        : id.length());
        var changed = new ArrayList<ConsumerGroupImage.Member>();
        var removed = new ArrayList<String>();
        var membersWithStoredTopics = new HashSet<String>();
        for (var id : new TreeSet<>(save.memberIds())) {
            var member = members.get(id);
            if (member == null) {
                removed.add(id);
                continue;
            }
            var image = member.toImage(save.withheld());
            if (image.partitions().size() < member.partitions.size()) {
                unsaved.add(id);
            }
            if (keepsTopics.test(member)) {
                membersWithStoredTopics.add(id);
                changed.add(image.withTopics(TopicNames.NONE));
            } else {
                member.storedTopics = null;
                savingTopics.put(member, member.subscription.names());
                changed.add(image);
            }
        }
        return new Changes(
                List.copyOf(changed),
                List.copyOf(removed),
                Set.copyOf(membersWithStoredTopics),
                isNew);
    }

    void onSaveCompleted(boolean saved) {
        if (saved) {
            isNew = false;
            savingTopics.forEach((member, topics) -> member.storedTopics = topics);
        }
        savingTopics.clear();
        unsaved.onSaveCompleted(saved);
    }

    /// Records that the members were read from the store.
    void onRestored() {
        isNew = false;
        unsaved.clear();
        members.values().forEach(member -> member.storedTopics = member.subscription.names());
    }
}
