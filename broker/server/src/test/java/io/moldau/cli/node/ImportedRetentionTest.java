package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.exit.StartupException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The first start of an import, which does not have the retention settings of Kafka's file.
class ImportedRetentionTest {
    @TempDir Path directory;
    private KraftNodes nodes;

    @BeforeEach
    void createNodes() {
        nodes = new KraftNodes(directory);
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    private void importSegment(int... agesInDays) {
        var kafka = new KafkaDirectoryFixture(directory.resolve("kafka"), 1);
        kafka.topic("orders", 1);
        for (int days : agesInDays) {
            long timeMs = System.currentTimeMillis() - Duration.ofDays(days).toMillis();
            var record = new SimpleRecord(timeMs, new byte[1], new byte[1]);
            kafka.append("orders-0", MemoryRecords.withRecords(Compression.NONE, record));
        }
        kafka.shutDown();
        var result = kafka.importTo(directory.resolve("node1"));
        assertThat(result.status()).as(result.output()).isZero();
    }

    private void start(String... lines) {
        nodes.configure(1, "broker,controller", lines);
        nodes.start(1);
    }

    @Test
    void everyStartWithoutKafkasSettingsStops() {
        importSegment(3);
        var settings = Map.of("log.dirs", directory.resolve("node1").toString());

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> InProcessNodes.startNode(settings).close())
                    .isInstanceOf(StartupException.class)
                    .hasMessageContainingAll("orders", "--config", "log.retention.hours=168");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.retention.hours=168", "log.cleanup.policy=compact"})
    void segmentThatKafkasDefaultWouldHaveDeletedNeedsASetting(String setting) {
        importSegment(30);

        assertThatThrownBy(() -> start(nodes.voters(1))).hasMessageContaining("orders");

        start(nodes.voters(1), setting);
        assertThat(nodes.node(1).image().topic("orders")).isNotNull();
    }

    @Test
    void kafkaWithTheDefaultRetentionNeedsNoSetting() {
        importSegment(10, 5);

        start(nodes.voters(1));

        assertThat(nodes.node(1).image().topic("orders")).isNotNull();
    }
}
