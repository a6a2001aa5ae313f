package io.moldau.broker.app;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The positions of groups after the restore of one topic. The tests share one node.
class RestoredTopicOffsetsTest {
    private static final InProcessNodes NODES = new InProcessNodes();
    private static final long FIRST_MS = System.currentTimeMillis() - 3_600_000;
    @TempDir static Path directory;

    @BeforeAll
    static void start() throws IOException {
        var store = Files.createDirectory(directory.resolve("store"));
        var key = Files.writeString(directory.resolve("key"), "a".repeat(32));
        NODES.start(
                1,
                Map.of(
                        "log.dir", directory.resolve("data").toString(),
                        "admin.listen", "none",
                        "remote.storage.url", store.toUri().toString(),
                        "backup.key.file", key.toString()));
    }

    @AfterAll
    static void stop() {
        NODES.close();
    }

    private static void run(String line) {
        NODES.commands().output(line.split(" "));
    }

    /// The records are a minute apart, and have their offsets as values.
    private static void createWithFourRecords(String topic) throws Exception {
        NODES.clients().createTopic(topic, 1);
        try (var producer = NODES.clients().producer()) {
            for (int i = 0; i < 4; i++) {
                producer.send(new ProducerRecord<>(topic, 0, FIRST_MS + i * 60_000L, "", "" + i))
                        .get();
            }
        }
    }

    private static void setShareStart(String group, String topic, long offset) {
        try (var admin = NODES.clients().admin()) {
            var offsets = Map.of(new TopicPartition(topic, 0), offset);
            get(admin.alterShareGroupOffsets(group, offsets).all());
        }
    }

    private static void backUpAndDelete(String topic) {
        run("backup create");
        try (var admin = NODES.clients().admin()) {
            get(admin.deleteTopics(List.of(topic)).all());
        }
    }

    private static long position(String group, String topic) {
        var clients = NODES.clients().with("group.id", group).with("auto.offset.reset", "latest");
        try (var consumer = clients.with("enable.auto.commit", false).consumer()) {
            var partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            return consumer.position(partition);
        }
    }

    @Test
    void groupsGetTheRecordsThatTheyHadNotRead() throws Exception {
        createWithFourRecords("orders");
        NODES.clients().commit("billing", "orders", 1);
        setShareStart("workers", "orders", 2);
        backUpAndDelete("orders");

        run("backup restore --topic orders");

        assertThat(position("billing", "orders")).isEqualTo(1);
        try (var consumer = NODES.clients().with("group.id", "workers").shareConsumer()) {
            consumer.subscribe(List.of("orders"));
            var values = new ArrayList<String>();
            await().pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> values.add(record.value()));
                        return values.size() >= 2;
                    });
            assertThat(values).containsExactly("2", "3");
        }
    }

    @Test
    void noPositionIsBeyondTheRestoredRecords() throws Exception {
        createWithFourRecords("events");
        NODES.clients().commit("ahead", "events", 4);
        setShareStart("shared", "events", 4);
        backUpAndDelete("events");

        var result =
                CommandResult.of(
                        "backup restore --topic events --until %s -b %s"
                                .formatted(
                                        Instant.ofEpochMilli(FIRST_MS + 90_000),
                                        NODES.bootstrap()));
        result.assertSuccess();
        assertThat(result.text()).contains("The consumers of events must be stopped");
        try (var producer = NODES.clients().producer()) {
            producer.send(new ProducerRecord<>("events", "new")).get();
        }

        assertThat(position("ahead", "events")).isEqualTo(2);
        var image = NODES.node(1).image();
        var shared = image.shareGroups().group("shared").partitions(image.topic("events").id());
        assertThat(shared.get(0).startOffset()).isEqualTo(2);
    }

    @Test
    void aCopyWithAnotherNameGetsNoOffsets() throws Exception {
        createWithFourRecords("original");
        NODES.clients().commit("reader", "original", 1);
        run("backup create");
        NODES.clients().commit("reader", "original", 3);

        run("backup restore --topic original --as copy");

        assertThat(position("reader", "copy")).isEqualTo(4);
        assertThat(position("reader", "original")).isEqualTo(3);
    }
}
