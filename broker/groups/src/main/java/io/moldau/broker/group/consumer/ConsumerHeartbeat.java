package io.moldau.broker.group.consumer;

import io.moldau.metadata.ConsumerGroupImage.Classic;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A ConsumerGroupHeartbeat request. An absent field is unchanged since the member last sent it.
///
/// @param memberEpoch the last epoch that the member received, or [#JOINING], [#LEAVING] or
///   [#LEAVING_TEMPORARILY]
/// @param rebalanceTimeoutMs the maximum time to revoke partitions, or -1 if unchanged
/// @param owned the partitions that the member owns, including those that it is revoking
/// @param classic present if the heartbeat represents a JoinGroup request of the classic protocol
public record ConsumerHeartbeat(
        String memberId,
        int memberEpoch,
        Optional<String> instanceId,
        Optional<String> rackId,
        int rebalanceTimeoutMs,
        Optional<List<String>> topics,
        Optional<String> topicRegex,
        Optional<String> assignor,
        Optional<Set<PartitionId>> owned,
        String clientId,
        String clientHost,
        Optional<Classic> classic) {
    public static final int JOINING = 0;
    public static final int LEAVING = -1;

    /// A static member leaves temporarily and keeps its partitions.
    public static final int LEAVING_TEMPORARILY = -2;

    /// The member's regular expression after this heartbeat. An empty string removes it.
    public Optional<String> regexOr(Optional<String> current) {
        return topicRegex.isPresent() ? topicRegex.filter(regex -> !regex.isEmpty()) : current;
    }

    /// Returns true if all fields are set, as after a coordinator change. The response then
    /// contains the full assignment.
    boolean isFullRequest() {
        return rebalanceTimeoutMs >= 0
                && owned.isPresent()
                && (topics.isPresent() || topicRegex.isPresent());
    }
}
