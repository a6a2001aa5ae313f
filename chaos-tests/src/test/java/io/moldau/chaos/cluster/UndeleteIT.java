package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `topic.trash.retention.ms` and `moldau topics undelete`.
@Tag(Tier.FULL)
class UndeleteIT {
    private static final String TOPIC = "orders";
    private static final String RETENTION = "topic.trash.retention.ms=";
    private static final int PARTITIONS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(100);

    @Test
    void topicDeletedUnderItsConsumersIsRestoredWithRecordsOffsetsAndSettings() throws IOException {
        try (var cluster = AcceptanceSupport.startCluster("undelete", 3, RETENTION + 3_600_000);
                var view = new ClusterView(cluster.bootstrap());
                var classic = member(cluster.bootstrap(), "classic");
                var modern = member(cluster.bootstrap(), "consumer");
                var transactional =
                        producer(cluster.bootstrap(), Map.of("transactional.id", "t"))) {
            // given
            var bootstrap = cluster.bootstrap();
            view.awaitNodes(3);
            view.create(
                    new NewTopic(TOPIC, PARTITIONS, (short) 3)
                            .configs(
                                    Map.of(
                                            "retention.ms",
                                            "86400000",
                                            "min.insync.replicas",
                                            "2")));
            produce(bootstrap, 0, 300);
            for (var member : List.of(classic, modern)) {
                member.subscribe(List.of(TOPIC));
                assertThat(poll(member, 300)).hasSize(300);
                member.commitSync();
            }
            TestClients.get(
                    view.admin()
                            .deleteRecords(
                                    Map.of(
                                            new TopicPartition(TOPIC, 0),
                                            RecordsToDelete.beforeOffset(10)))
                            .all());
            produce(bootstrap, 300, 330);
            var records = readAll(bootstrap);
            var offsets = committed(view, "classic");
            var settings = settings(view);
            transactional.initTransactions();
            transactional.beginTransaction();
            var _ = transactional.send(new ProducerRecord<>(TOPIC, 2, "key", "in a transaction"));
            transactional.flush();
            cluster.node(3).kill();
            view.awaitIsr(TOPIC, 2);

            // when
            assertThat(topics(bootstrap, "delete").exitStatus()).isZero();
            transactional.commitTransaction();
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        modern.poll(POLL);
                        return modern.assignment().isEmpty()
                                && classic.partitionsFor(TOPIC).isEmpty();
                    });
            assertThat(committed(view, "classic")).isEmpty();
            cluster.node(3).start();
            cluster.node(1).stop();
            cluster.node(1).start();
            view.awaitNodes(3);
            assertThat(TestClients.get(view.admin().listTopics().names())).isEmpty();
            for (var node : cluster.nodes()) {
                assertThat(files(node))
                        .filteredOn(name -> name.endsWith(".trash"))
                        .hasSize(PARTITIONS);
            }
            var restored = topics(bootstrap, "undelete");

