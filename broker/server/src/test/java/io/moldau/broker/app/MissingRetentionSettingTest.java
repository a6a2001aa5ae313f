package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.exit.StartupException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Nodes that kept records for longer than the default, and start without that setting.
class MissingRetentionSettingTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String UNLIMITED = "log.retention.ms=-1";

    @TempDir Path data;
    private final InProcessNodes nodes = new InProcessNodes();

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    /// @param pairs separated by spaces
    private static Map<String, String> with(Map<String, String> base, String pairs) {
        var settings = new HashMap<>(base);
        for (var pair : pairs.split(" ", -1)) {
            if (!pair.isEmpty()) {
                var parts = pair.split("=", 2);
                settings.put(parts[0], parts[1]);
            }
        }
        return settings;
    }

    private void start(String pairs) {
        var base = Map.of("log.dirs", data.toString(), "log.retention.check.interval.ms", "50");
        nodes.start(1, with(base, pairs));
    }

    private Map<String, String> member(int id, String pairs) {
        var own = " node.id=%s".formatted(id);
        var settings = with(nodes.joinSettings(id, 3), pairs + own);
        settings.put("log.dirs", data.resolve("node" + id).toString());
        return settings;
    }

    private void produceOldRecord(String overrides) throws Exception {
        long timeMs = System.currentTimeMillis() - Duration.ofDays(30).toMillis();
        try (var admin = nodes.clients().admin();
                var producer = nodes.clients().producer()) {
            var topic = new NewTopic("orders", 1, (short) 1).configs(with(Map.of(), overrides));
            admin.createTopics(List.of(topic)).all().get();
            producer.send(new ProducerRecord<>("orders", 0, timeMs, "key", "value")).get();
        }
    }

    private long startOffset() throws Exception {
        try (var admin = nodes.clients().admin()) {
            return admin.listOffsets(Map.of(ORDERS, OffsetSpec.earliest()))
                    .partitionResult(ORDERS)
                    .get()
                    .offset();
        }
    }

    private void setUnlimitedForTheCluster() throws Exception {
        var change =
                new AlterConfigOp(
                        new ConfigEntry("log.retention.ms", "-1"), AlterConfigOp.OpType.SET);
        var cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
        try (var admin = nodes.clients().admin()) {
            admin.incrementalAlterConfigs(Map.of(cluster, List.of(change))).all().get();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.ms=-1, '', ''",
        "log.retention.hours=8760, '', ''",
        "log.cleanup.policy=compact, '', ''",
        "log.retention.ms=-1, log.retention.hours=168, ''",
        "log.cleaner.min.compaction.lag.ms=86400000, '', cleanup.policy=compact"
    })
    void startStopsBeforeItDeletes(String missing, String remaining, String overrides)
            throws Exception {
        start(missing + " " + remaining);
        produceOldRecord(overrides);
        nodes.stop(1);

        assertThatThrownBy(() -> start(remaining))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(missing, "orders");

        start(missing + " " + remaining);
        assertThat(startOffset()).isZero();
    }

    @Test
    void shorterValueUnderAnotherNameApplies() throws Exception {
        start(UNLIMITED);
        produceOldRecord("");
        nodes.stop(1);

        start("log.retention.hours=168");

        await().until(() -> startOffset() == 1);
    }

    @ParameterizedTest
    @CsvSource({"log.retention.ms=-1, retention.ms=-1", "log.retention.hours=1, ''"})
    void settingMayGoIfNoTopicLosesRecords(String missing, String overrides) throws Exception {
        start(missing);
        produceOldRecord(overrides);
        nodes.stop(1);

        start("");

        assertThat(nodes.node(1).currentConfig().topic(Map.of()).retentionMs())
                .isEqualTo(Duration.ofDays(7).toMillis());
    }

    /// Nodes that restart together would each rely on the others' earlier reports.
    @Test
    void firstNodeOfARollingRestartStopsUntilTheClusterHasTheSetting() throws Exception {
        nodes.startAll(3, id -> member(id, UNLIMITED));
        produceOldRecord("");
        nodes.stop(3);

        assertThatThrownBy(() -> nodes.start(3, member(3, ""))).hasMessageContaining(UNLIMITED);

        setUnlimitedForTheCluster();
        nodes.start(3, member(3, ""));
        assertThat(startOffset()).isZero();
    }

    @Test
    void lastNodeWithTheSettingIsNotRemovedUntilTheClusterHasIt() throws Exception {
        nodes.startAll(3, id -> member(id, id == 3 ? UNLIMITED : ""));
        produceOldRecord("");
        nodes.stop(3);

        try (var admin = nodes.clients().admin()) {
            assertThatThrownBy(() -> admin.unregisterBroker(3).all().get())
                    .hasMessageContaining(UNLIMITED);

            setUnlimitedForTheCluster();
            admin.unregisterBroker(3).all().get();
        }
    }
}
