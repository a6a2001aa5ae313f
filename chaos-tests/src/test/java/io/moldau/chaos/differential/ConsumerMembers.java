package io.moldau.chaos.differential;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The state of a sequence's KIP-848 consumers on one cluster, as the clients would keep it.
final class ConsumerMembers {
    private final SequenceNames names;
    private final Map<String, Map<String, Member>> groups = new HashMap<>();

    /// @param previousEpoch the epoch that the member reported when it received its current one
    /// @param supersededEpoch the epoch that the member actually had at that time
    /// @param instanceId null for a dynamic member
    /// @param assigned the last assignment that the member received
    /// @param owned the partitions that the member reported last
    record Member(
            String id,
            int epoch,
            int previousEpoch,
            int supersededEpoch,
            String instanceId,
            List<TopicPartitions> assigned,
            List<TopicPartitions> owned) {
        private static final Member NONE = new Member("", 0, 0, 0, null, List.of(), List.of());

        boolean hasJoined() {
            return epoch > 0;
        }
    }

    ConsumerMembers(SequenceNames names) {
        this.names = names;
    }

    Member get(String group, String client) {
        return groups.getOrDefault(group, Map.of()).getOrDefault(client, Member.NONE);
    }

    List<String> ids(String group) {
        return groups.getOrDefault(group, Map.of()).values().stream().map(Member::id).toList();
    }

    /// Names the request's epoch if it is one that the member had before its current one.
    Optional<String> nameOfOldEpoch(String client, ConsumerGroupHeartbeatRequestData request) {
        var member = get(names.withoutPrefix(request.groupId()), client);
        int epoch = request.memberEpoch();
        if (epoch <= 0 || (epoch != member.previousEpoch() && epoch != member.supersededEpoch())) {
            return Optional.empty();
        }
        return Optional.of(epoch == member.previousEpoch() ? "previous" : "superseded");
    }

    /// Whether a consumer has ever joined the group.
    boolean hasHadMembers(String group) {
        return groups.containsKey(group);
    }

    void onResponse(
            String client,
            ConsumerGroupHeartbeatRequestData request,
            ConsumerGroupHeartbeatResponseData response) {
        var group = names.withoutPrefix(request.groupId());
        var before = get(group, client);
        var error = Errors.forCode(response.errorCode());
        if (error == Errors.NONE) {
            if (request.memberId().isEmpty()) {
                names.register(response.memberId(), "(id of " + client + ")");
            }
            groups.computeIfAbsent(group, _ -> new HashMap<>())
                    .put(client, after(before, request, response));
        } else if (before.hasJoined()
                && (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.GROUP_ID_NOT_FOUND)
                && before.id().equals(request.memberId())) {
            groups.get(group).remove(client);
        }
    }

    private static Member after(
            Member before,
            ConsumerGroupHeartbeatRequestData request,
            ConsumerGroupHeartbeatResponseData response) {
        var assigned =
                response.assignment() == null
                        ? before.assigned()
                        : response.assignment().topicPartitions().stream()
                                .map(topic ->
                                        new TopicPartitions()
                                                .setTopicId(topic.topicId())
                                                .setPartitions(topic.partitions()))
                                .toList();
        return new Member(
                response.memberId(),
                response.memberEpoch(),
                response.memberEpoch() == before.epoch()
                        ? before.previousEpoch()
                        : request.memberEpoch(),
                response.memberEpoch() == before.epoch()
                        ? before.supersededEpoch()
                        : before.epoch(),
                request.memberEpoch() == 0 ? request.instanceId() : before.instanceId(),
                assigned,
                request.topicPartitions() == null ? before.owned() : request.topicPartitions());
    }
}
