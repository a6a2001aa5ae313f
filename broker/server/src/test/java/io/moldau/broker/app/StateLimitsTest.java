package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.TestClients;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's clients against a node with limits of 2.
class StateLimitsTest {
    private static final List<String> LIMITS =
            List.of(
                    "max.topics",
                    "max.groups",
                    "max.transactional.ids",
                    "max.acls",
                    "max.scram.users",
                    "max.quota.entities",
                    "max.config.resources",
                    "max.producer.ids.per.partition");
    private static final TopicPartition PARTITION = new TopicPartition("t0", 0);
    private static final ConfigResource ALL_NODES =
            new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final String BACKOFF = "retry.backoff.max.ms";

    /// More than a client sends before its first rejected request.
    private static final int RETRIED_REQUESTS = 25;

    @TempDir Path data;
    private final Map<String, String> settings = new HashMap<>();
    private BrokerNode node;
    private Admin admin;

    @BeforeEach
    void configure() {
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0");
        settings.put("admin.listen", "");
        settings.put("log.dirs", data.toString());
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("offsets.topic.num.partitions", "1");
        settings.put("transaction.state.log.num.partitions", "1");
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS");
    }

    private void start(String... limits) throws Exception {
        Stream.of(limits).forEach(limit -> settings.put(limit, "2"));
        node = InProcessNodes.startNode(settings);
        admin = Admin.create(client());
        if (!admin.listTopics().names().get().contains(PARTITION.topic())) {
            createTopic(0).get();
        }
    }

    @AfterEach
    void stop() {
        admin.close();
        node.close();
    }

    private Properties client(String... pairs) {
        var properties = new Properties();
        properties.put("bootstrap.servers", "127.0.0.1:" + node.listeners().getFirst().port());
        for (int i = 0; i < pairs.length; i += 2) {
            properties.put(pairs[i], pairs[i + 1]);
        }
        return properties;
    }

    private Future<?> createTopic(int i) {
        return admin.createTopics(List.of(new NewTopic("t" + i, 1, (short) 1))).all();
    }

    private Future<?> commit(String group, long offset) {
        return admin.alterConsumerGroupOffsets(
                        group, Map.of(PARTITION, new OffsetAndMetadata(offset)))
                .all();
    }

    private KafkaProducer<byte[], byte[]> producer(String... pairs) {
        return TestClients.of(client(pairs)).bytesProducer();
    }

    private KafkaConsumer<byte[], byte[]> consumer(String... pairs) {
        var consumer = TestClients.of(client(pairs)).bytesConsumer();
        consumer.subscribe(List.of(PARTITION.topic()));
        return consumer;
    }

