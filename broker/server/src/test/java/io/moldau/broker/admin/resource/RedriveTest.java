package io.moldau.broker.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.model.AccessModel.AlterQuotaRequest;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLetterEntry;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLettersRequest;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveRequest;
import io.moldau.broker.admin.model.RecordModel.ReadFrom;
import io.moldau.broker.admin.model.RecordModel.ReadRecordsRequest;
import io.moldau.broker.admin.model.RecordModel.RecordQuery;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.deadletter.DeadLetter;
import io.moldau.broker.deadletter.DeadLetterHeaders;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.OffsetLookups;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Dead letters and their redrive on three nodes. Node 1 leads the topics, and node 2 the
/// dead-letter topics.
@Tag(Tier.FULL)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RedriveTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        nodes =
                TestNodes.withApi(
                        directory,
                        3,
                        Map.of(
                                "offsets.topic.num.partitions", "1",
                                "group.share.min.heartbeat.interval.ms", "100",
                                "group.share.heartbeat.interval.ms", "100"));
        admin = nodes.clients().admin();
        await().atMost(TIMEOUT).until(() -> admin.describeCluster().nodes().get().size() == 3);
    }

    @AfterAll
    static void stop() {
        admin.close(Duration.ZERO);
        nodes.close();
    }

    /// Creates a topic with two partitions, its dead-letter topic, and a group of the same name.
    private static void create(String name, boolean copies, Map<String, String> configs)
            throws Exception {
        var letterConfigs = new HashMap<>(configs);
        letterConfigs.put("errors.deadletterqueue.group.enable", "true");
        admin.createTopics(
                        List.of(
                                new NewTopic(name, Map.of(0, List.of(1), 1, List.of(1)))
                                        .configs(configs),
                                new NewTopic("dlq." + name, Map.of(0, List.of(2)))
                                        .configs(letterConfigs)))
                .all()
                .get();
        nodes.clients()
                .configureGroup(
                        name,
                        Map.of(
                                "share.auto.offset.reset",
                                "earliest",
                                DeadLetter.TOPIC_CONFIG,
                                "dlq." + name,
                                "errors.deadletterqueue.copy.record.enable",
                                Boolean.toString(copies)));
    }

    private static KafkaProducer<String, String> producer() {
        return nodes.clients().with("max.request.size", 30 << 20).producer();
    }

    private static void produce(String topic, int partition, List<String> values) {
        try (var producer = producer()) {
            for (var value : values) {
                var _ = producer.send(new ProducerRecord<>(topic, partition, "key", value));
            }
        }
    }

    private static long end(String topic, int index) throws Exception {
        var partition = new TopicPartition(topic, index);
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static void rejectAll(String name, int count) {
        var settings =
                Map.of(
                        "group.id",
                        name,
                        "share.acknowledgement.mode",
                        "explicit",
                        "fetch.max.wait.ms",
                        10);
        try (var consumer = nodes.clients().with(settings).shareConsumer()) {
            consumer.subscribe(List.of(name));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(50))
                                .forEach(record ->
                                        consumer.acknowledge(record, AcknowledgeType.REJECT));
                        consumer.commitSync();
                        return end("dlq." + name, 0) >= count;
                    });
        }
    }

    private static List<ConsumerRecord<String, String>> read(String topic, int index, long from)
            throws Exception {
        var records = new ArrayList<ConsumerRecord<String, String>>();
        try (var consumer = nodes.clients().with("fetch.max.wait.ms", 10).consumer()) {
            var partition = new TopicPartition(topic, index);
            consumer.assign(List.of(partition));
            consumer.seek(partition, from);
            for (long end = end(topic, index); consumer.position(partition) < end; ) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
        }
        return records;
    }

    private static List<String> values(String topic, int index, long from) throws Exception {
        return read(topic, index, from).stream().map(ConsumerRecord::value).toList();
    }

    private static CommandResult redrive(String groupAndOptions) {
        return CommandResult.of(
                "groups redrive %s --execute -b %s".formatted(groupAndOptions, nodes.bootstrap()));
    }

    private static void redriveThroughApi(int nodeId, String group) {
        var api = nodes.api(nodeId).withToken();
        String cursor = null;
        do {
            cursor = api.call(ApiRoutes.REDRIVE, new RedriveRequest(group, cursor)).cursor();
        } while (cursor != null);
    }

    @Test
    void aRepeatedRedriveDoesNotSendARecordThatHasFailedAgain() throws Exception {
        create("repeated", true, Map.of());
        produce("repeated", 0, List.of("poison"));
        rejectAll("repeated", 1);
        var api = nodes.api(1).withToken();
        var shown =
                api.call(ApiRoutes.DEAD_LETTERS, new DeadLettersRequest("repeated", false, null));
        var request = new RedriveRequest("repeated", null, shown.topicId(), shown.endOffsets());
        assertThat(api.call(ApiRoutes.REDRIVE, request).sent()).isOne();
        rejectAll("repeated", 2);

        assertThat(api.call(ApiRoutes.REDRIVE, request).sent()).isZero();
        assertThat(values("repeated", 0, 0)).containsExactly("poison", "poison");
    }

    private static Map<TopicPartition, OffsetAndMetadata> progress(String group) throws Exception {
        return OffsetLookups.committed(admin, DeadLetter.progressGroup(group));
    }

    private static void deleteBefore(String topic, int partition, long offset) throws Exception {
        admin.deleteRecords(
                        Map.of(
                                new TopicPartition(topic, partition),
                                RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    private static void setMessageLimit(String topic, int bytes) {
        CommandResult.of(
                        "topics alter %s -c max.message.bytes=%s -b %s"
                                .formatted(topic, bytes, nodes.bootstrap()))
                .assertSuccess();
    }

    private static String incompressible(int seed) {
        return new Random(seed)
                .longs(500)
                .mapToObj(Long::toHexString)
                .collect(Collectors.joining());
    }

    @Test
    void aDeadLetterHasAWholeCopyOfALargeRecord() throws Exception {
        create("large", true, Map.of("max.message.bytes", "50000000"));
        produce("large", 0, List.of("x".repeat(20_000_000)));

        rejectAll("large", 1);

        assertThat(read("dlq.large", 0, 0))
                .extracting(ConsumerRecord::serializedValueSize)
                .containsExactly(20_000_000);
        assertThat(
                        nodes.api(3)
                                .call(
                                        ApiRoutes.DEAD_LETTERS,
                                        new DeadLettersRequest("large", false, null))
                                .letters())
                .extracting(DeadLetterEntry::hasCopy)
                .containsExactly(true);
        redriveThroughApi(3, "large");
        redrive("large --all").assertSuccess();
        assertThat(read("large", 0, 1))
                .extracting(ConsumerRecord::serializedValueSize)
                .containsExactly(20_000_000, 20_000_000);
    }

    @Test
    void aCopyKeepsTheHeadersOfARecordThatIsDeletedBeforeItsRedrive() throws Exception {
        create("traced", true, Map.of());
        Header trace = new RecordHeader("trace", new byte[] {7});
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>("traced", 0, "key", "value", List.of(trace))).get();
        }
        rejectAll("traced", 1);
        deleteBefore("traced", 0, 1);

        redrive("traced").assertSuccess();

        assertThat(read("dlq.traced", 0, 0).getFirst().headers()).startsWith(trace);
        assertThat(read("traced", 0, 1).getFirst().headers()).containsExactly(trace);
    }

    @Test
    void aRedriveStopsAtTheRecordThatFailsValidationButItsDeadLetterIsNotValidated()
            throws Exception {
        create("checked", true, Map.of());
        var validate =
                "topics alter %s -c confluent.value.schema.validation=%s -b " + nodes.bootstrap();
        CommandResult.of(validate.formatted("dlq.checked", true)).assertSuccess();
        produce("checked", 0, Arrays.asList(null, "plain text", null));
        rejectAll("checked", 3);
        CommandResult.of(validate.formatted("checked", true)).assertSuccess();

        var stopped = redrive("checked");

        assertThat(stopped.text())
                .contains("offset 1 of checked-0", "does not start with a schema id");
        assertThat(end("checked", 0)).isEqualTo(4);
        CommandResult.of(validate.formatted("checked", false)).assertSuccess();
        redrive("checked").assertSuccess();
        assertThat(values("checked", 0, 3)).containsExactly(null, "plain text", null);
    }

    @Test
    void aRecordThatIsTooLargeForTheHeapGetsADeadLetterWithoutACopy() throws Exception {
        int bytes = (int) (Runtime.getRuntime().maxMemory() / 32) + 1;
        create("huge", true, Map.of("max.message.bytes", Integer.toString(2 * bytes)));
        for (var codec : List.of("none", "gzip")) {
            try (var producer =
                    nodes.clients()
                            .with(
                                    Map.of(
                                            "max.request.size",
                                            2 * bytes,
                                            "buffer.memory",
                                            2 * bytes,
                                            "compression.type",
                                            codec))
                            .producer()) {
                producer.send(new ProducerRecord<>("huge", 0, "key", "x".repeat(bytes))).get();
            }
        }
        produce("huge", 0, List.of("small"));

        rejectAll("huge", 3);

        assertThat(values("dlq.huge", 0, 0)).containsExactly(null, null, "small");
        var query =
                new RecordQuery(
                        0,
                        ReadFrom.OLDEST,
                        null,
                        null,
                        null,
                        null,
                        null,
                        1,
                        null,
                        null,
                        null,
                        false);
        assertThat(
                        nodes.api(3)
                                .send(
                                        ApiRoutes.RECORDS,
                                        new ReadRecordsRequest("huge", query, null, 0))
                                .body())
                .contains("Offsets 0 to 0 of partition 0 are omitted: their batch of");
        var _ = redrive("huge");
        assertThat(end("huge", 0)).isEqualTo(6);
    }

    @Test
    void recordsOfOneBatchWithManyHeadersAllGetTheirCopies() throws Exception {
        create("headers", true, Map.of());
        var headers = Collections.<Header>nCopies(60_000, new RecordHeader("", (byte[]) null));
        try (var producer =
                nodes.clients()
                        .with(Map.of("batch.size", 1_000_000, "linger.ms", 60_000))
                        .producer()) {
            for (int i = 0; i < 7; i++) {
                var _ = producer.send(new ProducerRecord<>("headers", 0, "key", "" + i, headers));
            }
        }

        rejectAll("headers", 7);

        assertThat(read("dlq.headers", 0, 0))
                .hasSize(7)
                .allSatisfy(letter ->
                        assertThat(letter.headers().toArray().length).isGreaterThan(60_000));
    }

    @Test
    void overlappingRedrivesSendEachRecordOnce() throws Exception {
        var values = IntStream.range(0, 1_500).mapToObj(Integer::toString).toList();
        create("busy", false, Map.of());
        produce("busy", 0, values);
        rejectAll("busy", values.size());

        try (var threads = Executors.newFixedThreadPool(4)) {
            for (int i = 0; i < 3; i++) {
                var _ = threads.submit(() -> redrive("busy"));
            }
            var _ = threads.submit(() -> redriveThroughApi(2, "busy"));
        }
        redrive("busy").assertSuccess();

        assertThat(values("busy", 0, values.size())).hasSameSizeAs(values).isEqualTo(values);
    }

    @Test
    void aLaterRedriveFencesTheEarlierOne() throws Exception {
        var values = IntStream.range(0, 1_100).mapToObj(Integer::toString).toList();
        create("fenced", false, Map.of());
        produce("fenced", 0, values);
        rejectAll("fenced", values.size());
        var earlier = nodes.api(1).withToken();
        var later = nodes.api(2).withToken();
        var cursor = earlier.call(ApiRoutes.REDRIVE, new RedriveRequest("fenced", null)).cursor();
        later.call(ApiRoutes.REDRIVE, new RedriveRequest("fenced", null));

        var response = earlier.send(ApiRoutes.REDRIVE, new RedriveRequest("fenced", cursor));

        assertThat(response.code()).isEqualTo(ApiError.REDRIVE_CONFLICT);
        redrive("fenced").assertSuccess();
        assertThat(values("fenced", 0, values.size())).hasSameSizeAs(values).isEqualTo(values);
        admin.deleteConsumerGroups(List.of(DeadLetter.progressGroup("fenced"))).all().get();
    }

    @Test
    void aDeadLetterThatWasWrittenAgainAfterARedriveIsNotSentAgain() throws Exception {
        create("twice", false, Map.of());
        produce("twice", 0, List.of("a"));
        rejectAll("twice", 1);
        redrive("twice").assertSuccess();
        var letter = read("dlq.twice", 0, 0).getFirst();
        try (var producer = producer()) {
            producer.send(
                            new ProducerRecord<>(
                                    "dlq.twice", 0, (String) null, null, letter.headers()))
                    .get();
        }

        redrive("twice").assertSuccess();

        assertThat(values("twice", 0, 1)).containsExactly("a");
    }

    /// Leaves the dead letter of "b", and after it that of "a" as Kafka would have written it.
    private void rejectWithoutATopicId(String name) throws Exception {
        create(name, false, Map.of());
        produce(name, 0, List.of("a", "b"));
        rejectAll(name, 2);
        var topic = "dlq." + name;
        var headers =
                new RecordHeaders(read(topic, 0, 0).getFirst().headers().toArray())
                        .remove(DeadLetterHeaders.TOPIC_ID);
        deleteBefore(topic, 0, 1);
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>(topic, 0, (String) null, null, headers)).get();
        }
    }

    @Test
    void stopsAtADeadLetterThatDoesNotIdentifyItsRecord() throws Exception {
        rejectWithoutATopicId("old");

        var result = redrive("old");

        assertThat(values("old", 0, 2)).isEmpty();
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.text()).contains("offset 2 of dlq.old-0", "--unverified send");
        redrive("old --unverified send").assertSuccess();
        assertThat(values("old", 0, 2)).containsExactly("b", "a");
    }

    @Test
    void skipsOnlyTheDeadLettersThatDoNotIdentifyTheirRecords() throws Exception {
        rejectWithoutATopicId("older");

        redrive("older --unverified skip").assertSuccess();

        assertThat(values("older", 0, 2)).containsExactly("b");
    }

    @Test
    void aRecordThatWasSentAndHasBeenDeletedIsNotSentAgain() throws Exception {
        var large = incompressible(1);
        create("deleted", true, Map.of());
        produce("deleted", 0, List.of("a", large));
        rejectAll("deleted", 2);
        setMessageLimit("deleted", 1_000);
        assertThat(redrive("deleted").status()).isEqualTo(1);
        deleteBefore("deleted", 0, 3);
        setMessageLimit("deleted", 100_000);

        redrive("deleted").assertSuccess();

        assertThat(values("deleted", 0, 3)).containsExactly(large);
    }

    @Test
    void aRecordThatVanishesBetweenTwoRunsDoesNotDisplaceTheOthers() throws Exception {
        var large = incompressible(2);
        create("gap", false, Map.of());
        produce("gap", 0, List.of("a", incompressible(3), "c", large, "e"));
        rejectAll("gap", 5);
        setMessageLimit("gap", 1_000);
        assertThat(redrive("gap").status()).isEqualTo(1);
        deleteBefore("gap", 0, 2);
        assertThat(redrive("gap").status()).isEqualTo(1);
        setMessageLimit("gap", 100_000);

        redrive("gap").assertSuccess();

        assertThat(values("gap", 0, 5)).containsExactly("a", "c", large, "e");
    }

    @Test
    void anInterruptedRedriveOfThePreviousReleaseIsFinished() throws Exception {
        create("previous", false, Map.of());
        produce("previous", 0, List.of("a", "b"));
        rejectAll("previous", 2);
        long sentAtMs = System.currentTimeMillis() - 1_000;
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>("previous", 0, sentAtMs, "key", "a")).get();
        }
        admin.alterConsumerGroupOffsets(
                        DeadLetter.progressGroup("previous"),
                        Map.of(
                                new TopicPartition("dlq.previous", 0),
                                new OffsetAndMetadata(
                                        0, "sending 2 " + sentAtMs + " previous:0:2")))
                .all()
                .get();

        redriveThroughApi(1, "previous");

        assertThat(values("previous", 0, 2)).containsExactly("a", "b");
    }

    /// The quota delays the response to the first record, so that the node fails between two
    /// records. Another producer then writes equal ones.
    @Test
    @Order(Integer.MAX_VALUE)
    void anotherNodeFinishesTheRedriveOfAFailedNode() throws Exception {
        var value = "a".repeat(1_000);
        create("failed", false, Map.of("message.timestamp.type", "LogAppendTime"));
        produce("failed", 0, List.of(value));
        produce("failed", 1, List.of(value));
        rejectAll("failed", 2);
        var rate = "producer_byte_rate";
        var api = nodes.api(1).withToken();
        api.call(
                ApiRoutes.ALTER_QUOTA,
                new AlterQuotaRequest(null, Caller.CLIENT_ID, null, Map.of(rate, 1.0), List.of()));
        try (var thread = Executors.newSingleThreadExecutor()) {
            var _ = thread.submit(() -> redriveThroughApi(3, "failed"));
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> end("failed", 0) + end("failed", 1) > 2);
            nodes.kill(3);
        }
        assertThat(progress("failed").values())
                .singleElement()
                .satisfies(commit -> assertThat(commit.metadata()).startsWith("sending"));
        api.call(
                ApiRoutes.ALTER_QUOTA,
                new AlterQuotaRequest(null, Caller.CLIENT_ID, null, Map.of(), List.of(rate)));
        produce("failed", 0, List.of(value));
        produce("failed", 1, List.of(value));

        redriveThroughApi(1, "failed");

        assertThat(List.of(end("failed", 0), end("failed", 1))).containsExactly(3L, 3L);
    }
}
