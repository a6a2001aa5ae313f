package io.moldau.chaos.kafkaimport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// The clients that use a cluster before and after its import.
final class ImportWorkload implements AutoCloseable {
    static final String PLAIN = "plain";
    static final String COMPACTED = "compacted";
    static final String TRANSACTIONAL = "transactional";
    static final String EVENTS = "events";
    static final String USER = "alice";
    static final String PASSWORD = "alice-secret";
    static final String TRANSACTIONAL_GROUP = "transactional-group";
    static final int KEYS = 10;

    private static final String JOBS = "jobs";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();

    private final String bootstrap;
    private final Admin admin;
    private final KafkaProducer<String, String> producer;
    private final List<KafkaProducer<String, String>> transactionalProducers = new ArrayList<>();

    /// Each round of keys is later than the previous one by more than `segment.ms`.
    private long roundTimestampMs = System.currentTimeMillis() - 100 * HOUR_MS;

    ImportWorkload(String bootstrap) {
        this.bootstrap = bootstrap;
        this.admin = TestClients.of(bootstrap).admin();
        this.producer = producer(Map.of());
    }

    Admin admin() {
        return admin;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        var settings = new HashMap<>(more);
        settings.put("bootstrap.servers", bootstrap);
        return TestClients.of(settings).producer();
    }

    private void create(String topic, int partitions, Map<String, String> config)
            throws ExecutionException, InterruptedException {
        admin.createTopics(
                        List.of(
                                new NewTopic(topic, Optional.of(partitions), Optional.empty())
                                        .configs(config)))
                .all()
                .get();
    }

    void createTopic(String topic) throws ExecutionException, InterruptedException {
        create(topic, 1, Map.of());
    }

