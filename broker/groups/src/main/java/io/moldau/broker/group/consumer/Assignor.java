package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Assigns partitions to members. Implementations are deterministic and have no side effects.
interface Assignor {
    /// @param partitionCounts the partition count of every subscribed topic
    /// @return the partitions by member id, with an entry for every subscriber
    Map<String, Set<PartitionId>> assign(
            List<Subscriber> subscribers, Map<Uuid, Integer> partitionCounts, RackTopology racks);

    /// @param memberId arbitrary; used only as a key and for ordering
    /// @param topics the subscribed topics that exist
    /// @param currentTarget the current target assignment, which may include topics that the member
    ///   no longer subscribes to
    record Subscriber(String memberId, Set<Uuid> topics, Set<PartitionId> currentTarget) {}
}
