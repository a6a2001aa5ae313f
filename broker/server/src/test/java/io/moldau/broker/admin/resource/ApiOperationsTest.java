package io.moldau.broker.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.AlterQuotaRequest;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.model.BrokerConfigModel.AlterBrokerSettingsRequest;
import io.moldau.broker.admin.model.BrokerConfigModel.BrokerSetting;
import io.moldau.broker.admin.model.BrokerConfigModel.BrokerSettingsRequest;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLetterEntry;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLetterList;
import io.moldau.broker.admin.model.DeadLetterModel.DeadLettersRequest;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveRequest;
import io.moldau.broker.admin.model.DeadLetterModel.RedriveStep;
import io.moldau.broker.admin.model.DeadLetterModel.ResendPlanRequest;
import io.moldau.broker.admin.model.DeadLetterModel.ResendSource;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.RecordModel.NewData;
import io.moldau.broker.admin.model.RecordModel.NewHeader;
import io.moldau.broker.admin.model.RecordModel.ProduceRecordRequest;
import io.moldau.broker.admin.model.RecordModel.ResendRequest;
import io.moldau.broker.admin.model.TopicModel.AlterTopicConfigsRequest;
import io.moldau.broker.admin.model.TopicModel.PartitionTrim;
import io.moldau.broker.admin.model.TopicModel.TrimRequest;
import io.moldau.broker.admin.model.TopicModel.TrimTarget;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.deadletter.DeadLetter;
import io.moldau.broker.deadletter.DeadLetterHeaders;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.OffsetLookups;
import io.moldau.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Dead letters, trimming and broker settings, on a node with ACLs.
class ApiOperationsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static ApiTestClient api;

    @BeforeAll
    static void start() throws Exception {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("group.share.min.heartbeat.interval.ms", "100");
        settings.put("group.share.heartbeat.interval.ms", "100");
        settings.put("ssl.key.password", "the-secret");
        nodes = TestNodes.withApi(directory, 1, settings);
        api = nodes.api(1).login("root", TestNodes.PASSWORD);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void aClusterDefaultNeedsAConfirmationForATopicThatItsUserCannotSee() {
        api.createTopic("unseen", 1, 1, Map.of());
        produce("unseen", Map.of());
        api.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("tuner", "tuner"));
        api.call(
                ApiRoutes.CREATE_ACL,
                new AclEntry(
                        "User:tuner",
                        "*",
                        AclOperation.ALTER_CONFIGS,
                        AclPermissionType.ALLOW,
                        ResourceType.CLUSTER,
                        "kafka-cluster",
                        PatternType.LITERAL));

        var response =
                nodes.api(1)
                        .login("tuner", "tuner")
                        .send(
                                ApiRoutes.ALTER_BROKER_CONFIGS,
                                new AlterBrokerSettingsRequest(
                                        null, Map.of("log.retention.ms", "0"), List.of()));

        assertThat(response.body())
                .contains("DELETES_RECORDS", "a topic that you may not describe")
                .doesNotContain("unseen");
    }

    private static void produce(String topic, Map<String, String> headers) {
        var list =
                headers.entrySet().stream()
                        .map(each ->
                                new NewHeader(
                                        each.getKey(), new NewData(each.getValue(), null, null)))
                        .toList();
        api.call(ApiRoutes.PRODUCE, new ProduceRecordRequest(topic, 0, null, null, list));
    }

    /// Returns the value and the header names of each record of partition 1, from an offset.
    private static List<String> read(String topic, long from) {
        try (var consumer =
                nodes.clients()
                        .with(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 10))
                        .consumer()) {
            var partition = new TopicPartition(topic, 1);
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            consumer.seek(partition, from);
            var records = new ArrayList<String>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record ->
                                records.add(
                                        record.value()
                                                + Stream.of(record.headers().toArray())
                                                        .map(Header::key)
                                                        .toList()));
            }
            return records;
        }
    }

    /// Creates a topic and a share group of this name. The group rejects the values, which are in
    /// partition 1 and have the header `trace`.
    private static void reject(String name, boolean copies, List<String> values) throws Exception {
        api.createTopic(name, 2, 1, Map.of());
        api.createTopic("dlq." + name, 1, 1, Map.of("errors.deadletterqueue.group.enable", "true"));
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
        try (var producer = nodes.clients().producer()) {
            for (var value : values) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        name,
                                        1,
                                        (String) null,
                                        value,
                                        List.<Header>of(new RecordHeader("trace", null))));
            }
        }
        try (var consumer =
                nodes.clients()
                        .with(
                                Map.of(
                                        "group.id",
                                        name,
                                        "share.acknowledgement.mode",
                                        "explicit",
                                        "fetch.max.wait.ms",
                                        10))
                        .shareConsumer()) {
            consumer.subscribe(List.of(name));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(50))
                                .forEach(record ->
                                        consumer.acknowledge(record, AcknowledgeType.REJECT));
                        consumer.commitSync();
                        return list(name, false, null).pendingOffsets() == values.size();
                    });
        }
    }

    private static DeadLetterList list(String group, boolean all, @Nullable String cursor) {
        return api.call(ApiRoutes.DEAD_LETTERS, new DeadLettersRequest(group, all, cursor));
    }

    private static RedriveStep redrive(String group, @Nullable String cursor) {
        return api.call(ApiRoutes.REDRIVE, new RedriveRequest(group, cursor));
    }

    private static void writeDeadLetter(String into, String group, String topic, long offset) {
        produce(
                into,
                Map.of(
                        DeadLetterHeaders.GROUP,
                        group,
                        DeadLetterHeaders.TOPIC,
                        topic,
                        DeadLetterHeaders.PARTITION,
                        "1",
                        DeadLetterHeaders.OFFSET,
                        Long.toString(offset)));
    }

    private static String redriveCommand(String group) throws IOException {
        var password = Files.writeString(directory.resolve("password"), TestNodes.PASSWORD);
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        var line =
                "groups redrive %s --execute -b %s --user root --user-password-file %s"
                        .formatted(group, nodes.bootstrap(), password);
        Main.run(
                new CliSession(InputStream.nullInputStream(), stream, stream, false),
                line.split(" ", -1));
        return out.toString(StandardCharsets.UTF_8);
    }

    private static TrimRequest trimBefore(String topic, long offset) {
        return new TrimRequest(topic, TrimTarget.OFFSET, offset, null, 1, true);
    }

    private static void configure(String topic, String name, String value) {
        api.call(
                ApiRoutes.ALTER_TOPIC_CONFIGS,
                new AlterTopicConfigsRequest(topic, Map.of(name, value), List.of(), null, true));
    }

    @Test
    void resendingADeadLetterSendsItsRecordOrElseItsCopy() throws Exception {
        reject("mail", true, List.of("deleted", "kept"));
        api.call(ApiRoutes.TRIM_TOPIC, trimBefore("mail", 1));
        api.createTopic("other", 2, 1, Map.of());
        writeDeadLetter("other", "mail", "mail", 1);
        writeDeadLetter("dlq.mail", "mail", "other", 0);

        api.call(ApiRoutes.RESEND, new ResendRequest("dlq.mail", 0, 0, null, null));
        api.call(ApiRoutes.RESEND, new ResendRequest("dlq.mail", 0, 1, null, null));

        assertThat(read("mail", 2)).containsExactly("deleted[trace]", "kept[trace]");
        assertThat(
                        Stream.of(0, 1, 2)
                                .map(offset ->
                                        api.call(
                                                        ApiRoutes.RESEND_PLAN,
                                                        new ResendPlanRequest(
                                                                "dlq.mail", 0, offset))
                                                .source()))
                .containsExactly(
                        ResendSource.COPY, ResendSource.ORIGINAL, ResendSource.UNAVAILABLE);
        assertThat(
                        api.send(ApiRoutes.RESEND, new ResendRequest("dlq.mail", 0, 2, null, null))
                                .body())
                .contains("has no offsets for topic other");
        assertThat(api.send(ApiRoutes.RESEND, new ResendRequest("other", 0, 0, null, null)).body())
                .contains("is not the dead-letter topic");
        assertThat(
                        api.call(
                                        ApiRoutes.RESEND,
                                        new ResendRequest("dlq.mail", 0, 2, null, null, true))
                                .topic())
                .isEqualTo("dlq.mail");
    }

    @Test
    void aRedriveSendsEachRecordOnceAcrossItsSteps() throws Exception {
        var values = IntStream.range(0, 510).mapToObj(Integer::toString).toList();
        reject("jobs", false, values);
        writeDeadLetter("dlq.jobs", "jobs", "jobs", 1); // As after a failover.
        api.call(ApiRoutes.TRIM_TOPIC, trimBefore("jobs", 1));
        var page = list("jobs", false, null);
        assertThat(page.letters())
                .hasSize(50)
                .allMatch(letter ->
                        letter.cause().contains("rejected") && letter.originPartition() == 1);
        assertThat(list("jobs", false, page.cursor()).letters().getFirst().originOffset())
                .isEqualTo(50);

        var step = redrive("jobs", null);
        assertThat(step.unavailable()).isEqualTo(1);
        writeDeadLetter("dlq.jobs", "jobs", "jobs", 510); // A record that has failed again.
        while (step.cursor() != null) {
            step = redrive("jobs", step.cursor());
        }

        assertThat(read("jobs", 510))
                .isEqualTo(values.stream().skip(1).map(value -> value + "[trace]").toList());
        assertThat(list("jobs", false, null).letters())
                .extracting(DeadLetterEntry::originOffset)
                .containsExactly(510L);
        assertThat(list("jobs", true, null).letters()).allMatch(DeadLetterEntry::redriven);
    }

    @Test
    void theCommandContinuesARedriveAtTheRecordThatWasRejected() throws Exception {
        var large =
                new Random(1)
                        .longs(1_000)
                        .mapToObj(Long::toHexString)
                        .collect(Collectors.joining());
        reject("files", false, List.of("first", large, "last"));
        configure("files", "max.message.bytes", "2000");
        assertThat(api.send(ApiRoutes.REDRIVE, new RedriveRequest("files", null)).body())
                .contains("offset 1 of files-1", "max.message.bytes");
        configure("files", "max.message.bytes", "100000");

        var output = redriveCommand("files");

        assertThat(read("files", 3))
                .as(output)
                .containsExactly("first[trace]", large + "[trace]", "last[trace]");
        assertThat(redrive("files", null)).isEqualTo(new RedriveStep(0, 0, 0, null, 0));
    }

    /// The quota delays the response to the first record, so that the test sees the stored attempt.
    /// Restoring it gives the state of a node that has stopped before its last commit.
    @Test
    @Tag(Tier.FULL)
    void theCommandFinishesAnInterruptedRedrive() throws Exception {
        var first = "a".repeat(1_000);
        reject("tasks", false, List.of(first, "b"));
        var progress = DeadLetter.progressGroup("tasks");
        var rate = "producer_byte_rate";
        api.call(
                ApiRoutes.ALTER_QUOTA,
                new AlterQuotaRequest(null, Caller.CLIENT_ID, null, Map.of(rate, 1.0), List.of()));
        try (var admin = nodes.clients().admin()) {
            var step = CompletableFuture.supplyAsync(() -> redrive("tasks", null));
            var sending =
                    await().atMost(TIMEOUT)
                            .until(
                                    () -> OffsetLookups.committed(admin, progress),
                                    offsets -> !offsets.isEmpty());
            assertThat(step.join().sent()).isEqualTo(2);
            admin.alterConsumerGroupOffsets(progress, sending).all().get();
        } finally {
            api.call(
                    ApiRoutes.ALTER_QUOTA,
                    new AlterQuotaRequest(null, Caller.CLIENT_ID, null, Map.of(), List.of(rate)));
        }

        var output = redriveCommand("tasks");

        assertThat(output).contains("Skipped 2 records");
        assertThat(read("tasks", 2)).as(output).containsExactly(first + "[trace]", "b[trace]");
    }

    @Test
    void resendsARecordThatFitsItsTopicOnlyCompressed() throws Exception {
        api.createTopic("packed", 1, 1, Map.of());
        try (var producer =
                nodes.clients()
                        .with(Map.of("compression.type", "gzip", "max.request.size", 4 << 20))
                        .producer()) {
            producer.send(new ProducerRecord<>("packed", "x".repeat(3 << 20))).get();
        }

        assertThat(
                        api.call(ApiRoutes.RESEND, new ResendRequest("packed", 0, 0, null, null))
                                .offset())
                .isEqualTo(1);
    }

    @Test
    void trimmingDeletesWhatThePreviewShowsAndRejectsLikelyMistakes() throws Exception {
        api.createTopic("log", 2, 1, Map.of());
        long nowMs = System.currentTimeMillis();
        try (var producer = nodes.clients().producer()) {
            for (int age = 3; age > 0; age--) {
                producer.send(
                                new ProducerRecord<>(
                                        "log", 1, nowMs - age * 1000L, (String) null, "old"))
                        .get();
            }
        }
        assertThat(
                        Stream.of(
                                        trimBefore("log", 4),
                                        trimBefore("log", -1),
                                        new TrimRequest(
                                                "log", TrimTarget.OFFSET, 0L, null, null, true),
                                        new TrimRequest(
                                                "log",
                                                TrimTarget.TIME,
                                                null,
                                                nowMs * 1000,
                                                null,
                                                true))
                                .map(request -> api.send(ApiRoutes.TRIM_TOPIC, request).status()))
                .containsOnly(400);

        var preview =
                api.call(
                        ApiRoutes.TRIM_TOPIC,
                        new TrimRequest("log", TrimTarget.TIME, null, nowMs - 1000, null, false));
        var trim =
                api.call(
                        ApiRoutes.TRIM_TOPIC,
                        new TrimRequest("log", TrimTarget.TIME, null, nowMs - 1000, null, true));

        assertThat(trim.partitions())
                .isEqualTo(preview.partitions())
                .containsExactly(new PartitionTrim(0, 0, 0, 0), new PartitionTrim(1, 0, 2, 3));
        var empty = new TrimRequest("log", TrimTarget.END, null, null, 1, false);
        assertThat(api.call(ApiRoutes.TRIM_TOPIC, empty).partitions())
                .containsExactly(new PartitionTrim(1, 2, 3, 3));
        configure("log", "cleanup.policy", "compact");
        assertThat(api.send(ApiRoutes.TRIM_TOPIC, empty).body()).contains("only compacted");
    }

    private static BrokerSetting setting(@Nullable Integer node, String name) {
        var query = new PageQuery(name, null, false, null, null);
        return api
                .call(ApiRoutes.BROKER_CONFIGS, new BrokerSettingsRequest(node, false, query))
                .items()
                .stream()
                .filter(setting -> setting.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aNodesSettingOverridesTheClusterWideOne() {
        var name = "log.retention.bytes";
        assertThat(setting(null, name))
                .extracting("value", "source", "defaultValue")
                .containsExactly(null, null, "-1");

        api.call(
                ApiRoutes.ALTER_BROKER_CONFIGS,
                new AlterBrokerSettingsRequest(null, Map.of(name, "1GiB"), List.of()));
        api.call(
                ApiRoutes.ALTER_BROKER_CONFIGS,
                new AlterBrokerSettingsRequest(1, Map.of(name, "2000000000"), List.of()));

        assertThat(setting(null, name).value()).isEqualTo("1073741824");
        assertThat(setting(1, name))
                .extracting("value", "source")
                .containsExactly("2000000000", "dynamic_broker_config");
    }

    @Test
    void noResponseHasTheValueOfASecretSetting() {
        var all =
                new BrokerSettingsRequest(1, false, new PageQuery(null, null, false, null, 10_000));

        assertThat(api.send(ApiRoutes.BROKER_CONFIGS, all).body())
                .contains("\"ssl.key.password\"", "\"cluster.secret\"")
                .doesNotContain("the-secret", TestNodes.SECURED.get("cluster.secret"));
    }
}
