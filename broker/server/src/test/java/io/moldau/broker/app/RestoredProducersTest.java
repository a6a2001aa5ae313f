package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import io.moldau.env.FreePorts;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
        settings.put("admin.listen", "127.0.0.1:" + FreePorts.next());
        return settings;
    }

    private void startClusterWithStore() throws Exception {
        var store = Files.createDirectory(directory.resolve("store"));
        var key = Files.writeString(directory.resolve("key"), "a".repeat(32));
        nodes.startAll(
                2,
                number -> {
                    var settings = settings(number);
                    settings.putAll(nodes.joinSettings(number, 2));
                    settings.put("remote.storage.url", store.toUri().toString());
                    settings.put("backup.key.file", key.toString());
                    return settings;
                });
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

    /// Both clusters allocate the producer ID 0 first.
    @Test
    void aPromotedTopicStoresTheRecordsOfAProducerThatStartedBeforeTheLink() throws Exception {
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
            run("link promote old");

            send(early, "orders", 3, 4);

            assertThat(local.readAll("orders")).containsExactly(0, 1, 2, 3, 4);
        }
    }
}