    void configure(ConfigResource.Type type, String resource, String name, String value)
            throws ExecutionException, InterruptedException {
        var set = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, resource), List.of(set)))
                .all()
                .get();
    }

    RecordMetadata send(String topic, String key) throws ExecutionException, InterruptedException {
        return producer.send(new ProducerRecord<>(topic, 0, key, key)).get();
    }

    private static void awaitAll(List<Future<RecordMetadata>> sends)
            throws ExecutionException, InterruptedException {
        for (var send : sends) {
            send.get();
        }
    }

    /// Writes closed segments that are large enough to be deleted gradually, and deletes some
    /// records.
    void fillPlainTopics() throws ExecutionException, InterruptedException {
        create(PLAIN, 2, Map.of("segment.bytes", "3000000"));
        createTopic(EVENTS);
        createTopic("deleted");
        send("deleted", "a");
        var sends = new ArrayList<Future<RecordMetadata>>();
        for (int i = 0; i < 700; i++) {
            sends.add(
                    producer.send(
                            new ProducerRecord<>(
                                    PLAIN,
                                    i % 20 == 0 ? 1 : 0,
                                    "key-" + i,
                                    i + "v".repeat(10_000))));
            sends.add(producer.send(new ProducerRecord<>(EVENTS, "event-" + i, "value")));
        }
        awaitAll(sends);
        admin.deleteRecords(Map.of(new TopicPartition(PLAIN, 0), RecordsToDelete.beforeOffset(5)))
                .all()
                .get();
        admin.deleteTopics(List.of("deleted")).all().get();
    }

    /// Leaves segments that Kafka has compacted, followed by some that it has not.
    void fillCompactedTopic() throws ExecutionException, InterruptedException {
        create(
                COMPACTED,
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        Long.toString(HOUR_MS),
                        "min.cleanable.dirty.ratio",
                        "0.01"));
        writeRounds(4);
        await().atMost(TIMEOUT)
                .until(() ->
                        ClusterContent.records(bootstrap, COMPACTED, "read_uncommitted").size()
                                <= 2 * KEYS);
        configure(
                ConfigResource.Type.TOPIC,
                COMPACTED,
                "min.compaction.lag.ms",
                Long.toString(1_000 * HOUR_MS));
    }

    void writeRounds(int count) throws ExecutionException, InterruptedException {
        for (int round = 0; round < count; round++) {
            roundTimestampMs += 2 * HOUR_MS;
            var sends = new ArrayList<Future<RecordMetadata>>();
            for (int key = 0; key < KEYS; key++) {
                sends.add(
                        producer.send(
                                new ProducerRecord<>(
                                        COMPACTED,
                                        0,
                                        roundTimestampMs,
                                        "key-" + key,
                                        "at " + roundTimestampMs)));
            }
            awaitAll(sends);
        }
    }

    /// Commits and aborts transactions with offsets, and leaves the last one open.
    void fillTransactionalTopic() throws ExecutionException, InterruptedException {
        createTopic(TRANSACTIONAL);
        var transactional = transactionalProducer();
        for (int i = 1; i <= 5; i++) {
            begin(transactional, "transaction-" + i, i);
            if (i == 2 || i == 4) {
                transactional.abortTransaction();
            } else if (i < 5) {
                transactional.commitTransaction();
            }
        }
    }

    KafkaProducer<String, String> transactionalProducer() {
        var transactional =
                producer(Map.of("transactional.id", "payments", "transaction.timeout.ms", 900_000));
        transactionalProducers.add(transactional);
        transactional.initTransactions();
        return transactional;
    }

    @SuppressWarnings(
            "removal") // A group without members has no consumer that provides its metadata.
    static void begin(KafkaProducer<String, String> transactional, String key, long offset)
            throws ExecutionException, InterruptedException {
        transactional.beginTransaction();
        transactional.send(new ProducerRecord<>(TRANSACTIONAL, key, key)).get();
        transactional.sendOffsetsToTransaction(
                Map.of(new TopicPartition(EVENTS, 0), new OffsetAndMetadata(offset)),
                new ConsumerGroupMetadata(TRANSACTIONAL_GROUP));
    }

    void addSecurity() throws ExecutionException, InterruptedException {
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(USER, scram, PASSWORD)))
                .all()
                .get();
        var revoked = readAccess(PLAIN);
        admin.createAcls(List.of(readAccess(EVENTS), revoked)).all().get();
        admin.deleteAcls(List.of(revoked.toFilter())).all().get();
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, USER));
        var limit = new ClientQuotaAlteration.Op("consumer_byte_rate", 50_000_000.0);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(limit))))
                .all()
                .get();
        configure(ConfigResource.Type.BROKER, "", "message.max.bytes", "2000000");
    }

    private static AclBinding readAccess(String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(
                        "User:" + USER, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    /// Joins the group that is named after its protocol, consumes ten records of [#EVENTS] and
    /// commits. Returns the offset of the first one.
    long consumeTen(String protocol) {
        try (var consumer =
                TestClients.of(bootstrap)
                        .with(
                                Map.of(
                                        "group.id",
                                        protocol,
                                        "group.protocol",
                                        protocol,
                                        "enable.auto.commit",
                                        false,
                                        "auto.offset.reset",
                                        "earliest",
                                        "max.poll.records",
                                        1))
                        .consumer()) {
            consumer.subscribe(List.of(EVENTS));
            var records = new ArrayList<ConsumerRecord<String, String>>();
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(50)).forEach(records::add);
                        return records.size() == 10;
                    });
            consumer.commitSync();
            return records.getFirst().offset();
        }
    }

    /// Leaves a share group that has released offset 1, finished the others below 4, and not
    /// received 4 and 5. Without its state, it would start at the latest offset.
    void fillShareGroup() throws ExecutionException, InterruptedException {
        createTopic(JOBS);
        for (int i = 0; i < 4; i++) {
            send(JOBS, "job");
        }
        configure(ConfigResource.Type.GROUP, JOBS, "share.auto.offset.reset", "earliest");
        consumeJobs(3, Map.of(1L, AcknowledgeType.RELEASE, 2L, AcknowledgeType.REJECT));
        configure(ConfigResource.Type.GROUP, JOBS, "share.auto.offset.reset", "latest");
        send(JOBS, "job");
        send(JOBS, "job");
    }

    /// Consumes in the share group up to `lastOffset`, and returns the delivery counts by offset.
    ///
    /// @param exceptions the offsets that are not accepted
    Map<Long, Short> consumeJobs(long lastOffset, Map<Long, AcknowledgeType> exceptions) {
        var deliveries = new TreeMap<Long, Short>();
        try (var consumer =
                TestClients.of(bootstrap)
                        .with(Map.of("group.id", JOBS, "share.acknowledgement.mode", "explicit"))
                        .shareConsumer()) {
            consumer.subscribe(List.of(JOBS));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        for (var record : consumer.poll(Duration.ofMillis(200))) {
                            deliveries.put(record.offset(), record.deliveryCount().orElseThrow());
                            consumer.acknowledge(
                                    record,
                                    exceptions.getOrDefault(
                                            record.offset(), AcknowledgeType.ACCEPT));
                        }
                        return deliveries.containsKey(lastOffset);
                    });
            assertThat(consumer.commitSync().values()).allMatch(Optional::isEmpty);
        }
        return deliveries;
    }

    /// Leaves open transactions open.
    @Override
    public void close() {
        transactionalProducers.forEach(transactional -> transactional.close(Duration.ZERO));
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }
}
