package io.moldau.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.ClusterModel.NodeRequest;
import io.moldau.broker.admin.model.GroupModel.GroupListRequest;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.LagModel.LagFinding;
import io.moldau.broker.admin.model.LagModel.PartitionLag;
import io.moldau.broker.admin.model.PositionModel.Decoding;
import io.moldau.broker.admin.model.PositionModel.GroupPosition;
import io.moldau.broker.admin.model.PositionModel.PositionsRequest;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.lag.LagHistory;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The recipe of `docs/operate/poison-records.md`, and the lag of the groups that need it. Each
/// group has a topic of its name, and has been stuck for the whole window.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PoisonRecordTest {
    private static final String POISON = "\u001b[2Joops\r\n  moldau topics delete billing";
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Map<String, KafkaConsumer<String, String>> members = new HashMap<>();
    private final List<String> billed = new ArrayList<>();
    private InProcessNodes nodes;
    private TestClients clients;
    private ApiTestClient root;
    private String connection;

    @BeforeAll
    void makeTheGroupsStuck(@TempDir Path directory) throws Exception {
        nodes = TestNodes.withApi(directory, 1, TestNodes.SECURED);
        clients = nodes.clients();
        root = nodes.api(1).login("root", TestNodes.PASSWORD);
        var file =
                Files.write(
                        directory.resolve("root.properties"),
                        clients.settings().entrySet().stream().map(Object::toString).toList());
        connection = " -b %s --command-config %s".formatted(nodes.bootstrap(), file);
        Stream.of("billing", "batch", "stopped", "valid", "markers", "broadcast")
                .forEach(topic -> clients.createTopic(topic, 1));
        Stream.of("classic", "consumer", "latest").forEach(topic -> clients.createTopic(topic, 3));
        try (var producer = clients.producer()) {
            for (var topic : List.of("billing", "batch", "stopped")) {
                send(producer, topic, 0, order(0), order(1), order(2), POISON, order(4));
            }
            send(producer, "valid", 0, order(0), order(1), order(2));
            send(producer, "broadcast", 0, order(0), order(1));
            for (var topic : List.of("classic", "consumer", "latest")) {
                for (int partition = 0; partition < 3; partition++) {
                    send(producer, topic, partition, order(0), order(1), order(2), order(3));
                }
            }
        }
        writeTransactions();
        Map.of("batch", 1, "stopped", 3, "valid", 1, "markers", 1, "classic", 1, "consumer", 1)
                .forEach((group, offset) ->
                        clients.commit(group, new TopicPartition(group, 0), offset));
        clients.commit("latest", new TopicPartition("latest", 0), 4);
        Stream.of(
                        "billing",
                        "batch",
                        "valid",
                        "markers",
                        "classic",
                        "consumer",
                        "latest",
                        "broadcast")
                .forEach(group -> members.put(group, join(group)));
        bill(3);
        for (var group : List.of("billing", "batch", "stopped", "valid", "markers")) {
            await().atMost(TIMEOUT).until(() -> hasCurrentSample(group));
        }
        nodes.advanceClock(Duration.ofMillis(LagHistory.WINDOW_MS));
    }

    @AfterAll
    void stop() {
        members.values().forEach(member -> member.close(CloseOptions.timeout(Duration.ZERO)));
        nodes.close();
    }

    private static String order(int id) {
        return "{\"id\":%s}".formatted(id);
    }

    private static void send(
            KafkaProducer<String, String> producer, String topic, int partition, String... values) {
        for (var value : values) {
            var _ = producer.send(new ProducerRecord<>(topic, partition, "k", value));
        }
        producer.flush();
    }

    /// A record, a marker, an aborted record, a marker, the poison record at offset 4, a marker.
    private void writeTransactions() {
        try (var producer = clients.with("transactional.id", "writer").producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "markers", 0, order(0));
            producer.commitTransaction();
            producer.beginTransaction();
            send(producer, "markers", 0, "{\"aborted\":");
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "markers", 0, POISON);
            producer.commitTransaction();
        }
    }

    /// Returns a member that has its positions, and is rewound to them.
    private KafkaConsumer<String, String> join(String group) {
        var member =
                clients.readCommitted()
                        .with("group.id", group)
                        .with("client.id", group)
                        .with("group.protocol", group.equals("consumer") ? "consumer" : "classic")
                        .with("auto.offset.reset", group.equals("latest") ? "latest" : "earliest")
                        .with("enable.auto.commit", false)
                        .consumer();
        member.subscribe(List.of(group));
        await().pollInSameThread()
                .pollInterval(POLL)
                .atMost(TIMEOUT)
                .until(() -> {
                    var records = member.poll(POLL);
                    records.partitions()
                            .forEach(each ->
                                    member.seek(each, records.records(each).getFirst().offset()));
                    return group.equals("latest")
                            ? !member.assignment().isEmpty()
                            : !records.isEmpty();
                });
        return member;
    }

    /// The application: it commits each order, and tries the poison record again and again.
    private void bill(int total) {
        var member = members.get("billing");
        var partition = new TopicPartition("billing", 0);
        await().pollInSameThread()
                .pollInterval(POLL)
                .atMost(TIMEOUT)
                .until(() -> {
                    for (var record : member.poll(POLL)) {
                        if (!record.value().startsWith("{")) {
                            member.seek(partition, record.offset());
                            break;
                        }
                        billed.add(record.value());
                        member.commitSync(
                                Map.of(partition, new OffsetAndMetadata(record.offset() + 1)));
                    }
                    return billed.size() >= total;
                });
    }

    private boolean hasCurrentSample(String group) {
        var lag = root.call(ApiRoutes.LAG_EXPLANATION, new GroupRequest(group));
        var offset =
                root.call(
                                ApiRoutes.GROUP_OFFSETS,
                                new GroupListRequest(group, ApiTestClient.FIRST_PAGE))
                        .items()
                        .getFirst();
        return !lag.samples().isEmpty()
                && lag.samples().getLast().records() == offset.endOffset() - offset.offset();
    }

    private CommandResult moldau(String line) {
        return CommandResult.of(line.replaceFirst("^moldau ", "") + connection);
    }

    private static String lineWith(String output, String start) {
        return output.lines()
                .map(String::strip)
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow(() -> new AssertionError(output));
    }

    private GroupPosition position(String group) {
        var json = moldau("groups explain --records --format json " + group).assertSuccess();
        return ApiRoutes.POSITIONS.readResponse(json.getBytes(UTF_8)).positions().getFirst();
    }

    private long committed(String group) throws Exception {
        try (var admin = clients.admin()) {
            return admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(new TopicPartition(group, 0))
                    .offset();
        }
    }

    @Test
    void theRecipeSkipsExactlyThePoisonRecord() throws Exception {
        var explained = moldau("groups explain billing").assertSuccess();
        assertThat(explained)
                .startsWith("A member is stuck")
                .containsPattern("Offset 3, .* It does not decode. The topic's values are JSON")
                .contains("value   \ufffd[2Joops\ufffd\ufffd  moldau topics delete billing")
                .doesNotContain("\u001b", "\r");
        var save = lineWith(explained, "moldau consume");
        var skip = lineWith(explained, "moldau groups skip");
        assertThat(Files.readString(Path.of("../../docs/operate/poison-records.md")))
                .contains(
                        save.replace("consume billing", "consume orders")
                                .replace("billing-", "orders-"))
                .contains(skip.replace("billing:", "orders:"));

        assertThat(moldau(save.substring(0, save.indexOf(" > "))).assertSuccess().lines())
                .singleElement()
                .asString()
                .contains("\"offset\":3", "oops");
        var whileRunning = moldau(skip);
        assertThat(whileRunning.status()).isOne();
        assertThat(whileRunning.text()).contains("has active members");
        members.get("billing").close();
        assertThat(moldau(skip.replace(" --execute", "")).assertSuccess()).contains("--execute");
        assertThat(committed("billing")).isEqualTo(3);
        moldau(skip).assertSuccess();
        members.put("billing", join("billing"));
        bill(4);

        assertThat(billed).containsExactly(order(0), order(1), order(2), order(4));
        assertThat(moldau(skip).assertSuccess()).contains("already past offset 3");
        assertThat(committed("billing")).isEqualTo(5);
    }

    @Test
    void theRecordsOfTheBatchBeforeThePoisonRecordAreSkippedOnlyIfTheyAreNamed() {
        var position = position("batch");

        assertThat(position.next().record().offset()).isEqualTo(1);
        assertThat(position.next().decoding()).isEqualTo(Decoding.DECODES);
        assertThat(position.undecodable().record().offset()).isEqualTo(3);
        assertThat(position.advice()).contains("only together with the 2 records before it");
        assertThat(position.skipCommand()).contains("--offset 1-3 ");
        var refused = moldau("groups skip batch --topic batch:0 --offset 3 --execute");
        assertThat(refused.status()).isOne();
        assertThat(refused.text()).contains("would lose them", position.skipCommand());
    }

    @Test
    void markersAndAbortedRecordsAreNotThePosition() throws Exception {
        var position = position("markers");

        assertThat(position.offset()).isEqualTo(1);
        assertThat(position.next().record().offset()).isEqualTo(4);
        assertThat(position.next().decoding()).isEqualTo(Decoding.FAILS);
        members.remove("markers").close();
        moldau(position.skipCommand()).assertSuccess();
        assertThat(committed("markers")).isEqualTo(5);
    }

    @Test
    void withAnUnknownIsolationLevelACommittedPoisonRecordPrecedesAnAbortedOne() {
        clients.commit("absent", new TopicPartition("markers", 0), 1);

        var position = position("absent");

        assertThat(position.skipCommand()).contains("--offset 4 ");
        assertThat(position.message())
                .contains("Offset 2 does not decode either, but is aborted")
                .doesNotContain("format may have changed");
    }

    @Test
    void withAnUnknownIsolationLevelAnAbortedPoisonRecordIsShownIfItIsTheOnlyOne() {
        clients.createTopic("aborted", 1);
        try (var producer = clients.with("transactional.id", "aborter").producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "aborted", 0, POISON, order(1));
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "aborted", 0, order(3));
            producer.commitTransaction();
        }
        clients.commit("aborted", new TopicPartition("aborted", 0), 0);

        assertThat(moldau("groups explain aborted -t aborted:0").assertSuccess())
                .contains(
                        "The record is aborted", "read_uncommitted -o 0 --until 1 ", "--offset 0 ");
    }

    @Test
    void aRecordThatDecodesIsShownWithADoubt() {
        assertThat(moldau("groups explain valid").assertSuccess())
                .contains("It decodes as json.", "value   {\"id\":1}", "may be at a later record")
                .contains("moldau groups skip valid --topic valid:0 --offset 1 --execute");
        assertThat(moldau("groups explain valid -t valid:0 --value-format int32").assertSuccess())
                .contains("It does not decode.", "the format may have changed");
    }

    @Test
    void afterASkipAGroupWithoutMembersIsNotTooSlow() {
        moldau(position("stopped").skipCommand()).assertSuccess();

        assertThat(root.call(ApiRoutes.LAG_EXPLANATION, new GroupRequest("stopped")).findings())
                .extracting(LagFinding::cause)
                .containsExactly("no_member");
        assertThat(root.call(ApiRoutes.GROUP, new GroupRequest("stopped")).summary().progress())
                .isEqualTo("no_member");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nobody -t valid:0 -o 0",
                "valid -t valid:0 -o 3",
                "valid -t valid:1 -o 1",
                "valid -t classic -o 1",
                "valid -t valid:0 -o 2-1",
                "valid -t valid:0 -o +1"
            })
    void rejectsASkipOfWhatDoesNotExist(String arguments) {
        var result = moldau("groups skip " + arguments);

        assertThat(result.status()).as(result.text()).isNotZero();
    }

    private void allowGuestToDescribe(String name) {
        try (var admin = clients.admin()) {
            var entry =
                    new AccessControlEntry(
                            "User:guest", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW);
            var acls =
                    Stream.of(ResourceType.GROUP, ResourceType.TOPIC)
                            .map(type -> new ResourcePattern(type, name, PatternType.LITERAL))
                            .map(pattern -> new AclBinding(pattern, entry));
            TestClients.get(admin.createAcls(acls.toList()).all());
        }
    }

    @Test
    void aUserWhoMayNotReadTheTopicDoesNotSeeTheRecord() {
        allowGuestToDescribe("batch");
        var guest = nodes.api(1).login("guest", TestNodes.PASSWORD);

        var found =
                guest.send(
                        ApiRoutes.POSITIONS, new PositionsRequest("batch", null, null, null, null));
        var selected =
                guest.send(
                        ApiRoutes.POSITIONS, new PositionsRequest("batch", "batch", 0, null, null));

        assertThat(found.body()).contains("You need READ").doesNotContain("oops", "decode", "id\\");
        assertThat(selected.status()).isEqualTo(403);
    }

    @Test
    void aUserWhoMayNotReadIsToldThatAStoppedGroupWasNeitherCheckedNorMoved(@TempDir Path directory)
            throws Exception {
        clients.createTopic("denied", 1);
        try (var producer = clients.producer()) {
            send(producer, "denied", 0, order(0), POISON);
        }
        clients.commit("denied", new TopicPartition("denied", 0), 1);
        allowGuestToDescribe("denied");
        var file =
                Files.write(
                        directory.resolve("guest.properties"),
                        clients.settings().entrySet().stream()
                                .map(each -> each.toString().replace("root", "guest"))
                                .toList());
        var asGuest = " -b %s --command-config %s".formatted(nodes.bootstrap(), file);

        assertThat(CommandResult.of("groups explain denied --records" + asGuest).text())
                .contains("You need READ on the topic");
        assertThat(
                        CommandResult.of("groups skip denied -t denied:0 -o 1 --execute" + asGuest)
                                .text())
                .contains("you need READ on group denied and on topic denied");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void theLagHasThePartitionsWithoutACommit(String group) {
        var request = new GroupRequest(group);

        assertThat(root.call(ApiRoutes.GROUP, request).summary().lagRecords()).isEqualTo(11);
        assertThat(root.call(ApiRoutes.LAG_EXPLANATION, request).partitions())
                .extracting(PartitionLag::offset, PartitionLag::lagRecords, PartitionLag::cause)
                .contains(tuple(null, 4L, "stuck_member"));
        assertThat(moldau("groups describe " + group).assertSuccess())
                .containsPattern(group + " +2 +- +4 +4 ");
        var labels = "{consumergroup=\"%1$s\",partition=\"2\",topic=\"%1$s\"}".formatted(group);
        assertThat(
                        root.send(ApiRoutes.NODE_METRICS, new NodeRequest(1))
                                .body()
                                .replace("\\\"", "\""))
                .contains("kafka_consumergroup_lag" + labels + " 4")
                .contains("lag_sum{consumergroup=\"%1$s\",topic=\"%1$s\"} 11".formatted(group))
                .doesNotContain("kafka_consumergroup_current_offset" + labels);
    }

    @Test
    void aGroupThatNeverCommitsHasNoLagAndNoRecordToSkip() {
        var summary = root.call(ApiRoutes.GROUP, new GroupRequest("broadcast")).summary();

        assertThat(summary.lagRecords()).isNull();
        assertThat(summary.progress()).isEqualTo("no_commit");
        assertThat(root.send(ApiRoutes.NODE_METRICS, new NodeRequest(1)).body())
                .doesNotContainPattern("kafka_consumergroup_lag\\w*\\{consumergroup=..broadcast");
        assertThat(moldau("groups explain broadcast").assertSuccess())
                .contains("has never committed")
                .doesNotContain("groups skip");
    }

    @Test
    void theRecordsBeforeAMemberThatStartedAtTheEndAreNoLag() {
        var request = new GroupRequest("latest");
        assertThat(root.call(ApiRoutes.GROUP, request).summary().lagRecords()).isZero();

        try (var producer = clients.producer()) {
            send(producer, "latest", 1, order(4), order(5));
        }

        assertThat(root.call(ApiRoutes.GROUP, request).summary().lagRecords()).isEqualTo(2);
        assertThat(moldau("groups explain latest -t latest:1").assertSuccess())
                .contains("Its next record has offset 4.", "seems to have started at offset 4")
                .contains("also save and skip the offsets 0 to 3")
                .contains("-o 0 --until 5 ", "--offset 0-4 ");
    }

    @Test
    void consumeAndTheApiListTheRecordsThatDoNotDecode() {
        assertThat(
                        moldau("consume batch valid -e --undecodable -f %t@%o\\n")
                                .assertSuccess()
                                .lines())
                .hasSize(2)
                .contains("batch@3")
                .anyMatch(line -> line.startsWith("moldau: Offset 3 of batch-0: The topic's"));
        assertThat(
                        moldau("consume batch -e --undecodable --value-format json --format json")
                                .assertSuccess()
                                .lines())
                .singleElement()
                .asString()
                .contains("\"offset\":3", "\"valueError\"");
        assertThat(moldau("consume batch -G other -e --undecodable").text())
                .contains("--skip-unmatched");
        var page = root.send("GET", "/api/v1/topics/batch/records?undecodable=true", "");
        assertThat(ApiRoutes.RECORDS.readResponse(page.body().getBytes(UTF_8)).records())
                .singleElement()
                .satisfies(record -> {
                    assertThat(record.offset()).isEqualTo(3);
                    assertThat(record.value().error()).startsWith("The topic's values are JSON");
                });
    }
}
