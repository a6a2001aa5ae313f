package io.moldau.broker.group.consumer;

import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Set;

/// A group as operators see it.
///
/// @param epoch of members, subscriptions and topics
/// @param assignmentEpoch of the shares, which lags behind until they are worked out
public record ConsumerGroupView(
        String groupId,
        String state,
        int epoch,
        int assignmentEpoch,
        String assignorName,
        List<Member> members) {

    /// @param known its partitions include those pending revocation
    /// @param target its target assignment
    public record Member(ConsumerGroupImage.Member known, Set<PartitionId> target) {}
}
