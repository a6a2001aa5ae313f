package io.moldau.broker.group.consumer;

import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Set;

/// A snapshot of a consumer group for ConsumerGroupDescribe.
///
/// @param epoch the group epoch, which a change of members, subscriptions or topics increments
/// @param assignmentEpoch the group epoch for which the target assignment was computed
public record ConsumerGroupView(
        String groupId,
        String state,
        int epoch,
        int assignmentEpoch,
        String assignorName,
        List<Member> members) {

    /// @param image its partitions include those pending revocation
    /// @param target its target assignment
    public record Member(ConsumerGroupImage.Member image, Set<PartitionId> target) {}
}
