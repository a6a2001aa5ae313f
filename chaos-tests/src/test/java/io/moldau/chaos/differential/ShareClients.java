package io.moldau.chaos.differential;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// The client-side state of the share group of one sequence on one cluster.
final class ShareClients {
    static final String GROUP = "g";

    private final SequenceNames names;
    private final Map<String, Member> members = new TreeMap<>();
    private final Map<String, Integer> sessionEpochs = new HashMap<>();
    private final Map<String, List<Acquired>> acquired = new HashMap<>();

    private final ShareProgress progress = new ShareProgress();

    /// Whether the last description had the assignments that the members have received.
    private boolean isDescribedAsReceived;

    private boolean hasFetched;
    private boolean isResetAfterFetch;

    /// @param assignment the assigned partitions, by symbolic topic id
    record Member(
            ShareGroupHeartbeatRequestData join,
            int epoch,
            List<String> topics,
            Map<String, Set<Integer>> assignment) {}

    /// The offsets of one partition that a client has received in one response.
    record Acquired(Uuid topicId, int partition, SortedSet<Long> offsets) {}

    ShareClients(SequenceNames names) {
        this.names = names;
    }

    int memberEpoch(String client) {
        return members.containsKey(client) ? members.get(client).epoch() : 1;
    }

    int sessionEpoch(String client) {
        return sessionEpochs.getOrDefault(client, 0);
    }

    /// Returns the records of the client's last response that had some.
    List<Acquired> acquired(String client) {
        return acquired.getOrDefault(client, List.of());
    }

    /// Returns true if the fetch that opened a session lists no partition, which means that its
    /// wait ended before Kafka had loaded the share partition.
    static boolean endedBeforeLoading(ApiMessage request, Map<String, String> response) {
        return request instanceof ShareFetchRequestData fetch
                && fetch.shareSessionEpoch() == 0
                && "NONE".equals(response.get("error_code"))
                && "[]".equals(response.get("responses"));
    }

    static boolean closesSession(ApiMessage request) {
        return (request instanceof ShareFetchRequestData fetch && fetch.shareSessionEpoch() == -1)
                || (request instanceof ShareAcknowledgeRequestData acknowledge
                        && acknowledge.shareSessionEpoch() == -1);
    }

    /// Returns a reason if Kafka's leader may serve the request from its state before a reset.
    Optional<String> divergenceAfter(ApiKeys key) {
        return isResetAfterFetch && (key == ApiKeys.SHARE_FETCH || key == ApiKeys.SHARE_ACKNOWLEDGE)
                ? Optional.of("share session after a reset of offsets")
                : Optional.empty();
    }

    void onResponse(String client, ApiMessage request, ApiMessage response) {
        progress.onResponse(request, response);
        switch (response) {
            case ShareGroupDescribeResponseData described ->
                    isDescribedAsReceived =
                            described.groups().stream()
                                    .flatMap(group -> group.members().stream())
                                    .allMatch(this::hasReceivedAssignment);
            case ShareGroupHeartbeatResponseData heartbeat when heartbeat.errorCode() == 0 ->
                    onHeartbeat(client, (ShareGroupHeartbeatRequestData) request, heartbeat);
            case AlterShareGroupOffsetsResponseData altered when altered.errorCode() == 0 ->
                    isResetAfterFetch = hasFetched;
            case DeleteShareGroupOffsetsResponseData deleted when deleted.errorCode() == 0 ->
                    isResetAfterFetch = hasFetched;
            case ShareFetchResponseData fetched -> {
                hasFetched |= fetched.errorCode() == 0;
                onSessionResponse(
                        client,
                        ((ShareFetchRequestData) request).shareSessionEpoch(),
                        fetched.errorCode());
                onFetched(client, fetched);
            }
            case ShareAcknowledgeResponseData acknowledged ->
                    onSessionResponse(
                            client,
                            ((ShareAcknowledgeRequestData) request).shareSessionEpoch(),
                            acknowledged.errorCode());
            default -> {}
        }
    }

    private void onHeartbeat(
            String client,
            ShareGroupHeartbeatRequestData request,
            ShareGroupHeartbeatResponseData response) {
        var before = members.remove(client);
        if (response.memberEpoch() > 0) {
            var assignment = new TreeMap<String, Set<Integer>>();
            if (response.assignment() != null) {
                response.assignment()
                        .topicPartitions()
                        .forEach(topic ->
                                assignment.put(
                                        names.ofTopic(topic.topicId()),
                                        new TreeSet<>(topic.partitions())));
            } else if (before != null && request.memberEpoch() != 0) {
                assignment.putAll(before.assignment());
            }
            var topics =
                    request.subscribedTopicNames() != null
                            ? request.subscribedTopicNames()
                            : before == null ? List.<String>of() : before.topics();
            members.put(client, new Member(request, response.memberEpoch(), topics, assignment));
        }
    }

    private void onSessionResponse(String client, int epoch, short errorCode) {
        if (errorCode == Errors.NONE.code()) {
            sessionEpochs.put(client, epoch + 1);
        } else if (errorCode == Errors.SHARE_SESSION_NOT_FOUND.code()) {
            sessionEpochs.remove(client);
        }
    }

