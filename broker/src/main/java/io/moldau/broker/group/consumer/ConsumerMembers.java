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

/// Who belongs to a group, who has which partition, and what of that is not saved yet.
final class ConsumerMembers {
    private final Map<String, ConsumerMember> members = new TreeMap<>();
    private final Map<String, ConsumerMember> byInstance = new HashMap<>();
    private final Map<PartitionId, ConsumerMember> owners = new HashMap<>();

    /// Ids of those who are not in the store as they are here.
    private final Set<String> unsaved = new HashSet<>();

    private Set<String> underWay = Set.of();

    /// Nothing of this group is in the store, where another one of its name may be.
    private boolean isNew = true;

    void add(ConsumerMember member) {
        members.put(member.id, member);
        member.instanceId.ifPresent(instance -> byInstance.put(instance, member));
        member.partitions.forEach(partition -> own(partition, member));
        unsaved.add(member.id);
    }

    void remove(ConsumerMember member) {
        members.remove(member.id);
        member.instanceId.ifPresent(instance -> byInstance.remove(instance, member));
        member.partitions.forEach(owners::remove);
        unsaved.add(member.id);
    }

    private void own(PartitionId partition, ConsumerMember member) {
        var other = owners.put(partition, member);
        check(
                other == null || other.equals(member),
                "%s is given to %s while %s has it",
                partition,
                member.id,
                other == null ? "nobody" : other.id);
    }

    /// @return whether nobody else had it
    boolean take(ConsumerMember member, PartitionId partition, int assignmentEpoch) {
        if (owners.containsKey(partition)) {
            return false;
        }
        own(partition, member);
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

    void changed(ConsumerMember member) {
        unsaved.add(member.id);
    }

    @Nullable ConsumerMember get(String id) {
        return members.get(id);
    }

    @Nullable ConsumerMember ofInstance(Optional<String> instanceId) {
        return instanceId.map(byInstance::get).orElse(null);
    }

    /// Checks that a call comes from who it says.
    Errors refusal(String memberId, Optional<String> instanceId) {
        if (instanceId.isPresent()) {
            var holder = ofInstance(instanceId);
            if (holder == null) {
                return Errors.UNKNOWN_MEMBER_ID;
            }
            if (!holder.id.equals(memberId)) {
                return Errors.FENCED_INSTANCE_ID;
            }
        }
        return members.containsKey(memberId) ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
    }

    /// In the order of their ids.
    Collection<ConsumerMember> all() {
        return members.values();
    }

    /// A copy, for walks that remove.
    List<ConsumerMember> listed() {
        return List.copyOf(members.values());
    }

    int size() {
        return members.size();
    }

    Set<PartitionId> owned() {
        return owners.keySet();
    }

    // ---- what is to be saved ----

    /// Whether the store has the member as it is here, or knows that it is gone.
    boolean isSaved(String memberId) {
        return !unsaved.contains(memberId) && !underWay.contains(memberId);
    }

    Set<String> unsaved() {
        return Set.copyOf(unsaved);
    }

    boolean isSaved() {
        return unsaved.isEmpty() && underWay.isEmpty();
    }

    /// Whether there is something to save, and nothing being saved.
    boolean mayBeginSave() {
        return !unsaved.isEmpty() && underWay.isEmpty();
    }

    /// Whether those who are to be saved are all that there are.
    boolean isNew() {
        return isNew;
    }

    /// Those who are to be saved from now on, until [#decided(boolean)] tells what came of it.
    Set<String> beginSave() {
        check(underWay.isEmpty(), "%s members are being saved already", underWay.size());
        underWay = Set.copyOf(unsaved);
        unsaved.clear();
        return underWay;
    }

    void decided(boolean saved) {
        if (saved) {
            isNew = false;
        } else {
            unsaved.addAll(underWay);
        }
        underWay = Set.of();
    }
}
