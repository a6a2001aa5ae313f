package io.moldau.broker.group.consumer;

import static io.moldau.env.Invariant.check;

import io.moldau.broker.group.common.HeartbeatGroupEntry;
import io.moldau.metadata.PartitionId;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/// The members of a consumer group that were added, changed or removed since their last accepted
/// save. Selects those of the next command, which has a limited size.
///
/// The stored group must be valid after every command. So a member is saved without a partition
/// that the store may still have for another member, and is then saved again.
@NullMarked
final class UnsavedMembers {
    /// The partitions that each member has released, in the order of the members' first changes.
    private SequencedMap<String, Set<PartitionId>> waiting = new LinkedHashMap<>();

    private SequencedMap<String, Set<PartitionId>> inFlight = new LinkedHashMap<>();

    /// @param withheld the partitions that the members of this save must not have in it
    record Save(Set<String> memberIds, Set<PartitionId> withheld) {}

    void add(String memberId) {
        add(memberId, List.of());
    }

    void add(String memberId, Collection<PartitionId> released) {
        waiting.computeIfAbsent(memberId, _ -> new HashSet<>()).addAll(released);
    }

    boolean contains(String memberId) {
        return waiting.containsKey(memberId) || inFlight.containsKey(memberId);
    }

    Set<String> waiting() {
        return Set.copyOf(waiting.keySet());
    }

    boolean mayBeginSave() {
        return !waiting.isEmpty() && inFlight.isEmpty();
    }

    /// @param isRequired selects the members that must not be left to a later command
    Save beginSave(Predicate<String> isRequired, ToLongFunction<String> bytesOf) {
        check(inFlight.isEmpty(), "a save of %s members is already in flight", inFlight.size());
        var withheld = new HashSet<PartitionId>();
        long bytes = 0;
        for (var entry : waiting.entrySet()) {
            if (bytes < HeartbeatGroupEntry.COMMAND_BYTES || isRequired.test(entry.getKey())) {
                inFlight.put(entry.getKey(), entry.getValue());
                bytes += bytesOf.applyAsLong(entry.getKey());
            } else {
                withheld.addAll(entry.getValue());
            }
        }
        inFlight.keySet().forEach(waiting::remove);
        return new Save(Set.copyOf(inFlight.keySet()), withheld);
    }

    void onSaveCompleted(boolean isAccepted) {
        if (!isAccepted) {
            var later = waiting;
            waiting = inFlight;
            later.forEach(this::add);
        }
        inFlight = new LinkedHashMap<>();
    }

    /// Forgets the changes of a group that was read from the store.
    void clear() {
        waiting.clear();
    }
}
