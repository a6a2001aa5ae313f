package io.moldau.chaos.differential;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.jspecify.annotations.Nullable;

/// The state of a sequence's stream threads on one cluster, as the clients would keep it. All are
/// members of [StreamsGroupSteps#GROUP].
final class StreamsClients {
    private static final int CREATION_CHECKS_MAX = 20;

    /// Both clusters repeat a request for the topology description after about 30 seconds.
    private static final long DESCRIPTION_BACKOFF_NS_MIN = TimeUnit.SECONDS.toNanos(20);

    private final SequenceNames names;
    private final Map<String, Member> members = new HashMap<>();

    /// The instance id of each member id that has joined; null for a dynamic member.
    private final Map<String, String> joined = new HashMap<>();

    /// The assignment epoch in which a request with the instance id of a static member, but with
    /// another member id, was last rejected; by instance id.
    private final Map<String, Integer> rejectedDuplicates = new HashMap<>();

    /// The group's assignment epoch before the current request.
    private int assignmentEpoch;

    /// The group, on the wire, whose last heartbeat has started to create internal topics.
    private Optional<String> creatingGroup = Optional.empty();

    /// Whether the last accepted heartbeat has created the internal topics.
    private boolean hasJustCreatedTopics;

    private boolean hasSkippedSecondCreation;
    private boolean hasBeenEmpty;
    private int acceptedHeartbeats;

    /// The epochs that members had before they joined again, by member id.
    private final Map<String, Integer> epochsBeforeRejoin = new HashMap<>();

    private OptionalLong firstDescriptionRequestNs = OptionalLong.empty();
    private boolean requestsDescription;

    record Tasks(List<TaskIds> active, List<TaskIds> standby) {
        static final Tasks NONE = new Tasks(List.of(), List.of());

        /// Returns true if `earlier` has a task in a role in which this does not.
        boolean lacksAnyOf(Tasks earlier) {
            return !ids(active).containsAll(ids(earlier.active))
                    || !ids(standby).containsAll(ids(earlier.standby));
        }

        private static List<String> ids(@Nullable List<TaskIds> tasks) {
            return Stream.ofNullable(tasks)
                    .flatMap(List::stream)
                    .flatMap(ids ->
                            ids.partitions().stream()
                                    .map(partition -> ids.subtopologyId() + "_" + partition))
                    .toList();
        }
    }

    /// @param assigned the last assignment that the member received
    /// @param owned the tasks that the member reported last
    record Member(String id, int epoch, String instanceId, Tasks assigned, Tasks owned) {
        private static final Member NONE = new Member("", 0, null, Tasks.NONE, Tasks.NONE);

        boolean hasJoined() {
            return epoch > 0;
        }
    }

    StreamsClients(SequenceNames names) {
        this.names = names;
    }

    Member get(String client) {
        return members.getOrDefault(client, Member.NONE);
    }

    boolean hasHadMembers() {
        return !joined.isEmpty();
    }

    /// Adds the facts that [StreamsGroupDifferences] refers to, as they are before the request.
    void addContext(
            RequestStep step,
            ApiMessage request,
            ComparedCluster cluster,
            Map<String, String> fields) {

        if (request instanceof StreamsGroupHeartbeatRequestData heartbeat
                && Objects.equals(
                        epochsBeforeRejoin.get(heartbeat.memberId()), heartbeat.memberEpoch())) {
            fields.put("(epoch before a rejoin)", "true");
        }
        if (acceptedHeartbeats == 1) {
            fields.put("(new streams group)", "true");
        }
        if (!hasHadMembers() || !(step.about() instanceof RequestStep.About.Group)) {
            return;
        }
        var group = describe(cluster);
        fields.put("(streams group)", group.groupState());

        assignmentEpoch = group.assignmentEpoch();
        if (request instanceof StreamsGroupHeartbeatRequestData heartbeat
                && Objects.equals(
                        rejectedDuplicates.get(heartbeat.instanceId()), assignmentEpoch)) {
            fields.put("(rejected duplicate)", "true");
        }
        hasBeenEmpty |= group.groupState().equals("Empty");
        if (hasBeenEmpty) {
            fields.put("(no description since empty)", "true");
        }
        if (!group.members().isEmpty()
                && group.members().stream().allMatch(member -> member.memberEpoch() == -2)) {
            fields.put("(all left temporarily)", "true");
        }
    }

