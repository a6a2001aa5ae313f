package io.moldau.broker.limits;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.HeapSize;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;

/// The bytes by which a request enlarges the saved members of a classic or consumer group.
final class MemberGrowth {
    /// The metadata of a classic member varies with its assignment. That must not fail a rebalance.
    private static final int VARIATION_BYTES = 4096;

    private MemberGrowth() {}

    static long of(JoinGroupRequestData join, ClusterImage image) {
        long sent =
                join.protocols().stream().mapToLong(protocol -> protocol.metadata().length).sum();
        var group = image.group(join.groupId());
        if (sent > VARIATION_BYTES && group != null) {
            for (var member : group.members()) {
                if (member.memberId().equals(join.memberId())) {
                    sent -= (long) join.protocols().size() * member.subscription().size();
                }
            }
        }
        return sent > VARIATION_BYTES ? sent : 0;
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

    static long of(ConsumerGroupHeartbeatRequestData heartbeat, ClusterImage image) {
        var topics = heartbeat.subscribedTopicNames();
        var regex = heartbeat.subscribedTopicRegex();
        if (topics == null && regex == null) {
            return 0;
        }
        var group = image.consumerGroup(heartbeat.groupId());
        var member = group == null ? null : group.members().get(heartbeat.memberId());
        long saved =
                member == null
                        ? 0
                        : HeapSize.of(member.topics()) + HeapSize.of(member.topicRegex());
        return Math.max(0, HeapSize.of(topics) + HeapSize.of(regex) - saved);
    }
}
