package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.RECORD_BYTES;
import static io.moldau.broker.app.TieredClients.record;
import static io.moldau.broker.app.TieredClients.until;
import static org.apache.kafka.common.config.ConfigResource.Type.GROUP;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests tiered storage on one node with real clients.
class TieredStorageClientsTest {
    @TempDir static Path directory;
    private static Path store;
    private static BrokerNode node;
    private static TieredClients clients;

    @BeforeAll
    static void start() throws IOException {
        store = directory.resolve("store");
        node =
                InProcessNodes.startNode(
                        DataFixture.settings(
                                TieredClients.settings(store), directory.resolve("data")));
        clients = TieredClients.of(node);
    }

    @AfterAll
    static void stop() {
        clients.close();
        node.close();
    }

    private static void create(String topic, String... settings) throws Exception {
        clients.create(topic, List.of(node.nodeId()), settings);
    }

    /// Creates a topic of which only the last segment is local.
    private static void fill(String topic, int records) throws Exception {
        create(topic);
        clients.produce(topic, 0, records);
        clients.awaitLocalStart(topic, records / 10 * 10L);
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private static List<Path> segments(String topic) throws IOException {
        return TieredClients.segments(store, node, topic);
    }

    @Test
    void consumerReadsMoreRemoteRecordsThanTheCacheHolds() throws Exception {
        fill("long", 185);

        assertThat(clients.readAll("long")).isEqualTo(numbers(0, 185));
        assertThat(clients.offset("long", OffsetSpec.earliest())).isZero();
        assertThat(clients.offset("long", OffsetSpec.latestTiered())).isEqualTo(179);
        assertThat(clients.offset("long", OffsetSpec.earliestPendingUpload())).isEqualTo(180);
        assertThat(TieredClients.objects(directory.resolve("data/remote-cache")))
                .hasSizeBetween(1, 8);
    }

    @Test
    void abortedTransactionsStayHiddenAcrossSegmentsFromConsumersAndShareGroups() throws Exception {
        create("txn");
        var committed = new ArrayList<Integer>();
        try (var producer = clients.producer(Map.of("transactional.id", "txn"))) {
            producer.initTransactions();
            for (int transaction = 0; transaction < 5; transaction++) {
                producer.beginTransaction();
                for (int i = 13 * transaction; i < 13 * (transaction + 1); i++) {
                    producer.send(record("txn", i, System.currentTimeMillis())).get();
                }
                if (transaction % 2 == 0) {
                    producer.commitTransaction();
                    committed.addAll(numbers(13 * transaction, 13 * (transaction + 1)));
                } else {
                    producer.abortTransaction();
                }
            }
        }
        clients.awaitLocalStart("txn", 60);

        assertThat(clients.readAll("txn")).isEqualTo(committed);
        assertThat(share("txn", "by_duration:PT1H", committed.size())).isEqualTo(committed);
    }

    private static List<Integer> share(String topic, String reset, int count) throws Exception {
        clients.alter(
                GROUP,
                topic,
                "share.auto.offset.reset=" + reset,
                "share.isolation.level=read_committed");
        var received = new ArrayList<Integer>();
        try (var member =
                new KafkaShareConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                clients.bootstrap(),
                                "group.id",
                                topic,
                                "fetch.max.wait.ms",
                                50),
                        new IntegerDeserializer(),
                        new ByteArrayDeserializer())) {
            member.subscribe(List.of(topic));
            until(() -> {
                member.poll(Duration.ofMillis(50)).forEach(record -> received.add(record.key()));
                return received.size() >= count;
            });
        }
        return received;
    }

    @Test
    void timestampsAreFoundInRemoteRecordsThatAreOutOfOrder() throws Exception {
        create("time");
        try (var producer = clients.producer(Map.of("linger.ms", 0))) {
            for (int i = 0; i < 45; i++) {
                producer.send(record("time", i, i == 23 ? 9_000 : 1_000 + i)).get();
            }
        }
        clients.awaitLocalStart("time", 40);

        assertThat(clients.offset("time", OffsetSpec.forTimestamp(1_012))).isEqualTo(12);
        assertThat(clients.offset("time", OffsetSpec.forTimestamp(1_042))).isEqualTo(23);
        assertThat(clients.offset("time", OffsetSpec.maxTimestamp())).isEqualTo(23);
        deleteRecords("time", 24);
        assertThat(clients.offset("time", OffsetSpec.forTimestamp(0))).isEqualTo(24);
        assertThat(clients.offset("time", OffsetSpec.forTimestamp(1_042))).isEqualTo(42);
        assertThat(clients.offset("time", OffsetSpec.maxTimestamp())).isEqualTo(44);
    }

    private static long deleteRecords(String topic, long offset) throws Exception {
        var partition = new TopicPartition(topic, 0);
        return clients.admin()
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                .lowWatermarks()
                .get(partition)
                .get()
                .lowWatermark();
    }

    @Test
    void deleteRecordsRemovesRemoteAndLocalRecordsAndUploadsContinue() throws Exception {
        fill("delete", 35);

        assertThat(deleteRecords("delete", 14)).isEqualTo(14);
        assertThat(clients.readAll("delete")).isEqualTo(numbers(14, 35));
        until(() -> segments("delete").size() == 2);
        assertThat(deleteRecords("delete", 33)).isEqualTo(33);
        until(() -> segments("delete").isEmpty());
        clients.produce("delete", 35, 55);
        clients.awaitLocalStart("delete", 50);
        assertThat(clients.readAll("delete")).isEqualTo(numbers(33, 55));
    }

    @Test
    void sizeRetentionCountsRecordsThatAreLocalAndRemoteOnce() throws Exception {
        create("size", "local.retention.bytes=-2");
        clients.produce("size", 0, 65);
        until(() -> clients.offset("size", OffsetSpec.latestTiered()) == 59);

        clients.alter(TOPIC, "size", "retention.bytes=" + 30 * RECORD_BYTES);

        until(() -> segments("size").size() == 3);
        assertThat(clients.readAll("size")).isEqualTo(numbers(30, 65));
    }

    @Test
    void timeRetentionDeletesTheObjectsOfOldRecords() throws Exception {
        create("age");
        try (var producer = clients.producer(Map.of("linger.ms", 0))) {
            for (int i = 0; i < 20; i++) {
                producer.send(record("age", i, 1_000)).get();
            }
        }
        clients.produce("age", 20, 45);
        clients.awaitLocalStart("age", 40);

        clients.alter(TOPIC, "age", "retention.ms=3600000", "local.retention.ms=3600000");

        until(() -> segments("age").size() == 2);
        assertThat(clients.readAll("age")).isEqualTo(numbers(20, 45));
    }

    @Test
    void disablingDeletesTheRemoteRecordsOnlyIfThatIsConfirmed() throws Exception {
        fill("disable", 25);

        assertThatThrownBy(() -> clients.alter(TOPIC, "disable", "remote.storage.enable=false"))
                .hasCauseInstanceOf(InvalidConfigurationException.class);
        assertThat(clients.readAll("disable")).isEqualTo(numbers(0, 25));
        clients.alter(
                TOPIC,
                "disable",
                "remote.storage.enable=false",
                "remote.log.delete.on.disable=true");
        until(() -> segments("disable").isEmpty());
        assertThat(clients.readAll("disable")).isEqualTo(numbers(20, 25));
        clients.alter(TOPIC, "disable", "remote.storage.enable=true");
        clients.produce("disable", 25, 35);
        clients.awaitLocalStart("disable", 30);
        assertThat(clients.readAll("disable")).isEqualTo(numbers(20, 35));
    }

    @Test
    void changedByteInAnObjectIsReportedInsteadOfReturned() throws Exception {
        fill("corrupt", 15);
        var object = segments("corrupt").getFirst();
        byte[] bytes = Files.readAllBytes(object);
        bytes[7] ^= 1; // The base offset, which the batch's own CRC does not cover.
        Files.write(object, bytes);

        assertThatThrownBy(() -> clients.readAll("corrupt"))
                .isInstanceOf(KafkaException.class)
                .hasMessageContaining("corrupt");
        clients.produce("corrupt", 15, 25);
        deleteRecords("corrupt", 10);
        assertThat(clients.readAll("corrupt")).isEqualTo(numbers(10, 25));
    }
}
