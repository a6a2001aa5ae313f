package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuietCompactionTest {
    private static final int NODES = 2;

    @TempDir private Path directory;

    @Test
    void aDeletedKeyLeavesTheFilesOfEveryReplicaWithoutFurtherWrites() throws Exception {
        try (var nodes = new InProcessNodes()) {
            nodes.startAll(NODES, number -> settings(nodes, number));
            until(() -> nodes.areReady(NODES));
            try (var clients = TieredClients.of(nodes.node(1))) {
                var topic =
                        new NewTopic("users", 1, (short) NODES)
                                .configs(Map.of("cleanup.policy", "compact"));
                clients.admin().createTopics(List.of(topic)).all().get();
                try (var producer = clients.producer(Map.of())) {
                    producer.send(record("anna", "her address")).get();
                    producer.send(record("bert", "his address")).get();
                    producer.send(record("anna", null)).get();
                }
            }
            assertThat(files(1)).contains("anna", "her address");

            until(() -> {
                nodes.advanceClock(Duration.ofHours(2));
                return !(files(1) + files(2)).contains("anna");
            });

            assertThat(List.of(files(1), files(2)))
                    .allSatisfy(text ->
                            assertThat(text).contains("his address").doesNotContain("her address"));
        }
    }

    private Map<String, String> settings(InProcessNodes nodes, int number) {
        var settings = new HashMap<>(nodes.joinSettings(number, NODES));
        settings.put("log.dir", directory.resolve("node" + number).toString());
        settings.put("log.cleaner.backoff.ms", "20");
        settings.put("log.retention.check.interval.ms", "20");
        settings.put("log.segment.delete.delay.ms", "0");
        return settings;
    }

    /// The key is an integer with the bytes of the name.
    private static ProducerRecord<Integer, byte[]> record(String name, String value) {
        return new ProducerRecord<>(
                "users",
                ISO_8859_1.encode(name).getInt(),
                value == null ? null : value.getBytes(ISO_8859_1));
    }

    /// Returns the content of all files of a replica.
    private String files(int node) {
        var text = new StringBuilder();
        try (var files = Files.list(directory.resolve("node" + node).resolve("users-0"))) {
            for (var file : files.toList()) {
                text.append(Files.readString(file, ISO_8859_1));
            }
            return text.toString();
        } catch (NoSuchFileException _) { // The node has renamed a file.
            return files(node);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
