package io.moldau.chaos.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.tools.KafkaTools;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `kafka-streams-groups` against Apache Kafka and Moldau, which have the same group, and
/// compares the output. The system property `moldau.tools.release` (4.3.1) selects the tool.
@Tag(Tier.FULL)
class StreamsGroupsToolIT {

    private static final String CHANGELOG = "app-counts-changelog";
    private static final List<String> WITH_MEMBER =
            List.of(
                    "--list --state",
                    "--describe --group app --verbose",
                    "--describe --group app --members --verbose",
                    "--describe --group app --state --verbose",
                    "--delete --group app");
    private static final List<String> WHEN_EMPTY =
            List.of(
                    "--reset-offsets --group app --all-input-topics --to-earliest --dry-run",
                    "--delete-offsets --group app --input-topic orders",
                    "--delete --group app --delete-all-internal-topics",
                    "--list");

    private final KafkaTools tools =
            new KafkaTools(System.getProperty("moldau.tools.release", "4.3.1"));

    @Test
    void printsWhatItPrintsAgainstKafka() {
        try (var kafka = SharedKafka.acquire();
                var moldau =
                        AcceptanceSupport.startBroker(
                                "streams-tool", SharedKafka.SETTINGS.toArray(String[]::new))) {
            var expected = transcript(kafka.awaitServing());

            var actual = transcript(moldau.port());

            System.out.println(actual);
            assertThat(actual).contains("Stable", "orders").isEqualTo(expected);
        }
    }

    private String transcript(int port) {
        TestClients.of("127.0.0.1:" + port).createTopic("orders", 2);
        var text = new StringBuilder();
        try (var connection = new RawClientConnection(port, "thread")) {
            joinAndCommit(connection);
            WITH_MEMBER.forEach(arguments -> text.append(run(arguments, port)));

            assertThat(heartbeat(connection, request(-1)).errorCode()).isZero();
            WHEN_EMPTY.forEach(arguments -> text.append(run(arguments, port)));
        }
        return text.toString();
    }

    /// The only member joins until it owns both tasks.
    private static void joinAndCommit(RawClientConnection connection) {
        var subtopology =
                new StreamsGroupHeartbeatRequestData.Subtopology()
                        .setSubtopologyId("0")
                        .setSourceTopics(List.of("orders"))
                        .setStateChangelogTopics(List.of(new TopicInfo().setName(CHANGELOG)));
        var join =
                request(0)
                        .setProcessId("process")
                        .setRebalanceTimeoutMs(60_000)
                        .setActiveTasks(List.<TaskIds>of())
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of());
        join.setTopology(
                new StreamsGroupHeartbeatRequestData.Topology()
                        .setSubtopologies(List.of(subtopology)));
        var joined =
                await().atMost(Duration.ofMinutes(1))
                        .until(
                                () -> {
                                    connection.sendAndReceive(
                                            ApiKeys.FIND_COORDINATOR,
                                            new FindCoordinatorRequestData().setKey("app"),
                                            (short) 3);
                                    return heartbeat(connection, join);
                                },
                                response ->
                                        response.activeTasks() != null
                                                && !response.activeTasks().isEmpty());
        var commit =
                new OffsetCommitRequestData()
                        .setGroupId("app")
                        .setMemberId("member")
                        .setGenerationIdOrMemberEpoch(joined.memberEpoch());
        commit.topics()
                .add(
                        new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                .setName("orders")
                                .setPartitions(
                                        List.of(
                                                new OffsetCommitRequestData
                                                        .OffsetCommitRequestPartition())));
        connection.sendAndReceive(ApiKeys.OFFSET_COMMIT, commit, (short) 9);
    }

    private static StreamsGroupHeartbeatRequestData request(int epoch) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId("app")
                .setMemberId("member")
                .setMemberEpoch(epoch);
    }

    private static StreamsGroupHeartbeatResponseData heartbeat(
            RawClientConnection connection, StreamsGroupHeartbeatRequestData request) {
        return (StreamsGroupHeartbeatResponseData)
                connection.sendAndReceive(ApiKeys.STREAMS_GROUP_HEARTBEAT, request, (short) 1);
    }

    private String run(String arguments, int port) {
        var line =
                List.of(
                        "--bootstrap-server 127.0.0.1:%s %s"
                                .formatted(port, arguments)
                                .split(" ", -1));
        var result = tools.run("kafka-streams-groups", line, "");
        return "$ %s%n%s(status %s)%n"
                .formatted(
                        arguments,
                        result.output()
                                .replace(Integer.toString(port), "PORT")
                                .replaceAll(" +", " "),
                        result.exitStatus());
    }
}
