package io.moldau.broker.limits;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.HeapSize;
import io.moldau.metadata.TopicNames;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.jspecify.annotations.Nullable;

/// The bytes by which a request enlarges the saved members of a classic or consumer group.
final class MemberGrowth {
    /// The metadata of a classic member varies with its assignment. That must not fail a rebalance.
    private static final int VARIATION_BYTES = 4096;

    private MemberGrowth() {}

    static long of(JoinGroupRequestData join, String memberId, ClusterImage image) {
        long sent =
                join.protocols().stream().mapToLong(protocol -> protocol.metadata().length).sum();
        var group = image.group(join.groupId());
        if (sent > VARIATION_BYTES && group != null) {
            for (var member : group.members()) {
                if (member.memberId().equals(memberId)) {
                    sent -= (long) join.protocols().size() * member.subscription().size();
                }
            }
        }
        var upgraded = image.consumerGroup(join.groupId());
        var saved = upgraded == null ? null : upgraded.members().get(memberId);
        if (saved != null && saved.classic() != null) {
            sent -=
                    saved.classic().protocols().stream()
                            .mapToLong(protocol -> protocol.metadata().size())
                            .sum();
        }
        return sent > VARIATION_BYTES ? sent : 0;
    }

    /// Returns the ID of the saved classic or consumer group member that a joining one replaces, or
    /// null. A static member replaces the one with its instance ID.
    static @Nullable String replacedBy(
            String groupId, String memberId, @Nullable String instanceId, ClusterImage image) {
        var consumers = image.consumerGroup(groupId);
        if (consumers != null && consumers.members().containsKey(memberId)) {
            return memberId;
        }
        if (instanceId == null) {
            return null;
        }
        var classic = image.group(groupId);
        return Stream.concat(
                        Stream.ofNullable(consumers)
                                .flatMap(group -> group.members().values().stream())
                                .filter(member -> instanceId.equals(member.instanceId()))
                                .map(member -> member.memberId()),
                        Stream.ofNullable(classic)
                                .flatMap(group -> group.members().stream())
                                .filter(member -> instanceId.equals(member.instanceId()))
                                .map(member -> member.memberId()))
                .findAny()
                .orElse(null);
    }

    static long of(SyncGroupRequestData sync, ClusterImage image) {
        long sent =
                sync.assignments().stream().mapToLong(member -> member.assignment().length).sum();
        var group = image.group(sync.groupId());
        if (sent > VARIATION_BYTES && group != null) {
            sent -= group.members().stream().mapToLong(member -> member.assignment().size()).sum();
        }
        return sent > VARIATION_BYTES ? sent : 0;
    }

    static long of(
            ConsumerGroupHeartbeatRequestData heartbeat, String memberId, ClusterImage image) {
        var topics = heartbeat.subscribedTopicNames();
        var regex = heartbeat.subscribedTopicRegex();
        if (topics == null && regex == null) {
            return 0;
        }
        var group = image.consumerGroup(heartbeat.groupId());
        var member = group == null ? null : group.members().get(memberId);
        long added =
                regex == null
                        ? 0
                        : HeapSize.of(regex)
                                - (member == null ? 0 : HeapSize.of(member.topicRegex()));
        if (topics != null) {
            added +=
                    ownBytes(TopicNames.sorted(topics), memberId, group)
                            - (member == null ? 0 : ownBytes(member.topics(), memberId, group));
        }
        return Math.max(0, added);
    }

    /// Returns 0 for a list that another member has too.
    private static long ownBytes(
            List<String> topics, String memberId, @Nullable ConsumerGroupImage group) {
        boolean isShared =
                group != null
                        && ConsumerGroupImage.isShareable(topics)
                        && group.members().values().stream()
                                .anyMatch(other ->
                                        !other.memberId().equals(memberId)
                                                && other.topics().equals(topics));
        return isShared ? 0 : HeapSize.ofTopicNames(topics);
    }
}
