package io.moldau.broker.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.streams.StreamsHeartbeat.MemberUpdate;
import io.moldau.broker.group.streams.StreamsHeartbeat.TaskReport;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.StreamsGroupImage;
import io.moldau.metadata.streams.TaskId;
import io.moldau.metadata.streams.Topology;
import io.moldau.metadata.streams.Topology.InternalTopic;
import io.moldau.metadata.streams.Topology.Subtopology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A [StreamsGroup] with members that follow the protocol. Every change is saved at once.
final class StreamsGroupFixture {
    static final long END_OFFSET = 50_000;
    static final int REBALANCE_TIMEOUT_MS = 20_000;

    /// The partition count of each existing topic.
    final Map<String, Integer> topics = new HashMap<>();

    final Map<String, Uuid> topicIds = new HashMap<>();

    final Map<String, String> configs =
            new HashMap<>(
                    Map.of(
                            "streams.assignment.interval.ms",
                            "0",
                            "streams.initial.rebalance.delay.ms",
                            "0"));
    final List<Client> clients = new ArrayList<>();
    Topology topology;
    StreamsGroup group;
    long nowMs = 1_000;
    long offsetBudget = 1_000_000;
    private StreamsGroupImage saved = StreamsGroupImage.empty("app");

    /// Creates an application with a stateful subtopology `0` and, unless its count is 0, a
    /// stateless subtopology `1`.
    StreamsGroupFixture(int statefulTasks, int statelessTasks) {
        topics.putAll(
                Map.of("in", statefulTasks, "changelog", statefulTasks, "other", statelessTasks));
        var subtopologies = new ArrayList<>(List.of(subtopology("0", "in", "changelog")));
        if (statelessTasks > 0) {
            subtopologies.add(subtopology("1", "other"));
        }
        topology = new Topology(0, subtopologies);
        group = StreamsGroup.created("app", settings(), nowMs);
    }

    static Subtopology subtopology(String id, String source, String... changelogs) {
        return new Subtopology(
                id,
                List.of(source),
                List.of(),
                List.of(),
                Stream.of(changelogs).map(name -> internal(name, 0)).toList(),
                List.of());
    }

    static InternalTopic internal(String name, int partitions) {
        return new InternalTopic(name, partitions, (short) 0, Map.of());
    }

    static TaskId task(int partition) {
        return new TaskId("0", partition);
    }

    private StreamsGroupSettings settings() {
        return StreamsGroupSettings.defaults().withOverrides(configs);
    }

    private int partitionCount(String topic) {
        return topics.getOrDefault(topic, 0);
    }

    /// Creates a member that has not joined yet, in a process named after the first letter of its
    /// id.
    Client client(String id) {
        return new Client(id);
    }

    Client join(String id) {
        var client = client(id);
        client.join();
        return client;
    }

    /// Sends heartbeats until no assignment changes. Replicas make no progress.
    void settle() {
        for (int round = 0; round < 5; round++) {
            clients.forEach(Client::heartbeat);
        }
    }

    /// Lets all replicas catch up until the group is stable.
    void converge() {
        for (int round = 0; round < 200 && !state().equals("Stable"); round++) {
            settle();
            clients.forEach(client ->
                    client.tasks.replicas().forEach(task -> client.offsets.put(task, END_OFFSET)));
        }
        settle();
        assertThat(state()).isEqualTo("Stable");
    }

    String state() {
        return group.describe().state();
    }

    void advance(long ms) {
        nowMs += ms;
        if (group.wakeAtMs() <= nowMs) {
            group.onTimer(nowMs);
            save();
        }
    }

    /// Replaces the group with the one that a new coordinator restores.
    void failOver() {
        group = StreamsGroup.restored(saved, this::partitionCount, settings(), nowMs);
    }

    private void save() {
        if (group.unsaved().mayBeginSave()) {
            saved = saved.with(group.beginSave());
            group.unsaved().onSaveCompleted(true);
        }
    }

    Errors commit(String memberId, int epoch, TaskId task) {
        var topic =
                new TopicCommits(
                        Uuid.ONE_UUID,
                        "in",
                        List.of(new PartitionCommit(task.partition(), 1, -1, "")));
        return group.validateCommit(
                new CommitOffsets("app", nowMs, -1, List.of(topic), 0),
                memberId,
                Optional.empty(),
                epoch,
                nowMs);
    }

    /// A stream thread that runs exactly the tasks of its last response.
    final class Client {
        final String id;
        final Map<TaskId, Long> offsets = new HashMap<>();
        String processId;
        @Nullable String instanceId;
        MemberMetadata.@Nullable Endpoint endpoint;
        Map<String, String> tags = Map.of();
        boolean reportsOffsets = true;
        boolean requestsShutdown;
        int epoch;
        int endpointEpoch = -1;
        MemberTasks tasks = MemberTasks.NONE;

        private Client(String id) {
            this.id = id;
            this.processId = id.substring(0, 1);
        }

        StreamsHeartbeatResult join() {
            tasks = MemberTasks.NONE;
            var result = send(StreamsHeartbeat.JOINING, report());
            if (result.error() == Errors.NONE && !clients.contains(this)) {
                clients.add(this);
            }
            return result;
        }

        StreamsHeartbeatResult heartbeat() {
            return send(epoch, report());
        }

        void leave(int leaveEpoch) {
            clients.remove(this);
            assertThat(send(leaveEpoch, TaskReport.UNCHANGED).error()).isEqualTo(Errors.NONE);
        }

        TaskReport report() {
            var endOffsets =
                    tasks.replicas().stream()
                            .collect(Collectors.toMap(task -> task, _ -> END_OFFSET));
            return reportsOffsets
                    ? new TaskReport(tasks, Map.copyOf(offsets), endOffsets)
                    : new TaskReport(tasks, null, null);
        }

        StreamsHeartbeatResult send(int memberEpoch, TaskReport report) {
            var result = sendAndLoseResponse(memberEpoch, report);
            if (result.details() != null) {
                epoch = result.memberEpoch();
                endpointEpoch = result.details().endpointEpoch();
                tasks = Objects.requireNonNullElse(result.assignment(), tasks);
            }
            return result;
        }

        StreamsHeartbeatResult sendAndLoseResponse(int memberEpoch, TaskReport report) {
            var update =
                    new MemberUpdate(
                            instanceId,
                            null,
                            "client",
                            "/127.0.0.1",
                            REBALANCE_TIMEOUT_MS,
                            processId,
                            endpoint,
                            tags);
            var heartbeat =
                    new StreamsHeartbeat(
                            id,
                            memberEpoch,
                            memberEpoch == 0 ? topology : null,
                            update,
                            report,
                            endpointEpoch,
                            requestsShutdown,
                            true);
            var inputs =
                    new StreamsHeartbeatProcessor.Inputs(
                            StreamsGroupFixture.this::partitionCount,
                            name -> topicIds.getOrDefault(name, Uuid.ONE_UUID),
                            settings(),
                            offsetBudget - group.reportedOffsetCount());
            var result = group.heartbeat(heartbeat, inputs, nowMs);
            save();
            return result;
        }
    }
}