    private static void awaitAssignment(KafkaConsumer<?, ?> consumer) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (consumer.assignment().isEmpty()) {
            assertThat(deadline - System.nanoTime()).isPositive();
            consumer.poll(Duration.ofMillis(20));
        }
    }

    /// Creates the `i`th instance of the resource that the limit applies to.
    private void create(String limit, int i) throws Exception {
        var name = "n" + i;
        switch (limit) {
            case "max.topics" -> createTopic(i).get();
            case "max.partitions" ->
                    admin.createPartitions(Map.of("t0", NewPartitions.increaseTo(i + 1)))
                            .all()
                            .get();
            case "max.groups", "max.committed.offsets" -> commit(name, 1).get();
            case "max.acls" ->
                    admin.createAcls(
                                    List.of(
                                            new AclBinding(
                                                    new ResourcePattern(
                                                            ResourceType.TOPIC,
                                                            name,
                                                            PatternType.LITERAL),
                                                    new AccessControlEntry(
                                                            "User:a",
                                                            "*",
                                                            AclOperation.READ,
                                                            AclPermissionType.ALLOW))))
                            .all()
                            .get();
            case "max.scram.users" ->
                    admin.alterUserScramCredentials(
                                    List.of(
                                            new UserScramCredentialUpsertion(
                                                    name,
                                                    new ScramCredentialInfo(
                                                            ScramMechanism.SCRAM_SHA_256, 4096),
                                                    "secret")))
                            .all()
                            .get();
            case "max.quota.entities" ->
                    admin.alterClientQuotas(
                                    List.of(
                                            new ClientQuotaAlteration(
                                                    new ClientQuotaEntity(Map.of("user", name)),
                                                    List.of(
                                                            new ClientQuotaAlteration.Op(
                                                                    "producer_byte_rate",
                                                                    1000.0)))))
                            .all()
                            .get();
            case "max.config.resources" ->
                    set(
                            new ConfigResource(ConfigResource.Type.GROUP, name),
                            "consumer.session.timeout.ms",
                            "50000");
            case "max.transactional.ids" -> {
                try (var producer = producer("transactional.id", name)) {
                    producer.initTransactions();
                }
            }
            case "max.producer.ids.per.partition" -> {
                try (var producer = producer()) {
                    producer.send(new ProducerRecord<>("t0", new byte[1])).get();
                }
            }
            default -> throw new IllegalArgumentException(limit);
        }
    }

    private void set(ConfigResource resource, String name, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max.topics",
                "max.partitions",
                "max.groups",
                "max.committed.offsets",
                "max.acls",
                "max.scram.users",
                "max.quota.entities",
                "max.config.resources"
            })
    void theThirdIsRejectedUntilTheLimitIsRaised(String limit) throws Exception {
        start(limit);
        boolean firstExists = limit.equals("max.topics") || limit.equals("max.partitions");
        for (int i = firstExists ? 1 : 0; i < 2; i++) {
            create(limit, i);
        }

        assertThatThrownBy(() -> create(limit, 2)).hasMessageMatching("(?s).*([Pp]olicy).*");

        set(new ConfigResource(ConfigResource.Type.BROKER, ""), limit, "100");
        create(limit, 2);
    }

    private static void assertOneIsRejected(Map<?, KafkaFuture<Void>> results) {
        var failures =
                results.values().stream()
                        .map(result -> catchThrowable(result::get))
                        .filter(Objects::nonNull);
        assertThat(failures).singleElement().asString().contains("would exceed the limit");
    }

    /// Each request has one entry more than fits.
    @Test
    void validationChecksTheLimitsAndCreatesNothing() throws Exception {
        settings.put("max.partitions", "3");
        start("max.topics", "max.quota.entities", "max.config.resources");
        var names = List.of("a", "b", "c");
        var topics = names.stream().limit(2).map(name -> new NewTopic(name, 1, (short) 1)).toList();
        var rate = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1.0));
        var quotas =
                names.stream()
                        .map(name ->
                                new ClientQuotaAlteration(
                                        new ClientQuotaEntity(Map.of("user", name)), rate))
                        .toList();

        assertOneIsRejected(
                admin.createTopics(topics, new CreateTopicsOptions().validateOnly(true)).values());
        assertOneIsRejected(
                admin.createPartitions(
                                Map.of("t0", NewPartitions.increaseTo(4)),
                                new CreatePartitionsOptions().validateOnly(true))
                        .values());
        assertOneIsRejected(
                admin.alterClientQuotas(quotas, new AlterClientQuotasOptions().validateOnly(true))
                        .values());
        var level =
                new AlterConfigOp(
                        new ConfigEntry("share.isolation.level", "read_committed"),
                        AlterConfigOp.OpType.SET);
        var configs = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        names.forEach(name ->
                configs.put(new ConfigResource(ConfigResource.Type.GROUP, name), List.of(level)));
        assertOneIsRejected(
                admin.incrementalAlterConfigs(configs, new AlterConfigsOptions().validateOnly(true))
                        .values());
        createTopic(1).get();
    }

    @Test
    void aRequestWithTooManyTopicsIsRejected() throws Exception {
        start("max.request.topics");

        assertThatThrownBy(admin.deleteTopics(List.of("t0", "t1", "t2")).all()::get)
                .hasMessageContaining("max.request.topics=2");
        assertThat(admin.listTopics().names().get()).contains("t0");
    }

    @Test
    void stateBeyondTheLimitsOpensAndStaysUsable() throws Exception {
        start();
        for (var limit : LIMITS) {
            for (int i = 1; i <= 3; i++) {
                create(limit, i);
            }
        }
        stop();

        start(
                Stream.concat(LIMITS.stream(), Stream.of("max.committed.offsets"))
                        .toArray(String[]::new));

        commit("n3", 7).get();
        for (var limit :
                List.of(
                        "max.transactional.ids",
                        "max.acls",
                        "max.scram.users",
                        "max.quota.entities",
                        "max.config.resources")) {
            create(limit, 3);
        }
        assertThat(admin.listTopics().names().get()).hasSize(4);
        assertThatThrownBy(createTopic(4)::get).hasMessageContaining("max.topics=2");
    }

    @ParameterizedTest
    @CsvSource({
        "classic, max.group.members.per.node",
        "consumer, max.group.members.per.node",
        "classic, max.groups",
        "consumer, max.groups"
    })
    void aMemberBeyondTheLimitJoinsWhenItIsRaised(String protocol, String limit) throws Exception {
        start(limit);
        try (var first = consumer("group.id", "a", "group.protocol", protocol);
                var second = consumer("group.id", "b", "group.protocol", protocol);
                var third = consumer("group.id", "c", "group.protocol", protocol, BACKOFF, "100")) {
            awaitAssignment(first);
            awaitAssignment(second);
            while (requestsOf(third.metrics()) < RETRIED_REQUESTS) {
                third.poll(Duration.ofMillis(20));
            }
            assertThat(third.assignment()).isEmpty();

            set(ALL_NODES, limit, "100");

            awaitAssignment(third);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "max.producer.ids.per.partition, client.id",
        "max.transactional.ids, transactional.id"
    })
    void aProducerBeyondTheLimitLosesNothingWhenItIsRaised(String limit, String idSetting)
            throws Exception {
        start(limit);
        create(limit, 0);
        create(limit, 1);
        boolean isTransactional = idSetting.equals("transactional.id");
        try (var producer = producer(idSetting, "third", "batch.size", "1", BACKOFF, "100");
                var thread = Executors.newSingleThreadExecutor()) {
            var offsets =
                    thread.submit(() -> {
                        if (isTransactional) {
                            producer.initTransactions();
                            producer.beginTransaction();
                        }
                        var first = producer.send(new ProducerRecord<>("t0", new byte[1]));
                        var second = producer.send(new ProducerRecord<>("t0", new byte[1]));
                        return List.of(first.get().offset(), second.get().offset());
                    });
            await().atMost(TestNodes.TIMEOUT)
                    .until(() ->
                            offsets.isDone() || requestsOf(producer.metrics()) >= RETRIED_REQUESTS);
            assertThat(offsets).isNotDone();

            set(ALL_NODES, limit, "100");

            assertThat(offsets.get()).isSorted();
        }
    }

    @Test
    void aMemberCommitsBeyondTheLimitWhenItIsRaised() throws Exception {
        start("max.committed.offsets");
        commit("a", 1).get();
        commit("b", 1).get();
        try (var member = consumer("group.id", "c", "enable.auto.commit", "false")) {
            awaitAssignment(member);
            var offsets = Map.of(PARTITION, new OffsetAndMetadata(0));
            assertThatThrownBy(() -> member.commitSync(offsets, Duration.ofSeconds(2)))
                    .isInstanceOf(RetriableException.class);

            set(ALL_NODES, "max.committed.offsets", "100");

            member.commitSync(offsets);
        }
    }

    private static double requestsOf(Map<MetricName, ? extends Metric> metrics) {
        return metrics.values().stream()
                .filter(metric -> metric.metricName().name().equals("request-total"))
                .filter(metric -> !metric.metricName().tags().containsKey("node-id"))
                .mapToDouble(metric -> (double) metric.metricValue())
                .sum();
    }

    /// Sends 4 MB of metadata with each join.
    public static final class LargeAssignor extends RangeAssignor {
        @Override
        public ByteBuffer subscriptionUserData(Set<String> topics) {
            return ByteBuffer.allocate(4_000_000);
        }
    }

    @Test
    void aLargeJoinIsRejectedUntilMaxMessageBytesIsRaised() throws Exception {
        start();
        String[] large = {
            "group.id", "large", "partition.assignment.strategy", LargeAssignor.class.getName()
        };
        try (var rejected = consumer(large)) {
            assertThatThrownBy(() -> awaitAssignment(rejected)).hasMessageContaining("larger than");
        }

        set(
                new ConfigResource(ConfigResource.Type.TOPIC, "__consumer_offsets"),
                "max.message.bytes",
                "6000000");

        try (var admitted = consumer(large)) {
            awaitAssignment(admitted);
        }
        stop();
        start();
        assertThat(admin.listGroups().all().get()).hasSize(1);
    }

    @Test
    void aHighlyCompressedRecordIsRejectedByDefault() throws Exception {
        start();
        try (var producer =
                producer(
                        "compression.type",
                        "zstd",
                        "max.request.size",
                        "200000000",
                        "buffer.memory",
                        "200000000")) {
            var sent = producer.send(new ProducerRecord<>("t0", new byte[101 << 20]));

            assertThatThrownBy(sent::get).hasMessageContaining("max.decompressed.batch.bytes");
        }
    }
}
