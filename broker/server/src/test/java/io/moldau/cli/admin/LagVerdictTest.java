package io.moldau.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.LagModel.LagExplanation;
import io.moldau.broker.admin.model.LagModel.LagFinding;
import io.moldau.broker.admin.model.LagModel.PartitionLag;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.lag.LagHistory;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Seven groups lag on three nodes, each for another cause. Each group has a topic of its name.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LagVerdictTest {
    private static final List<String> GROUPS =
            List.of(
                    "no_member",
                    "stuck_member",
                    "slow_member",
                    "hot_partition",
                    "quota",
                    "rebalances",
                    "open_transaction",
                    "none");
    private static final int PARTITIONS = 3;
    private static final Duration POLL = Duration.ofMillis(20);

    private final Map<String, KafkaConsumer<String, String>> members = new HashMap<>();
    private InProcessNodes nodes;
    private TestClients clients;
    private KafkaProducer<String, String> transactional;

    @BeforeAll
    void makeTheGroupsLag(@TempDir Path directory) throws Exception {
        nodes = TestNodes.withApi(directory, 3, Map.of("group.initial.rebalance.delay.ms", "0"));
        clients = nodes.clients();
        for (var group : GROUPS) {
            clients.createTopic(new NewTopic(group, PARTITIONS, (short) 3));
            partitionsOf(group).forEach(partition -> clients.commit(group, partition, 0));
        }
        CommandResult.of(
                        "kafka-configs --alter --entity-type clients --entity-name quota --add-config consumer_byte_rate=10 --bootstrap-server "
                                + nodes.bootstrap())
                .assertSuccess();
        transactional =
                clients.with("transactional.id", "cashier")
                        .with("transaction.timeout.ms", 900_000)
                        .producer();
        transactional.initTransactions();
        transactional.beginTransaction();
        partitionsOf("open_transaction").forEach(partition -> send(transactional, partition, 1));
        transactional.flush();
        produce();
        for (var group :
                List.of(
                        "stuck_member",
                        "slow_member",
                        "hot_partition",
                        "open_transaction",
                        "none")) {
            members.put(group, join(group));
        }
        // The nodes' first sample of each group must be older than the window.
        await().atMost(Duration.ofMinutes(1))
                .until(() -> GROUPS.stream().allMatch(this::hasSampleOfAllRecords));
        nodes.advanceClock(Duration.ofMillis(LagHistory.WINDOW_MS));
        produce();
        commit("slow_member", 5, 5, 5);
        commit("hot_partition", 5, 40, 40);
        commit("none", 40, 40, 40);
        for (int restart = 0; restart < 3; restart++) {
            join("rebalances").close();
        }
        members.put("rebalances", join("rebalances"));
        members.put("quota", join("quota"));
    }

    @AfterAll
    void stop() {
        members.values().forEach(member -> member.close(CloseOptions.timeout(Duration.ZERO)));
        transactional.close(Duration.ZERO);
        nodes.close();
    }

    private static List<TopicPartition> partitionsOf(String topic) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    private void produce() {
        try (var producer = clients.producer()) {
            GROUPS.forEach(topic ->
                    partitionsOf(topic).forEach(partition -> send(producer, partition, 20)));
            send(producer, new TopicPartition("hot_partition", 0), 200);
        }
    }

    private static void send(
            KafkaProducer<String, String> producer, TopicPartition partition, int count) {
        for (int i = 0; i < count; i++) {
            var _ =
                    producer.send(
                            new ProducerRecord<>(
                                    partition.topic(),
                                    partition.partition(),
                                    null,
                                    "x".repeat(100)));
        }
    }

    private KafkaConsumer<String, String> join(String group) {
        return join(group, GROUPS.indexOf(group) % 2 == 0 ? "consumer" : "classic");
    }

    private KafkaConsumer<String, String> join(String group, String protocol) {
        var member =
                clients.readCommitted()
                        .with("auto.offset.reset", "earliest")
                        .with(
                                Map.of(
                                        "group.id",
                                        group,
                                        "client.id",
                                        group,
                                        "group.protocol",
                                        protocol,
                                        "enable.auto.commit",
                                        false))
                        .consumer();
        member.subscribe(List.of(group));
        await().pollInSameThread()
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    member.poll(POLL);
                    return member.assignment().size() == PARTITIONS;
                });
        return member;
    }

    private void commit(String group, long... offsets) {
        members.get(group)
                .commitSync(
                        partitionsOf(group).stream()
                                .collect(
                                        Collectors.toMap(
                                                each -> each,
                                                each ->
                                                        new OffsetAndMetadata(
                                                                offsets[each.partition()]))));
    }

    private String run(String line) {
        return CommandResult.of(line + " -b " + nodes.bootstrap()).assertSuccess();
    }

    private LagExplanation explain(String group) {
        return ApiRoutes.LAG_EXPLANATION.readResponse(
                run("groups explain --lag --format json " + group).getBytes(UTF_8));
    }

    private boolean hasSampleOfAllRecords(String group) {
        return explain(group).samples().stream()
                .anyMatch(sample -> sample.complete() && sample.records() >= 60);
    }

    static List<String> groups() {
        return GROUPS;
    }

    @ParameterizedTest
    @MethodSource("groups")
    void namesTheCause(String group) {
        await().pollInSameThread()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    members.get("quota").poll(POLL);
                    assertThat(explain(group).findings())
                            .extracting(LagFinding::cause)
                            .containsExactly(group);
                });
    }

    @Test
    void printsTheVerdictWithEachPartitionsMember() {
        assertThat(run("groups explain open_transaction"))
                .startsWith("An open transaction blocks the group")
                .contains("The transaction of cashier has been open for")
                .containsPattern(
                        "open_transaction +2 +41 .* open_transaction +127.0.0.1 +open_transaction");
    }

    @Test
    void showsTheNextRecordOfAStuckMemberFromEachLeader() {
        assertThat(run("groups explain stuck_member"))
                .contains("The topic has no known format")
                .contains(
                        IntStream.range(0, PARTITIONS)
                                .mapToObj("--topic stuck_member:%s --offset 0 --execute"::formatted)
                                .toList());
        assertThat(run("groups explain slow_member")).doesNotContain("groups skip");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aGroupThatNeverCommitsIsNotOnlyStable(String protocol) {
        var group = "silent-" + protocol;
        clients.createTopic(new NewTopic(group, PARTITIONS, (short) 3));

        try (var member = join(group, protocol)) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(run("groups list"))
                                    .containsPattern(group + " .* Stable +no_commit"));
            try (var producer = clients.producer()) {
                partitionsOf(group).forEach(partition -> send(producer, partition, 2));
            }
            await().pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> {
                        member.poll(POLL);
                        assertThat(explain(group).partitions())
                                .extracting(PartitionLag::lagRecords)
                                .containsExactly(2L, 2L, 2L);
                    });
        }
    }

    @Test
    void aStuckGroupIsNotOnlyStable() {
        assertThat(run("groups list"))
                .containsPattern("stuck_member .* Stable +stuck")
                .containsPattern("no_member .* Empty +no_member")
                .containsPattern("slow_member .* Stable +behind")
                .containsPattern("none .* Stable +-");
        assertThat(run("groups describe stuck_member")).contains("A member is stuck.");
    }
}
