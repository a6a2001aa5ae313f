package io.moldau.metadata;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// A consumer group (KIP-848) as its coordinator last saved it. A new coordinator restores the
/// group from this state.
///
/// The target assignment is not stored. It is recomputed from the current assignments.
///
/// @param epoch the group epoch, which increases whenever members, subscriptions or topics change
/// @param stateTimestampMs the time at which the group last became empty or non-empty; offset
///   expiry is measured from it
/// @param members the members by member ID
public record ConsumerGroupImage(
        String groupId, int epoch, long stateTimestampMs, PMap<String, Member> members) {

    /// @param instanceId the `group.instance.id` of a static member, or `null`
    /// @param topics the topics subscribed to by name
    /// @param topicRegex the subscribed regular expression, or `null`
    /// @param assignor the server-side assignor that the member requested, or `null`
    /// @param epoch the member epoch; negative for a static member that has left temporarily
    /// @param previousEpoch the previous member epoch, kept because a response may have been lost;
    ///   -1 for a classic protocol member that has yet to rejoin after an upgrade
    /// @param partitions the partitions that the member owns, including those pending revocation
    /// @param classic the metadata of a member that uses the classic protocol, otherwise `null`
    /// @param assignmentEpochs the member epoch in which each of `partitions` was assigned
    ///   (KIP-1251); empty if an older node wrote the member
    public record Member(
            String memberId,
            @Nullable String instanceId,
            @Nullable String rackId,
            String clientId,
            String clientHost,
            int rebalanceTimeoutMs,
            List<String> topics,
            @Nullable String topicRegex,
            @Nullable String assignor,
            int epoch,
            int previousEpoch,
            Set<PartitionId> partitions,
            @Nullable Classic classic,
            Map<PartitionId, Integer> assignmentEpochs) {
        public Member {
            topics = TopicNames.of(topics);
        }

        public Member withTopics(List<String> newTopics) {
            return new Member(
                    memberId,
                    instanceId,
                    rackId,
                    clientId,
                    clientHost,
                    rebalanceTimeoutMs,
                    newTopics,
                    topicRegex,
                    assignor,
                    epoch,
                    previousEpoch,
                    partitions,
                    classic,
                    assignmentEpochs);
        }
    }

    /// The metadata from a classic member's JoinGroup request.
    public record Classic(int sessionTimeoutMs, List<Protocol> protocols) {}

    /// An assignment protocol that a classic member supports, with the member's metadata for it.
    public record Protocol(String name, ByteString metadata) {}

    /// Returns the heap of the members' lists of topics, in which equal lists count once.
    public long topicNamesBytes() {
        var counts = new HashMap<List<String>, Integer>();
        members.values().forEach(member -> counts.merge(member.topics(), 1, Integer::sum));
        return counts.entrySet().stream()
                .mapToLong(each ->
                        HeapSize.ofTopicNames(each.getKey())
                                * (isShareable(each.getKey()) ? 1 : each.getValue()))
                .sum();
    }

    /// Returns true if a snapshot has the list once for all members that subscribe to it.
    public static boolean isShareable(List<String> topics) {
        return topics.size() > 1;
    }

    public static ConsumerGroupImage empty(String groupId) {
        return new ConsumerGroupImage(groupId, 0, 0, HashTreePMap.empty());
    }
}
