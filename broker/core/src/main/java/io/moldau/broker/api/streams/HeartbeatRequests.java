package io.moldau.broker.api.streams;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.group.streams.StreamsHeartbeat;
import io.moldau.broker.group.streams.TopologyValidator;
import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import io.moldau.metadata.streams.Topology;
import io.moldau.metadata.streams.Topology.InternalTopic;
import io.moldau.metadata.streams.Topology.Subtopology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.jspecify.annotations.Nullable;

/// Validates StreamsGroupHeartbeat requests regardless of their group's state, and converts them.
final class HeartbeatRequests {
    private HeartbeatRequests() {}

    /// @throws InvalidRequestException if a field is invalid
    /// @throws StreamsInvalidTopologyException if the topology is invalid
    static StreamsHeartbeat convert(
            RequestContext context, StreamsGroupHeartbeatRequestData request) {
        validate(request);
        var endpoint = request.userEndpoint();
        return new StreamsHeartbeat(
                request.memberId(),
                request.memberEpoch(),
                request.topology() == null ? null : topology(request.topology()),
                new StreamsHeartbeat.MemberUpdate(
                        request.instanceId(),
                        request.rackId(),
                        context.clientId(),
                        context.clientHost(),
                        request.rebalanceTimeoutMs(),
                        request.processId(),
                        endpoint == null
                                ? null
                                : new MemberMetadata.Endpoint(endpoint.host(), endpoint.port()),
                        request.clientTags() == null ? null : properties(request.clientTags())),
                new StreamsHeartbeat.TaskReport(
                        request.activeTasks() == null
                                ? null
                                : new MemberTasks(
                                        tasks(request.activeTasks()),
                                        tasks(request.standbyTasks()),
                                        tasks(request.warmupTasks())),
                        offsets(request.taskOffsets()),
                        offsets(request.taskEndOffsets())),
                request.endpointInformationEpoch(),
                request.shutdownApplication(),
                context.apiVersion() >= 1);
    }

    /// Estimates the work of [#convert]. Any topology counts as large.
    static int elementCount(StreamsGroupHeartbeatRequestData request) {
        if (request.topology() != null) {
            return Integer.MAX_VALUE;
        }
        return Stream.of(request.activeTasks(), request.standbyTasks(), request.warmupTasks())
                        .filter(Objects::nonNull)
                        .flatMap(List::stream)
                        .mapToInt(ids -> 1 + ids.partitions().size())
                        .sum()
                + Stream.<List<?>>of(
                                request.taskOffsets(),
                                request.taskEndOffsets(),
                                request.clientTags())
                        .filter(Objects::nonNull)
                        .mapToInt(List::size)
                        .sum();
    }

    private static void validate(StreamsGroupHeartbeatRequestData request) {
        int epoch = request.memberEpoch();
        require(!request.groupId().isBlank(), "The group id is empty.");
        require(!request.memberId().isBlank(), "The member id is empty.");
        require(
                !isBlank(request.instanceId()) && !isBlank(request.rackId()),
                "The instance id and rack id must not be empty.");
        require(
                epoch >= StreamsHeartbeat.LEAVING_TEMPORARILY,
                "The member epoch must not be less than -2.");
        require(
                epoch != StreamsHeartbeat.LEAVING_TEMPORARILY || request.instanceId() != null,
                "Only a static member can leave temporarily; the instance id is missing.");
        boolean hasTasks = request.activeTasks() != null;
        require(
                hasTasks == (request.standbyTasks() != null)
                        && hasTasks == (request.warmupTasks() != null),
                "The active, standby and warm-up tasks must be sent together.");
        if (epoch == StreamsHeartbeat.JOINING) {
            require(
                    request.rebalanceTimeoutMs() >= 0,
                    "A joining member must set rebalanceTimeoutMs.");
            require(
                    hasTasks
                            && request.activeTasks().isEmpty()
                            && request.standbyTasks().isEmpty()
                            && request.warmupTasks().isEmpty(),
                    "A joining member must set its tasks to empty lists.");
            require(request.topology() != null, "A joining member must send its topology.");
        } else {
            require(request.topology() == null, "Only a joining member may send a topology.");
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new InvalidRequestException(message);
        }
    }

    private static boolean isBlank(@Nullable String text) {
        return text != null && text.isBlank();
    }

    private static Topology topology(StreamsGroupHeartbeatRequestData.Topology requested) {
        var topology =
                new Topology(
                        requested.epoch(),
                        requested.subtopologies().stream()
                                .map(HeartbeatRequests::subtopology)
                                .toList());
        var problem = TopologyValidator.problem(topology);
        if (problem.isPresent()) {
            throw new StreamsInvalidTopologyException(problem.get());
        }
        return topology;
    }

    private static Subtopology subtopology(StreamsGroupHeartbeatRequestData.Subtopology requested) {
        require(
                requested.sourceTopicRegex().isEmpty(),
                "The streams protocol does not support source topics by regular expression. List"
                        + " the topics, or set group.protocol=classic.");
        return new Subtopology(
                requested.subtopologyId(),
                requested.sourceTopics(),
                requested.repartitionSourceTopics().stream().map(HeartbeatRequests::topic).toList(),
                requested.repartitionSinkTopics(),
                requested.stateChangelogTopics().stream().map(HeartbeatRequests::topic).toList(),
                requested.copartitionGroups().stream()
                        .map(group -> topicNames(group, requested))
                        .toList());
    }

    private static List<String> topicNames(
            CopartitionGroup group, StreamsGroupHeartbeatRequestData.Subtopology subtopology) {
        var names = new ArrayList<String>();
        group.sourceTopics()
                .forEach(index -> names.add(element(subtopology.sourceTopics(), index)));
        group.repartitionSourceTopics()
                .forEach(index ->
                        names.add(element(subtopology.repartitionSourceTopics(), index).name()));
        return names;
    }

    private static <T> T element(List<T> topics, short index) {
        if (index < 0 || index >= topics.size()) {
            throw new StreamsInvalidTopologyException(
                    "A copartition group refers to topic %s of a list of %s."
                            .formatted(index, topics.size()));
        }
        return topics.get(index);
    }

    private static InternalTopic topic(TopicInfo topic) {
        return new InternalTopic(
                topic.name(),
                topic.partitions(),
                topic.replicationFactor(),
                properties(topic.topicConfigs()));
    }

    private static Map<String, String> properties(List<KeyValue> entries) {
        var properties = new HashMap<String, String>();
        entries.forEach(entry -> properties.put(entry.key(), entry.value()));
        return properties;
    }

    private static Set<TaskId> tasks(List<TaskIds> subtopologies) {
        var tasks = new HashSet<TaskId>();
        for (var ids : subtopologies) {
            ids.partitions()
                    .forEach(partition -> tasks.add(new TaskId(ids.subtopologyId(), partition)));
        }
        return tasks;
    }

    private static @Nullable Map<TaskId, Long> offsets(@Nullable List<TaskOffset> reported) {
        if (reported == null) {
            return null;
        }
        var offsets = new HashMap<TaskId, Long>();
        reported.forEach(each ->
                offsets.put(new TaskId(each.subtopologyId(), each.partition()), each.offset()));
        return offsets;
    }
}
