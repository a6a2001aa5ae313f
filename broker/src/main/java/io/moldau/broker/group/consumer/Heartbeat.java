package io.moldau.broker.group.consumer;

import io.moldau.metadata.ConsumerGroupImage.Classic;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What a member reports. What is missing has not changed since it last said so.
///
/// @param memberEpoch the one it was told last; [#JOINING], [#LEAVING] or [#AWAY]
/// @param rebalanceTimeoutMs how long it may take to let go of partitions, or -1
/// @param owned the partitions that it reads, those included that it is about to let go of
/// @param classic what a member says that joins by the classic protocol; empty for all others
public record Heartbeat(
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

    /// A static member leaves and means to come back: its partitions are kept for it.
    public static final int AWAY = -2;

    /// A report of the consumer protocol.
    public Heartbeat(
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
            String clientHost) {
        this(
                memberId,
                memberEpoch,
                instanceId,
                rackId,
                rebalanceTimeoutMs,
                topics,
                topicRegex,
                assignor,
                owned,
                clientId,
                clientHost,
                Optional.empty());
    }

    /// The member's regular expression after this heartbeat. An empty string removes it.
    public Optional<String> regexOr(Optional<String> current) {
        return topicRegex.isPresent() ? topicRegex.filter(regex -> !regex.isEmpty()) : current;
    }

    /// Whether it says everything, as after a change of the coordinator. It is told everything
    /// then.
    boolean isWhole() {
        return rebalanceTimeoutMs >= 0
                && owned.isPresent()
                && (topics.isPresent() || topicRegex.isPresent());
    }
}
