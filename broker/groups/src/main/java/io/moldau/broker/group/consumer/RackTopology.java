package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// The racks of members and of partition replicas, for rack-aware assignment.
///
/// @param memberRacks the racks by member id; members without a rack are absent
/// @param partitionRacks returns the racks that have a replica of a partition
record RackTopology(
        Map<String, String> memberRacks, Function<PartitionId, Set<String>> partitionRacks) {
    /// If no member has a rack, all members and partitions are treated as being in this one.
    private static final String NO_RACK = "";

    static final RackTopology NONE = new RackTopology(Map.of(), _ -> Set.of());

    String of(String memberId) {
        return memberRacks.getOrDefault(memberId, NO_RACK);
    }

    Set<String> of(PartitionId partition) {
        return memberRacks.isEmpty() ? Set.of(NO_RACK) : partitionRacks.apply(partition);
    }

    boolean isRackLocal(String memberId, PartitionId partition) {
        return of(partition).contains(of(memberId));
    }
}
