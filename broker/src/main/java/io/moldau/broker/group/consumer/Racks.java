package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// The racks of members and of partition replicas, for rack-aware assignment.
///
/// @param ofMembers the racks by member id; members without a rack are absent
/// @param ofPartitions returns the racks that have a replica of a partition
record Racks(Map<String, String> ofMembers, Function<PartitionId, Set<String>> ofPartitions) {
    /// If no member has a rack, all members and partitions are treated as being in this one.
    private static final String NOWHERE = "";

    static final Racks NONE = new Racks(Map.of(), _ -> Set.of());

    String of(String memberId) {
        return ofMembers.getOrDefault(memberId, NOWHERE);
    }

    Set<String> of(PartitionId partition) {
        return ofMembers.isEmpty() ? Set.of(NOWHERE) : ofPartitions.apply(partition);
    }

    boolean areNear(String memberId, PartitionId partition) {
        return of(partition).contains(of(memberId));
    }
}