    void onResponse(
            String client,
            StreamsGroupHeartbeatRequestData request,
            StreamsGroupHeartbeatResponseData response) {
        var before = get(client);
        creatingGroup = Optional.of(request.groupId()).filter(_ -> createsTopics(response));
        if (!request.groupId().equals(groupId())) {
            return;
        }
        requestsDescription = response.topologyDescriptionRequired();
        hasBeenEmpty &= !requestsDescription;
        if (requestsDescription && firstDescriptionRequestNs.isEmpty()) {
            firstDescriptionRequestNs = OptionalLong.of(System.nanoTime());
        }
        if (response.errorCode() == Errors.NONE.code()) {
            var instanceId =
                    request.memberEpoch() == 0 ? request.instanceId() : before.instanceId();

            if (request.memberEpoch() == 0
                    && before.hasJoined()
                    && before.epoch() != response.memberEpoch()) {
                epochsBeforeRejoin.put(before.id(), before.epoch());
            }
            acceptedHeartbeats++;
            hasJustCreatedTopics &= creatingGroup.isPresent();
            joined.put(response.memberId(), instanceId);
            members.put(
                    client,
                    new Member(
                            response.memberId(),
                            response.memberEpoch(),
                            instanceId,
                            response.activeTasks() == null
                                    ? before.assigned()
                                    : new Tasks(
                                            copy(response.activeTasks()),
                                            copy(response.standbyTasks())),
                            request.activeTasks() == null
                                    ? before.owned()
                                    : new Tasks(request.activeTasks(), request.standbyTasks())));
        } else if (response.errorCode() == Errors.UNKNOWN_MEMBER_ID.code()
                && before.id().equals(request.memberId())) {
            members.remove(client);
        } else if (request.instanceId() != null
                && request.instanceId().equals(before.instanceId())
                && !request.memberId().equals(before.id())) {
            rejectedDuplicates.put(request.instanceId(), assignmentEpoch);
        }
    }

    /// Returns a reason if the last heartbeat's response depends on the speed of the machine.
    Optional<String> divergenceAfter(ApiKeys key) {
        return key == ApiKeys.STREAMS_GROUP_HEARTBEAT
                        && requestsDescription
                        && System.nanoTime() - firstDescriptionRequestNs.orElseThrow()
                                > DESCRIPTION_BACKOFF_NS_MIN
                ? Optional.of("slower than the back-off of topology descriptions")
                : Optional.empty();
    }

    private static List<TaskIds> copy(List<StreamsGroupHeartbeatResponseData.TaskIds> assigned) {
        return assigned.stream()
                .map(ids ->
                        new TaskIds()
                                .setSubtopologyId(ids.subtopologyId())
                                .setPartitions(ids.partitions()))
                .sorted(Comparator.comparing(TaskIds::subtopologyId))
                .toList();
    }

    private String groupId() {
        return names.onWire(StreamsGroupSteps.GROUP);
    }

    /// Describes the group as a super user.
    StreamsGroupDescribeResponseData.DescribedGroup describe(ComparedCluster cluster) {
        return describe(groupId(), cluster);
    }

    private static StreamsGroupDescribeResponseData.DescribedGroup describe(
            String group, ComparedCluster cluster) {
        var request = new StreamsGroupDescribeRequestData().setGroupIds(List.of(group));
        var response =
                cluster.sendToCoordinator(
                        CoordinatorType.GROUP,
                        group,
                        ApiKeys.STREAMS_GROUP_DESCRIBE,
                        request,
                        (short) 1);
        return ((StreamsGroupDescribeResponseData) response).groups().getFirst();
    }

