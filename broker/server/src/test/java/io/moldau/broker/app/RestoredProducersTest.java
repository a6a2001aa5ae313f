package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import io.moldau.env.FreePorts;
import io.moldau.metadata.FeatureLevel;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A running producer writes to a log that has copied batches with its producer ID.
@Tag(Tier.FULL)
class RestoredProducersTest {
    @TempDir Path directory;
    private final InProcessNodes nodes = new InProcessNodes();

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Map<String, String> settings(int number) {
        var settings = new HashMap<String, String>();
        settings.put("log.dir", directory.resolve("data" + number).toString());
        settings.put("topic.trash.retention.ms", "600000");
        settings.put("admin.listen", "127.0.0.1:" + FreePorts.next());
        return settings;
    }

    private Map<String, String> storeSettings() throws IOException {
        var settings = new HashMap<>(TieredClients.settings(directory.resolve("store")));
        var key = Files.writeString(directory.resolve("key"), "a".repeat(32));
        settings.put("backup.key.file", key.toString());
        return settings;
    }

    private void startClusterWithStore() throws IOException {
        var store = storeSettings();
        nodes.startAll(
                2,
                number -> {
                    var settings = settings(number);
                    settings.putAll(nodes.joinSettings(number, 2));
                    settings.putAll(store);
                    return settings;
                });
        until(() -> nodes.areReady(2));
    }

    private void run(String line) {
        CommandResult.of(line + " -b 127.0.0.1:" + nodes.node(1).listeners().getFirst().port())
                .assertSuccess();
    }