            // then
            assertThat(restored.output()).contains("Restored orders");
            view.awaitFullIsr(TOPIC);
            assertThat(settings(view)).isEqualTo(settings);
            assertThat(committed(view, "classic")).isEqualTo(offsets);
            assertThat(committed(view, "consumer").keySet()).hasSize(PARTITIONS);
            await().atMost(TIMEOUT).until(() -> readAll(bootstrap).size() > records.size());
            assertThat(readAll(bootstrap))
                    .hasSize(records.size() + 1)
                    .containsAll(records)
                    .anyMatch(line -> line.endsWith("in a transaction"));
            produce(bootstrap, 330, 360);
            for (var member : List.of(classic, modern)) {
                assertThat(poll(member, 61))
                        .hasSize(61)
                        .doesNotHaveDuplicates()
                        .noneMatch(value -> value.matches("[12]?\\d?\\d"));
            }
        }
    }

    @Test
    void selectsAmongTopicsOfTheSameNameById() {
        try (var broker =
                        AcceptanceSupport.startBroker(
                                "undelete-id",
                                RETENTION + 3_600_000,
                                "admin.listen=127.0.0.1:" + AcceptanceSupport.freePort());
                var view = new ClusterView(broker.bootstrap())) {
            var bootstrap = broker.bootstrap();
            assertThat(topics(bootstrap, "undelete").output()).contains("is not in the trash");
            var first =
                    TestClients.get(
                            view.admin()
                                    .createTopics(
                                            List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                                    .topicId(TOPIC));
            produce(bootstrap, 0, 30);
            var records = readAll(bootstrap);
            delete(view);
            view.create(new NewTopic(TOPIC, PARTITIONS, (short) 1));
            produce(bootstrap, 100, 103);
            assertThat(topics(bootstrap, "undelete").output()).contains("Delete that topic first");
            delete(view);
            broker.kill();
            broker.start();
            assertThat(topics(bootstrap, "undelete").output())
                    .contains("2 topics", first.toString());

            var restored = topics(bootstrap, "undelete", "--id", first.toString());

            assertThat(restored.exitStatus()).as(restored.output()).isZero();
            assertThat(readAll(bootstrap)).isEqualTo(records);
            assertThat(CliInvocation.run("topics", "trash", "-b", bootstrap).output())
                    .contains(TOPIC)
                    .doesNotContain(first.toString());
            assertThat(topics(bootstrap, "purge").output()).contains("Purged orders");
            assertThat(CliInvocation.run("topics", "trash", "-b", bootstrap).output())
                    .contains("The trash is empty");
        }
    }

    @Test
    void expiredTopicIsPurged() {
        try (var broker = AcceptanceSupport.startBroker("undelete-expiry", RETENTION + 1_000)) {
            deleteAndAwaitPurge(broker, "topic.trash.retention.ms has passed");
        }
    }

    /// The free space is between the threshold that rejects records and the one that resumes.
    @Test
    void nearlyFullDiskEmptiesTheTrashBeforeItRejectsRecords() throws IOException {
        long free = Files.getFileStore(AcceptanceSupport.checkout()).getUsableSpace();
        try (var broker =
                AcceptanceSupport.startBroker(
                        "undelete-full",
                        RETENTION + 3_600_000,
                        "disk.min.free.bytes=" + free / 10 * 9)) {
            deleteAndAwaitPurge(broker, "is nearly full");
        }
    }

    private static void deleteAndAwaitPurge(BrokerProcess broker, String reason) {
        try (var view = new ClusterView(broker.bootstrap())) {
            view.create(new NewTopic(TOPIC, PARTITIONS, (short) 1));
            produce(broker.bootstrap(), 0, 30);

            delete(view);

            await().atMost(TIMEOUT)
                    .until(() -> broker.logText().contains("purged topic from the trash"));
            assertThat(broker.logText()).contains(reason);
            await().atMost(TIMEOUT)
                    .until(() ->
                            files(broker).stream()
                                    .noneMatch(name ->
                                            name.matches("orders.*|.*(trash|\\.offsets|-delete)")));
            assertThat(topics(broker.bootstrap(), "undelete").output())
                    .contains("is not in the trash");
        }
    }

    private static void delete(ClusterView view) {
        TestClients.get(view.admin().deleteTopics(List.of(TOPIC)).all());
    }

    private static List<String> files(BrokerProcess node) throws IOException {
        try (var files = Files.list(node.data())) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private static CliInvocation topics(String bootstrap, String command, String... options) {
        return CliInvocation.run(
                Stream.concat(
                                Stream.of("topics", command, TOPIC, "-b", bootstrap),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private static Config settings(ClusterView view) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        return TestClients.get(
                view.admin().describeConfigs(List.of(resource)).values().get(resource));
    }

    private static Map<TopicPartition, OffsetAndMetadata> committed(
            ClusterView view, String group) {
        return TestClients.get(
                view.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
    }

    private static KafkaProducer<String, String> producer(
            String bootstrap, Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap);
        return TestClients.of(all).producer();
    }

    private static void produce(String bootstrap, int from, int to) {
        try (var producer = producer(bootstrap, Map.of())) {
            for (int i = from; i < to; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        TOPIC, i % PARTITIONS, "key", String.valueOf(i)));
            }
        }
    }

    private static KafkaConsumer<String, String> consumer(
            String bootstrap, Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.putAll(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        "false",
                        "metadata.max.age.ms",
                        "1000"));
        return TestClients.of(all).consumer();
    }

    /// Returns a member of the group that is named after its protocol.
    private static KafkaConsumer<String, String> member(String bootstrap, String protocol) {
        return consumer(bootstrap, Map.of("group.id", protocol, "group.protocol", protocol));
    }

    private static List<String> poll(KafkaConsumer<String, String> consumer, int count) {
        var values = new ArrayList<String>();
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .until(() -> {
                    consumer.poll(POLL).forEach(record -> values.add(record.value()));
                    return values.size() >= count;
                });
        return values;
    }

    private static List<String> readAll(String bootstrap) {
        try (var consumer = consumer(bootstrap, Map.of())) {
            var partitions =
                    Stream.of(0, 1, 2).map(index -> new TopicPartition(TOPIC, index)).toList();
            consumer.assign(partitions);
            var ends = consumer.endOffsets(partitions);
            var lines = new ArrayList<String>();
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(POLL).forEach(record -> lines.add(describe(record)));
                        return partitions.stream()
                                .allMatch(each -> consumer.position(each) >= ends.get(each));
                    });
            return lines.stream().sorted().toList();
        }
    }

    private static String describe(ConsumerRecord<String, String> record) {
        return "%s@%s %s %s=%s"
                .formatted(
                        record.partition(),
                        record.offset(),
                        record.timestamp(),
                        record.key(),
                        record.value());
    }
}
