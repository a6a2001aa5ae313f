package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Distributes partitions to members round-robin, so that each topic is spread across them. Members
/// in a rack with a replica of the partition are preferred while they are below their quota.
final class RoundRobinDistributor {
    private final RackTopology racks;

    /// The members that are below their quota, by rack.
    private final Map<String, Deque<Recipient>> recipientsByRack = new HashMap<>();

    /// The number of partitions that the members of each rack can still receive.
    private final Map<String, Integer> capacityByRack = new HashMap<>();

    private record Recipient(String rack, Set<PartitionId> assignment, int quota) {}

    RoundRobinDistributor(RackTopology racks) {
        this.racks = racks;
    }

    /// @param assignment the member's assignment, to which partitions are added
    /// @param quota the number of partitions that the member must end up with
    void addMember(String memberId, Set<PartitionId> assignment, int quota) {
        if (assignment.size() < quota) {
            var recipient = new Recipient(racks.of(memberId), assignment, quota);
            recipientsByRack
                    .computeIfAbsent(recipient.rack(), _ -> new ArrayDeque<>())
                    .add(recipient);
            capacityByRack.merge(recipient.rack(), quota - assignment.size(), Integer::sum);
        }
    }

    /// @param partitions exactly as many partitions as the members can receive
    void distribute(List<PartitionId> partitions) {
        var remaining = new ArrayList<PartitionId>();
        for (var partition : partitions) {
            var rack =
                    racks.of(partition).stream()
                            .filter(capacityByRack::containsKey)
                            .max(
                                    Comparator.comparingInt((String replicaRack) ->
                                                    capacityByRack.get(replicaRack))
                                            .thenComparing(Comparator.naturalOrder()));
            rack.ifPresentOrElse(
                    replicaRack -> assign(partition, replicaRack), () -> remaining.add(partition));
        }
        var racksWithCapacity =
                new ArrayDeque<>(capacityByRack.keySet().stream().sorted().toList());
        for (var partition : remaining) {
            var rack = racksWithCapacity.remove();
            assign(partition, rack);
            if (capacityByRack.containsKey(rack)) {
                racksWithCapacity.add(rack);
            }
        }
    }

    private void assign(PartitionId partition, String rack) {
        var inRack = recipientsByRack.get(rack);
        var recipient = inRack.remove();
        recipient.assignment().add(partition);
        if (recipient.assignment().size() < recipient.quota()) {
            inRack.add(recipient);
        }
        capacityByRack.merge(
                rack, -1, (capacity, delta) -> capacity + delta == 0 ? null : capacity + delta);
    }
}