    /// Returns the target assignment, in which a task is named by its role, subtopology and
    /// partition.
    DescribedTargetAssignment targets(ComparedCluster cluster) {
        var tasks = new TreeMap<String, Set<String>>();
        var described = describe(cluster).members();
        for (var member : described) {
            var target = member.targetAssignment();
            Stream.concat(
                            taskNames("active ", target.activeTasks()),
                            taskNames("standby ", target.standbyTasks()))
                    .forEach(name ->
                            tasks.computeIfAbsent(member.memberId(), _ -> new TreeSet<>())
                                    .add(name));
        }
        return tasks.isEmpty()
                ? DescribedTargetAssignment.NONE
                : new DescribedTargetAssignment(tasks, described.size() > 1, false);
    }

    private static Stream<String> taskNames(
            String role, List<StreamsGroupDescribeResponseData.TaskIds> tasks) {
        return tasks.stream()
                .flatMap(ids ->
                        ids.partitions().stream()
                                .map(partition -> role + ids.subtopologyId() + "_" + partition));
    }

    /// Returns true if the broker has started to create internal topics, which Kafka completes
    /// after the response.
    private static boolean createsTopics(StreamsGroupHeartbeatResponseData response) {
        return response.status() != null
                && response.status().stream()
                        .anyMatch(status ->
                                status.statusCode() == Status.MISSING_INTERNAL_TOPICS.code()
                                        && !status.statusDetail()
                                                .matches(
                                                        "(?s).*(Unauthorized|failed|not ready).*"));
    }

    /// Waits for the internal topics that the last heartbeat has started to create. Kafka reports
    /// an invalid topic only later, so the wait is bounded.
    ///
    /// @return false if no creation was started
    boolean awaitInternalTopics(ComparedCluster cluster) {
        hasSkippedSecondCreation = false;
        if (creatingGroup.isEmpty()) {
            return false;
        }
        var group = creatingGroup.get();
        creatingGroup = Optional.empty();
        var request = new MetadataRequestData().setAllowAutoTopicCreation(false);
        internalTopics(group, cluster)
                .forEach(name ->
                        request.topics()
                                .add(new MetadataRequestData.MetadataRequestTopic().setName(name)));
        boolean isCreated = false;
        for (int attempt = 0; !isCreated && attempt < CREATION_CHECKS_MAX; attempt++) {
            cluster.awaitMetadataPropagation();
            var response =
                    (MetadataResponseData)
                            cluster.sendAndReceive(ApiKeys.METADATA, request, (short) 12);
            isCreated = response.topics().stream().allMatch(topic -> topic.errorCode() == 0);
        }
        if (group.equals(groupId())) {
            hasSkippedSecondCreation = hasJustCreatedTopics && !isCreated;
            hasJustCreatedTopics = isCreated;
        }
        cluster.awaitMetadataPropagation();
        return true;
    }

    /// Returns true if the last request has not created the internal topics that the heartbeat
    /// before it had created, although it has reported them as missing.
    boolean hasSkippedSecondCreation() {
        return hasSkippedSecondCreation;
    }

    private static List<String> internalTopics(String group, ComparedCluster cluster) {
        var topology = describe(group, cluster).topology();
        return topology == null
                ? List.of()
                : topology.subtopologies().stream()
                        .flatMap(subtopology ->
                                Stream.concat(
                                        subtopology.repartitionSourceTopics().stream(),
                                        subtopology.stateChangelogTopics().stream()))
                        .map(StreamsGroupDescribeResponseData.TopicInfo::name)
                        .toList();
    }

    /// Removes all members, so that the group can be deleted.
    void leaveAll(ComparedCluster cluster) {
        joined.forEach((id, instanceId) -> {
            var leave =
                    new StreamsGroupHeartbeatRequestData()
                            .setGroupId(groupId())
                            .setMemberId(id)
                            .setInstanceId(instanceId)
                            .setMemberEpoch(-1);
            cluster.sendToCoordinator(
                    CoordinatorType.GROUP,
                    groupId(),
                    ApiKeys.STREAMS_GROUP_HEARTBEAT,
                    leave,
                    (short) 1);
        });
    }
}