    private void onFetched(String client, ShareFetchResponseData response) {
        var received = new ArrayList<Acquired>();
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                var offsets = new TreeSet<Long>();
                partition
                        .acquiredRecords()
                        .forEach(range ->
                                LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                                        .forEach(offsets::add));
                if (!offsets.isEmpty()) {
                    received.add(
                            new Acquired(topic.topicId(), partition.partitionIndex(), offsets));
                }
            }
        }
        received.sort(Comparator.comparingInt(Acquired::partition));
        if (!received.isEmpty()) {
            acquired.put(client, received);
        }
    }

    /// Returns the member's next heartbeat, or nothing if the client is not a member.
    Optional<ShareGroupHeartbeatRequestData> nextHeartbeat(String client) {
        return Optional.ofNullable(members.get(client))
                .map(member ->
                        new ShareGroupHeartbeatRequestData()
                                .setGroupId(member.join().groupId())
                                .setMemberId(member.join().memberId())
                                .setMemberEpoch(member.epoch()));
    }

    /// Returns true if the group has share partitions for all existing topics of the member. Kafka
    /// creates them after the heartbeat.
    boolean isInitialized(String client, ComparedCluster cluster) {
        var member = members.get(client);
        if (member == null) {
            return true;
        }
        var topics =
                new MetadataRequestData()
                        .setAllowAutoTopicCreation(false)
                        .setTopics(
                                member.topics().stream()
                                        .map(name ->
                                                new MetadataRequestData.MetadataRequestTopic()
                                                        .setName(name))
                                        .toList());
        var existing =
                ((MetadataResponseData)
                                cluster.sendAndReceive(ApiKeys.METADATA, topics, (short) 12))
                        .topics().stream()
                                .filter(topic -> topic.errorCode() == 0)
                                .map(MetadataResponseData.MetadataResponseTopic::name)
                                .toList();
        var group = member.join().groupId();
        var request =
                new DescribeShareGroupOffsetsRequestData()
                        .setGroups(
                                List.of(
                                        new DescribeShareGroupOffsetsRequestData
                                                        .DescribeShareGroupOffsetsRequestGroup()
                                                .setGroupId(group)
                                                .setTopics(null)));
        var response =
                (DescribeShareGroupOffsetsResponseData)
                        cluster.sendToCoordinator(
                                CoordinatorType.GROUP,
                                group,
                                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                                request,
                                (short) 0);
        return response.groups().getFirst().topics().stream()
                .map(topic -> topic.topicName())
                .toList()
                .containsAll(existing);
    }

    /// Sends a heartbeat for each member, so that all know the current assignment.
    void refreshAssignments(BiFunction<String, ApiMessage, ApiMessage> send) {
        for (var client : List.copyOf(members.keySet())) {
            var request = nextHeartbeat(client).orElseThrow();
            onResponse(client, request, send.apply(client, request));
        }
    }

    Map<String, Map<String, Set<Integer>>> assignments() {
        var assignments = new TreeMap<String, Map<String, Set<Integer>>>();
        members.forEach((client, member) -> assignments.put(client, member.assignment()));
        return assignments;
    }

    /// Returns the partitions that have a member, which do not depend on the assignor.
    Map<String, Set<Integer>> assignedPartitions() {
        var all = new TreeMap<String, Set<Integer>>();
        for (var member : members.values()) {
            member.assignment()
                    .forEach((topic, indexes) ->
                            all.computeIfAbsent(topic, _ -> new TreeSet<>()).addAll(indexes));
        }
        return all;
    }

    ShareProgress progress() {
        return progress;
    }

    /// Adds the facts that [ShareGroupDifferences] refers to, as they are after the response.
    void addFacts(ApiKeys key, Map<String, String> facts) {
        if (key == ApiKeys.SHARE_FETCH) {
            facts.put("(delivery limit)", Integer.toString(progress.deliveryLimit()));
        }
        if ((key == ApiKeys.SHARE_GROUP_HEARTBEAT
                        || (key == ApiKeys.SHARE_GROUP_DESCRIBE && isDescribedAsReceived))
                && assignedPartitions().keySet().stream().allMatch(this::isBalanced)) {
            facts.put("(balanced assignment)", "true");
        }
        if (key == ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS && progress.wasDescribedAsCurrent()) {
            facts.put("(current offsets)", "true");
        }
    }

    /// Returns true if exactly the topic's subscribers have partitions of it, and their numbers
    /// differ by one at most.
    private boolean isBalanced(String topic) {
        var counts = new IntSummaryStatistics();
        for (var member : members.values()) {
            boolean isSubscribed =
                    member.topics().stream()
                            .anyMatch(name ->
                                    topic.equals(
                                            "(id of %s)".formatted(names.withoutPrefix(name))));
            int count = member.assignment().getOrDefault(topic, Set.of()).size();
            if (isSubscribed != (count > 0)) {
                return false;
            }
            if (isSubscribed) {
                counts.accept(count);
            }
        }
        return counts.getMax() - counts.getMin() <= 1;
    }

    private boolean hasReceivedAssignment(ShareGroupDescribeResponseData.Member described) {
        var assignment = new TreeMap<String, Set<Integer>>();
        described
                .assignment()
                .topicPartitions()
                .forEach(topic ->
                        assignment.put(
                                names.ofTopic(topic.topicId()), new TreeSet<>(topic.partitions())));
        return assignment.equals(assignments().get(described.memberId()));
    }

    void leaveAll(ComparedCluster cluster) {
        for (var client : members.keySet()) {
            var leave = nextHeartbeat(client).orElseThrow().setMemberEpoch(-1);
            cluster.sendToCoordinator(
                    CoordinatorType.GROUP,
                    leave.groupId(),
                    ApiKeys.SHARE_GROUP_HEARTBEAT,
                    leave,
                    (short) 1);
        }
    }
}
