package io.moldau.cli.link;

import static io.moldau.broker.app.RegistryTestClient.record;
import static io.moldau.cli.link.LinkNode.eventually;
import static io.moldau.cli.link.LinkNode.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Failbacks after a promotion that has returned to a cut, so that both clusters save records.
@Tag(Tier.FULL)
class FailbackAfterCutTest {
    private static final Map<String, String> REGISTRY =
            Map.of("schema.registry.listen", "127.0.0.1:0");

    @TempDir Path directory;
    @AutoClose private ProxiedCluster first;
    @AutoClose private ProxiedCluster second;

    /// The throttle keeps the standby from copying all of a large transaction, and so from a later
    /// cut.
    private void startWithLastCut(String... topics) throws Exception {
        first = new ProxiedCluster(directory.resolve("first"), 1, REGISTRY);
        second = new ProxiedCluster(directory.resolve("second"), 1, REGISTRY);
        first.node.createTopic("large", Map.of());
        for (var topic : topics) {
            first.node.createTopic(topic, Map.of());
            first.node.produce(topic, "common");
        }
        second.standByFor(first);
        second.node.run("link resume dr --throttle 20000");
        try (var producer = begin("large")) {
            for (int i = 0; i < 300; i++) {
                send(producer, "large", "x".repeat(20_000));
            }
            for (var topic : topics) {
                send(producer, topic, "partial");
            }
            producer.commitTransaction();
        }
        for (var topic : topics) {
            second.node.awaitRecords(topic, "0=common", "1=partial");
        }
    }

    private KafkaProducer<String, String> begin(String transactionalId) {
        var producer =
                first.node.producer(Map.of("transactional.id", transactionalId, "linger.ms", "0"));
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    private void awaitCopy(String topic, long offset) {
        eventually().until(() -> second.node.reportedOffset(topic) == offset);
    }

    @Test
    void eachSavedRecordIsExportedByOneCluster() throws Exception {
        startWithLastCut("orders", "replaced");
        var spanning = begin("spanning");
        send(spanning, "orders", "copied");
        awaitCopy("orders", 4);
        first.node.produce("replaced", "plain");
        var log = directory.resolve("first/node1/replaced-0/00000000000000000000.log");
        var synced = Files.readAllBytes(log);
        first.node.produce("replaced", "unsynced");
        awaitCopy("replaced", 5);
        first.setConnected(second, false);
        int schemaId = first.node.registry().add("orders-value", record("lost"), "");
        send(spanning, "orders", "not-copied");
        spanning.commitTransaction();
        spanning.close(Duration.ZERO);
        first.node.awaitRecords("orders", "0=common", "1=partial", "3=copied", "4=not-copied");
        first.nodes.stop(1);
        Files.write(log, synced);
        first.nodes.start(1);
        first.node.produce("replaced", "replacement");
        second.promote();
        assertThat(second.node.savedValues("orders")).containsExactly("partial", "copied");
        first.setConnected(second, true);

        first.node.run("link failback dr");

        assertThat(first.node.savedValues("orders"))
                .containsExactly("partial", "copied", "not-copied");
        assertThat(
                        first.node
                                .run("strays export orders")
                                .lines()
                                .filter(line -> line.startsWith("{")))
                .allMatch(line -> line.contains("\"committed\""));
        assertThat(second.node.run("strays export orders --list")).contains("Found no lost");
        assertThat(first.node.savedValues("replaced"))
                .containsExactly("partial", "plain", "replacement");
        assertThat(second.node.savedValues("replaced")).containsExactly("unsynced");
        for (var topic : List.of("orders", "replaced")) {
            assertThat(first.node.read(topic)).containsExactly("0=common");
        }
        for (var node : List.of(first.node, second.node)) {
            assertThat(
                            node.registry()
                                    .send("GET /schemas/ids/" + schemaId + "?subject=orders-value"))
                    .contains("'lost'");
        }
        assertThat(second.node.image().links().rewinds().all())
                .allMatch(rewind -> rewind.getDropsCount() == 0);
    }
}