    private static void create(TieredClients clients, String topic) throws Exception {
        clients.admin().createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    private static void send(KafkaProducer<Integer, byte[]> producer, String topic, int... numbers)
            throws Exception {
        for (int number : numbers) {
            producer.send(new ProducerRecord<>(topic, 0, number, new byte[1])).get();
        }
    }

    private static void commit(KafkaProducer<Integer, byte[]> producer, String topic, int number)
            throws Exception {
        producer.beginTransaction();
        send(producer, topic, number);
        producer.commitTransaction();
    }

    private void moveToOtherNode(TieredClients clients, String topic) throws Exception {
        var image = nodes.node(1).image();
        int leader = image.partition(topic, 0).leader();
        var target = image.nodes().keySet().stream().filter(id -> id != leader).toList();
        clients.admin()
                .alterPartitionReassignments(
                        Map.of(
                                new TopicPartition(topic, 0),
                                Optional.of(new NewPartitionReassignment(target))))
                .all()
                .get();
        until(() -> nodes.node(1).image().partition(topic, 0).replicas().equals(target));
    }

    @Test
    void aNewReplicaOfARestoredTopicStoresTheRecordsOfItsFormerProducers() throws Exception {
        startClusterWithStore();
        try (var clients = TieredClients.of(nodes.node(1), nodes.node(2));
                var idempotent = clients.producer(Map.of());
                var transactional = clients.producer(Map.of("transactional.id", "billing"))) {
            create(clients, "orders");
            transactional.initTransactions();
            send(idempotent, "orders", 0, 1, 2);
            commit(transactional, "orders", 3);
            run("backup create");
            run("backup restore --topic orders --as copy");

            moveToOtherNode(clients, "copy");
            send(idempotent, "copy", 4);
            moveToOtherNode(clients, "copy");
            send(idempotent, "copy", 5, 6);
            commit(transactional, "copy", 7);

            until(() -> clients.readAll("copy").contains(7));
            assertThat(clients.readAll("copy")).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
        }
    }

    @Test
    void aTieredTopicThatIsRestoredTwiceHasNoneOfItsFormerProducers() throws Exception {
        startClusterWithStore();
        try (var clients = TieredClients.of(nodes.node(1), nodes.node(2));
                var producer = clients.producer(Map.of("linger.ms", 0))) {
            clients.create(
                    "orders", List.of(Collections.min(nodes.node(1).image().nodes().keySet())));
            for (int i = 0; i < 12; i++) {
                producer.send(TieredClients.record("orders", i, System.currentTimeMillis())).get();
            }
            clients.awaitLocalStart("orders", 1);
            run("backup create");
            run("backup restore --topic orders --as copy");
            moveToOtherNode(clients, "copy");
            send(producer, "copy", 12, 13, 14);
            until(() -> nodes.node(1).image().backups().state().getInheritancesCount() == 0);
            run("backup create");
            run("backup restore --topic copy --as second");

            moveToOtherNode(clients, "second");
            send(producer, "second", 15, 16, 17);

            assertThat(clients.readAll("second"))
                    .isEqualTo(IntStream.range(0, 18).boxed().toList());
        }
    }

    @Test
    void aNewReplicaOfARestoredTopicKeepsItsStartInsideABatch() throws Exception {
        startClusterWithStore();
        try (var clients = TieredClients.of(nodes.node(1), nodes.node(2));
                var producer = clients.producer(Map.of("linger.ms", 60_000))) {
            create(clients, "orders");
            for (int i = 0; i < 4; i++) {
                var _ = producer.send(new ProducerRecord<>("orders", 0, i, new byte[1]));
            }
            producer.flush();
            var deletion = Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(2));
            clients.admin().deleteRecords(deletion).all().get();
            run("backup create");
            run("backup restore --topic orders --as copy");

            moveToOtherNode(clients, "copy");

            assertThat(clients.readAll("copy")).containsExactly(2, 3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"undelete", "recover"})
    void onlyTheOriginalKnowsItsProducerWhenTheStateIsRebuiltAfter(String operation)
            throws Exception {
        var settings = settings(1);
        settings.putAll(storeSettings());
        nodes.start(1, settings);
        until(() -> nodes.areReady(1));
        try (var clients = TieredClients.of(nodes.node(1))) {
            create(clients, "orders");
            clients.produce("orders", 0, 3);
        }
        run("backup create");
        run("backup restore --topic orders --as copy");
        if (operation.equals("undelete")) {
            for (var topic : List.of("orders", "copy")) {
                run("topics delete " + topic);
                run("topics undelete " + topic);
            }
        }
        nodes.stop(1);
        var data = Path.of(settings.get("log.dir"));
        if (operation.equals("recover")) {
            CommandResult.of("recover --yes --data " + data).assertSuccess();
        }
        for (var file : TieredClients.objects(data)) {
            if (file.getFileName().toString().matches("[0-9]{20}[.]snapshot")) {
                Files.delete(file);
            }
        }

        nodes.start(1, settings);

        try (var clients = TieredClients.of(nodes.node(1))) {
            assertThat(producersOf(clients, "orders")).hasSize(1);
            assertThat(producersOf(clients, "copy")).isEmpty();
        }
    }

    /// A recovery skips a range of producer IDs, so a restore must not have moved on to that range.
    @Test
    void aRecoveryFromMetadataThatPrecedesARestoreReusesNoProducerId() throws Exception {
        var store = storeSettings();
        var settings = settings(1);
        settings.putAll(store);
        var other = settings(2);
        other.putAll(store);
        nodes.start(2, other);
        nodes.start(1, settings);
        until(() -> nodes.areReady(1));
        try (var local = TieredClients.of(nodes.node(1));
                var source = TieredClients.of(nodes.node(2))) {
            for (var clients : List.of(local, source)) {
                create(clients, "orders");
                clients.produce("orders", 0, 1);
            }
            CommandResult.of("backup create -b " + source.bootstrap()).assertSuccess();
        }
        var data = Path.of(settings.get("log.dir"));
        nodes.stop(1);
        DataFixture.copy(data, directory.resolve("old"));
        nodes.start(1, settings);
        until(() -> nodes.areReady(1));
        run(
                "backup restore --topic orders --as copy --from %s --source-cluster %s"
                        .formatted(
                                store.get("remote.storage.url"),
                                nodes.node(2).image().clusterId()));
        long lostId = idOfNewProducer();
        nodes.stop(1);
        DataFixture.remove(data);
        Files.move(directory.resolve("old"), data);
        CommandResult.of("recover --yes --data " + data).assertSuccess();
        nodes.start(1, settings);

        assertThat(idOfNewProducer()).isGreaterThan(lostId);
    }

    private long idOfNewProducer() throws Exception {
        try (var clients = TieredClients.of(nodes.node(1))) {
            clients.produce("orders", 1, 2);
            return producersOf(clients, "orders").stream()
                    .mapToLong(ProducerState::producerId)
                    .max()
                    .orElseThrow();
        }
    }

    private static List<ProducerState> producersOf(TieredClients clients, String topic)
            throws Exception {
        var partition = new TopicPartition(topic, 0);
        var result = clients.admin().describeProducers(List.of(partition));
        return result.partitionResult(partition).get().activeProducers();
    }

    /// Both clusters allocate the producer ID 0 first.
    @ParameterizedTest(name = "promoted: {0}, deleted and undeleted: {1}")
    @CsvSource({"true, false", "true, true", "false, true"})
    void aLinkedTopicStoresTheRecordsOfAProducerThatStartedBeforeTheLink(
            boolean isPromoted, boolean isUndeleted) throws Exception {
        nodes.startAll(2, this::settings);
        try (var local = TieredClients.of(nodes.node(1));
                var source = TieredClients.of(nodes.node(2));
                var early = local.producer(Map.of())) {
            create(local, "other");
            send(early, "other", 0);
            create(source, "orders");
            source.produce("orders", 0, 3);
            run("link create old --from " + source.bootstrap());
            until(() -> nodes.node(1).image().topic("orders") != null);
            until(() -> local.offset("orders", OffsetSpec.latest()) == 3);
            run(isPromoted ? "link promote old --leave-source-open" : "link pause old");
            if (isUndeleted) {
                run("topics delete orders");
                run("topics undelete orders");
            }

            send(early, "orders", 3, 4);

            assertThat(local.readAll("orders")).containsExactly(0, 1, 2, 3, 4);
        }
    }

    @Test
    void aBackupOfALinkedTopicHasTheRecordsThatWereCopied() throws Exception {
        var store = storeSettings();
        nodes.startAll(
                2,
                number -> {
                    var settings = settings(number);
                    settings.putAll(number == 1 ? store : Map.of());
                    return settings;
                });
        try (var local = TieredClients.of(nodes.node(1));
                var source = TieredClients.of(nodes.node(2))) {
            until(() -> nodes.node(1).image().featureLevel() == FeatureLevel.NEWEST);
            create(source, "orders");
            source.produce("orders", 0, 3);
            run("link create old --from " + source.bootstrap());
            until(() -> nodes.node(1).image().topic("orders") != null);
            until(() -> local.offset("orders", OffsetSpec.latest()) == 3);

            run("backup create");
            run("backup restore --topic orders --as copy");

            assertThat(local.readAll("copy")).containsExactly(0, 1, 2);
        }
    }
}
