package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.CommandResult;
import io.moldau.env.Clock;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests share groups with real clients, in combination with transactions, ACLs, quotas, deleted
/// records and the command line.
class ShareGroupClientsTest {
    private static final Duration POLL = Duration.ofMillis(20);

    @TempDir static Path directory;

    private static InProcessNodes node;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        node =
                TestNodes.monitored(
                        directory,
                        Clock.system(),
                        Map.of(
                                "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "allow.everyone.if.no.acl.found",
                                "true",
                                "group.share.heartbeat.interval.ms",
                                "100",
                                "offsets.retention.check.interval.ms",
                                "50",
                                "log.cleaner.backoff.ms",
                                "100",
                                "group.initial.rebalance.delay.ms",
                                "0",
                                "offsets.topic.num.partitions",
                                "1"));
        admin = node.clients().admin();
    }

    @AfterAll
    static void stop() {
        admin.close(Duration.ZERO);
        node.close();
    }

    /// Creates a topic with one partition, and settings for the group of the same name.
    private static void create(String name, String... groupConfigs) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
        var changes =
                Stream.concat(
                                Stream.of("share.auto.offset.reset=earliest"),
                                Stream.of(groupConfigs))
                        .map(config -> config.split("=", 2))
                        .map(pair ->
                                new AlterConfigOp(
                                        new ConfigEntry(pair[0], pair[1]),
                                        AlterConfigOp.OpType.SET))
                        .toList();
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), changes))
                .all()
                .get();
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> overrides) {
        var settings = new HashMap<>(overrides);
        settings.put("bootstrap.servers", node.bootstrap());
        return TestClients.of(settings).producer();
    }

    private static void produce(String topic, String... values) {
        try (var producer = producer(Map.of("compression.type", "gzip"))) {
            for (var value : values) {
                var record = new ProducerRecord<>(topic, "key", value);
                record.headers().add("trace", value.getBytes(StandardCharsets.UTF_8));
                var _ = producer.send(record);
            }
        }
    }

    private static KafkaShareConsumer<String, String> member(String name) {
        var consumer =
                TestClients.of(node.bootstrap())
                        .with(
                                Map.of(
                                        "group.id",
                                        name,
                                        "client.id",
                                        name,
                                        "share.acknowledgement.mode",
                                        "explicit",
                                        "fetch.max.wait.ms",
                                        20))
                        .shareConsumer();
        consumer.subscribe(List.of(name));
        return consumer;
    }

    /// Receives and acknowledges `count` deliveries.
    private static List<ConsumerRecord<String, String>> receive(
            ShareConsumer<String, String> member,
            int count,
            Function<String, AcknowledgeType> decision) {
        var received = new ArrayList<ConsumerRecord<String, String>>();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(1, TimeUnit.MINUTES)
                .until(() -> {
                    for (var record : member.poll(POLL)) {
                        received.add(record);
                        member.acknowledge(record, decision.apply(record.value()));
                    }
                    assertThat(member.commitSync().values()).allMatch(Optional::isEmpty);
                    return received.size() >= count;
                });
        return received;
    }

    private static List<String> accept(ShareConsumer<String, String> member, int count) {
        return receive(member, count, _ -> AcknowledgeType.ACCEPT).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private static void awaitPosition(String name, long startOffset, long lag) {
        await().pollInterval(POLL)
                .atMost(1, TimeUnit.MINUTES)
                .untilAsserted(() -> {
                    var info =
                            admin.listShareGroupOffsets(
                                            Map.of(name, new ListShareGroupOffsetsSpec()))
                                    .partitionsToOffsetInfo(name)
                                    .get()
                                    .get(new TopicPartition(name, 0));
                    assertThat(info).as("the partition has a start offset").isNotNull();
                    assertThat(List.of(info.startOffset(), info.lag().orElseThrow()))
                            .containsExactly(startOffset, lag);
                });
    }

    @Test
    void deadLettersWaitForTheirTopicAndAreRedrivenOnceWithTheirHeaders() throws Exception {
        create(
                "jobs",
                "share.delivery.count.limit=2",
                "errors.deadletterqueue.topic.name=dlq.jobs",
                "errors.deadletterqueue.copy.record.enable=true");
        produce("jobs", "good", "bad", "flaky");
        try (var member = member("jobs")) {
            var types =
                    Map.of(
                            "good",
                            AcknowledgeType.ACCEPT,
                            "bad",
                            AcknowledgeType.REJECT,
                            "flaky",
                            AcknowledgeType.RELEASE);
            assertThat(receive(member, 4, types::get))
                    .extracting(record -> record.value() + record.deliveryCount().orElseThrow())
                    .containsExactly("good1", "bad1", "flaky1", "flaky2");
            await().pollInterval(POLL)
                    .untilAsserted(() ->
                            assertThat(node.commands().output("groups", "explain", "jobs"))
                                    .contains(
                                            "offset 1, is being written",
                                            "dlq.jobs does not exist"));

            admin.createTopics(
                            List.of(
                                    new NewTopic("dlq.jobs", 1, (short) 1)
                                            .configs(
                                                    Map.of(
                                                            "errors.deadletterqueue.group.enable",
                                                            "true"))))
                    .all()
                    .get();
            awaitPosition("jobs", 3, 0);

            assertThat(
                            node.commands()
                                    .output("consume", "dlq.jobs", "-c", "2", "-f", "%k %s %h\\n")
                                    .lines())
                    .satisfiesExactly(
                            line ->
                                    assertThat(line)
                                            .startsWith("key bad ")
                                            .contains(
                                                    "__dlq.errors.offset=1",
                                                    "__dlq.errors.group=jobs",
                                                    "rejected"),
                            line ->
                                    assertThat(line)
                                            .startsWith("key flaky ")
                                            .contains("__dlq.errors.delivery.count=2", "exceeded"));
            assertThat(
                            node.commands()
                                    .output(
                                            "groups",
                                            "redrive",
                                            "jobs",
                                            "--execute",
                                            "--format",
                                            "json"))
                    .containsIgnoringWhitespaces("\"records\":2");
            assertThat(
                            node.commands()
                                    .output(
                                            "groups",
                                            "redrive",
                                            "jobs",
                                            "--execute",
                                            "--format",
                                            "json"))
                    .isEqualToIgnoringWhitespace("[]");
            assertThat(receive(member, 2, _ -> AcknowledgeType.ACCEPT))
                    .extracting(record ->
                            new String(
                                    record.headers().lastHeader("trace").value(),
                                    StandardCharsets.UTF_8))
                    .containsExactly("bad", "flaky");
        }
    }

    /// Creates a topic that accepts 3 MB, lets its group reject these values, and waits for their
    /// dead letters.
    private static void rejectAll(String name, String compression, String... values)
            throws Exception {
        node.commands()
                .output(
                        "topics",
                        "create",
                        "dlq." + name,
                        "-c",
                        "errors.deadletterqueue.group.enable=true");
        create(name, "errors.deadletterqueue.topic.name=dlq." + name);
        node.commands().output("topics", "alter", name, "-c", "max.message.bytes=3000000");
        try (var producer =
                producer(Map.of("max.request.size", 8 << 20, "compression.type", compression))) {
            for (var value : values) {
                producer.send(new ProducerRecord<>(name, value)).get();
            }
        }
        try (var member = member(name)) {
            receive(member, values.length, _ -> AcknowledgeType.REJECT);
            awaitPosition(name, values.length, 0);
        }
    }

    /// Returns 5,000 characters.
    private static String incompressible() {
        var bytes = new byte[2_500];
        new Random(1).nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static List<String> sizesFrom(String topic, int offset) {
        return node.commands()
                .output(
                        "consume",
                        topic,
                        "-e",
                        "-o",
                        Integer.toString(offset),
                        "-f",
                        "%S\\n",
                        "-X",
                        "fetch.max.wait.ms=10")
                .lines()
                .toList();
    }

    @Test
    void redriveSendsRecordsAboveTheProducersDefaultLimit() throws Exception {
        // The topic accepts the last one only if it is compressed.
        rejectAll("large", "gzip", "a", "x".repeat(2_000_000), "x".repeat(4_000_000));

        node.commands().output("groups", "redrive", "large", "--execute");

        assertThat(sizesFrom("large", 3)).containsExactly("1", "2000000", "4000000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateTime", "LogAppendTime"})
    void redriveContinuesAfterAFailureWithoutSendingRecordsAgain(String timestamps)
            throws Exception {
        var name = "failed-" + timestamps;
        rejectAll(name, "none", "a", "a", incompressible(), "ccc");
        node.commands()
                .output("topics", "alter", name, "-c", "message.timestamp.type=" + timestamps);
        node.commands().output("topics", "alter", name, "-c", "max.message.bytes=1000");
        var line = "groups redrive %s --execute -b %s".formatted(name, node.bootstrap());
        for (int i = 0; i < 2; i++) {
            var failed = CommandResult.of(line);
            assertThat(failed.text()).contains("Cannot send a record to " + name);
            assertThat(failed.status()).isEqualTo(1);
        }

        node.commands().output("topics", "alter", name, "-c", "max.message.bytes=10000");

        assertThat(CommandResult.of(line).assertSuccess()).contains("Skipped 2 records");

        assertThat(sizesFrom(name, 4)).containsExactly("1", "1", "5000", "3");
    }

    @Test
    void redriveDoesNotTakeAnEqualRecordOfAnotherProducerForItsOwn() throws Exception {
        var value = incompressible();
        rejectAll("equal", "none", value);
        var line = "groups redrive equal --execute -b " + node.bootstrap();
        node.commands().output("topics", "alter", "equal", "-c", "max.message.bytes=1000");
        assertThat(CommandResult.of(line).status()).isEqualTo(1);
        node.commands().output("topics", "alter", "equal", "-c", "max.message.bytes=10000");
        try (var producer = producer(Map.of())) {
            producer.send(new ProducerRecord<>("equal", value)).get();
        }

        CommandResult.of(line).assertSuccess();

        assertThat(sizesFrom("equal", 1)).containsExactly("5000", "5000");
    }

    @Test
    void redriveDoesNotSendARecordOfARecreatedTopic() throws Exception {
        rejectAll("recreated", "none", "rejected");
        admin.deleteTopics(List.of("recreated")).all().get();
        create("recreated");
        produce("recreated", "unrelated");
        try (var member = member("recreated")) {
            accept(member, 1);
        }

        var report =
                node.commands()
                        .output("groups", "redrive", "recreated", "--execute", "--format", "json");

        assertThat(report).containsIgnoringWhitespaces("\"records\":0", "\"unavailable\":1");
        assertThat(sizesFrom("recreated", 0)).hasSize(1);
    }

    @Test
    @Tag(Tier.FULL)
    void redriveIgnoresADeadLetterThatNamesATopicOutsideTheGroup() throws Exception {
        create("forged");
        create("ledger");
        try (var producer = producer(Map.of())) {
            var letter = new ProducerRecord<String, String>("forged", "payment");
            Map.of("group", "forged", "topic", "ledger", "partition", "0", "offset", "0")
                    .forEach((name, value) ->
                            letter.headers()
                                    .add(
                                            "__dlq.errors." + name,
                                            value.getBytes(StandardCharsets.UTF_8)));
            producer.send(letter).get();
        }

        var report =
                node.commands()
                        .output(
                                "groups",
                                "redrive",
                                "forged",
                                "--from",
                                "forged",
                                "--execute",
                                "--format",
                                "json");

        assertThat(report).containsIgnoringWhitespaces("\"records\":0", "\"unavailable\":1");
        assertThat(node.commands().output("consume", "ledger", "-e")).isEmpty();
    }

    @Test
    @Tag(Tier.FULL)
    void deadLettersFollowDynamicChangesOfThePrefixAndOfAutoCreation() throws Exception {
        var brokers = new BrokerSettingsClient(admin, "");
        create("parcels", "errors.deadletterqueue.topic.name=lost.parcels");
        produce("parcels", "bad");
        brokers.set("errors.deadletterqueue.topic.name.prefix", "lost.");
        brokers.set("errors.deadletterqueue.auto.create.topics.enable", "true");
        try (var member = member("parcels")) {
            receive(member, 1, _ -> AcknowledgeType.REJECT);
            awaitPosition("parcels", 1, 0);
        } finally {
            brokers.delete("errors.deadletterqueue.topic.name.prefix");
            brokers.delete("errors.deadletterqueue.auto.create.topics.enable");
        }

        assertThat(node.commands().output("consume", "lost.parcels", "-c", "1", "-f", "%h"))
                .contains("__dlq.errors.group=parcels");
    }

    @Test
    @Tag(Tier.FULL)
    void groupFinishesTheOffsetsThatCompactionHasRemoved() throws Exception {
        create("prices");
        node.commands()
                .output(
                        "configs",
                        "set",
                        "topic",
                        "prices",
                        "cleanup.policy=compact",
                        "segment.ms=1",
                        "min.cleanable.dirty.ratio=0");
        try (var producer = producer(Map.of("linger.ms", 60_000))) {
            long timestampMs = System.currentTimeMillis() - 60_000;
            // Compaction removes the first batch, and the start, the middle and the end of the
            // second.
            for (var batch : List.of("a", "bxcyd", "abcd", "z")) {
                timestampMs += 1_000;
                for (var key : batch.split("", batch.length())) {
                    var _ = producer.send(new ProducerRecord<>("prices", 0, timestampMs, key, key));
                }
                producer.flush();
            }
        }
        await().atMost(1, TimeUnit.MINUTES)
                .until(() ->
                        node.commands().output("consume", "prices", "-e").lines().count() == 7);

        try (var member = member("prices")) {
            assertThat(accept(member, 7)).containsExactly("x", "y", "a", "b", "c", "d", "z");
            awaitPosition("prices", 11, 0);
        }
    }

    @Test
    void readCommittedSkipsAbortedRecordsAndMarkers() throws Exception {
        create("payments", "share.isolation.level=read_committed");
        try (var producer = producer(Map.of("transactional.id", "payments"));
                var member = member("payments")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "committed")).get();
            producer.commitTransaction();

            assertThat(accept(member, 1)).containsExactly("committed");
            awaitPosition("payments", 4, 0);
        }
    }

    @Test
    @Tag(Tier.FULL)
    void groupFollowsDeletedRecordsAndARecreatedTopic() throws Exception {
        create("events");
        produce("events", "deleted", "kept");
        admin.deleteRecords(
                        Map.of(new TopicPartition("events", 0), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();
        try (var member = member("events")) {
            assertThat(accept(member, 1)).containsExactly("kept");

            admin.deleteTopics(List.of("events")).all().get();
            create("events");
            produce("events", "recreated");

            assertThat(accept(member, 1)).containsExactly("recreated");
        }
    }

    @Test
    @Tag(Tier.FULL)
    void commandsNameTheHolderOfARecordAndResetAnEmptyGroup() throws Exception {
        create("mail");
        produce("mail", "first", "second");
        try (var member = member("mail")) {
            await().pollInSameThread().pollInterval(POLL).until(() -> !member.poll(POLL).isEmpty());

            assertThat(node.commands().output("groups", "describe", "mail", "--format", "json"))
                    .containsIgnoringWhitespaces("\"lag\":2", "\"inFlight\":2");
            assertThat(node.commands().output("groups", "explain", "mail"))
                    .contains("offset 0, is locked by", "client mail", "joined");
            assertThatThrownBy(() ->
                            admin.alterConsumerGroupOffsets(
                                            "mail",
                                            Map.of(
                                                    new TopicPartition("mail", 0),
                                                    new OffsetAndMetadata(1)))
                                    .all()
                                    .get())
                    .hasCauseInstanceOf(GroupIdNotFoundException.class);
        }
        assertThat(node.commands().output("consume", "mail", "--share", "mail", "-c", "1").lines())
                .containsExactly("first");
        awaitPosition("mail", 1, 1);

        node.commands().output("groups", "reset-offsets", "mail", "--to", "earliest", "--execute");

        assertThat(node.commands().output("consume", "mail", "--share", "mail", "-e").lines())
                .containsExactly("first", "second");
        node.commands().output("groups", "delete", "mail");
        assertThat(node.commands().output("groups", "list")).doesNotContain("mail");
    }

    @Test
    void revokedReadPermissionEndsAnOpenSession() throws Exception {
        create("secrets");
        produce("secrets", "visible");
        try (var member = member("secrets")) {
            accept(member, 1);
            var topic = new ResourcePattern(ResourceType.TOPIC, "secrets", PatternType.LITERAL);

            admin.createAcls(
                            List.of(
                                    new AclBinding(
                                            topic,
                                            new AccessControlEntry(
                                                    "User:ANONYMOUS",
                                                    "*",
                                                    AclOperation.WRITE,
                                                    AclPermissionType.ALLOW))))
                    .all()
                    .get();

            assertThatThrownBy(() -> accept(member, 1))
                    .isInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    @Tag(Tier.FULL)
    void consumerQuotaThrottlesAMember() throws Exception {
        create("bulk");
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "bulk"));
        admin.alterClientQuotas(
                        List.of(
                                new ClientQuotaAlteration(
                                        entity,
                                        List.of(
                                                new ClientQuotaAlteration.Op(
                                                        "consumer_byte_rate", 1_000.0)))))
                .all()
                .get();
        try (var producer = producer(Map.of())) {
            producer.send(new ProducerRecord<>("bulk", "x".repeat(11_500))).get();
        }
        var member = member("bulk");
        try {
            await().pollInSameThread().pollInterval(POLL).until(() -> !member.poll(POLL).isEmpty());

            assertThat(member.metrics())
                    .anySatisfy((name, metric) -> {
                        assertThat(name.name()).isEqualTo("fetch-throttle-time-max");
                        assertThat((Double) metric.metricValue()).isPositive();
                    });
        } finally {
            member.close(Duration.ZERO);
        }
    }

    @Test
    void consumingToTheEndOfAnEmptyTopicEndsOnceItHasAStartOffset() throws Exception {
        create("idle");

        assertThat(node.commands().output("consume", "idle", "--share", "idle", "-e")).isEmpty();
        assertThat(node.commands().output("groups", "describe", "idle"))
                .containsPattern("idle +0 +0 +0");
    }
}
