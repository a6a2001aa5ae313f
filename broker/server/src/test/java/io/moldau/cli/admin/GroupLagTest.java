package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.MonitoredNodeFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Consumer lag as reported by `/metrics` and by `moldau groups describe`.
class GroupLagTest {
    private static final long HOUR_MS = 3_600_000;

    @TempDir static Path directory;
    private static MonitoredNodeFixture node;

    @BeforeAll
    static void start() throws Exception {
        node = new MonitoredNodeFixture(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static double metric(String name, String topic) throws IOException {
        var line =
                "%s{consumergroup=\"of-%s\",partition=\"0\",topic=\"%s\"} "
                        .formatted(name, topic, topic);
        return node.metrics().stream()
                .filter(l -> l.startsWith(line))
                .mapToDouble(l -> Double.parseDouble(l.substring(line.length())))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void reportsTheUnreadRecordsAndTheAgeOfTheFirst() throws Exception {
        // given
        node.run("topics", "create", "plain", "-p", "1");
        node.produce("plain", HOUR_MS, false);

        // when
        node.commit("of-plain", "plain", 4);

        // then
        assertThat(metric("kafka_consumergroup_lag", "plain")).isEqualTo(6);
        assertThat(metric("kafka_consumergroup_lag_seconds", "plain")).isBetween(3_599.0, 3_700.0);
        assertThat(node.run("groups", "describe", "of-plain", "--format", "json"))
                .contains("\"lag\":6")
                .containsPattern("\"lagSeconds\":3[67]\\d\\d");
    }

    @Test
    void isUnknownBeforeTheFirstCommit() throws Exception {
        // given
        node.run("topics", "create", "assigned", "-p", "1");
        var settings =
                Map.<String, Object>of(
                        "bootstrap.servers",
                        node.broker(),
                        "group.id",
                        "of-assigned",
                        "enable.auto.commit",
                        false);
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("assigned"));
            while (consumer.assignment().isEmpty()) {
                consumer.poll(Duration.ofMillis(50));
            }

            // when
            var json = node.run("groups", "describe", "of-assigned", "--format", "json");

            // then
            assertThat(json).contains("\"currentOffset\":null").contains("\"lag\":null");
        }
    }

    @Test
    void growsWhileTheGroupIsIdleAndFallsWhenItCommits() throws Exception {
        // given
        node.run("topics", "create", "growing", "-p", "1");
        node.produce("growing", HOUR_MS, false);
        node.commit("of-growing", "growing", 10);
        assertThat(metric("kafka_consumergroup_lag", "growing")).isZero();

        // when
        node.produce("growing", HOUR_MS, false);
        double first = metric("kafka_consumergroup_lag", "growing");
        node.produce("growing", 0, false);
        double second = metric("kafka_consumergroup_lag", "growing");
        double age = metric("kafka_consumergroup_lag_seconds", "growing");
        node.commit("of-growing", "growing", 20);

        // then
        assertThat(first).isEqualTo(10);
        assertThat(second).isEqualTo(20);
        assertThat(age).isGreaterThan(3_599);
        assertThat(metric("kafka_consumergroup_lag", "growing")).isEqualTo(10);
        assertThat(metric("kafka_consumergroup_lag_seconds", "growing")).isLessThan(600);
    }

    @Test
    void isZeroIfOnlyATransactionMarkerIsUnread() throws Exception {
        // given
        node.run("topics", "create", "moved", "-p", "1");
        node.produce("moved", HOUR_MS, true);

        // when
        node.commit("of-moved", "moved", 10);

        // then
        assertThat(metric("kafka_consumergroup_lag", "moved")).isZero();
        assertThat(metric("kafka_consumergroup_lag_seconds", "moved")).isZero();
        assertThat(node.run("groups", "describe", "of-moved", "--format", "json"))
                .contains("\"logEndOffset\":11,\"lag\":0")
                .contains("\"lagSeconds\":0");
    }

    @Test
    void excludesDeletedRecords() throws Exception {
        // given
        node.run("topics", "create", "deleted", "-p", "1");
        node.produce("deleted", HOUR_MS, false);
        node.commit("of-deleted", "deleted", 2);

        // when
        try (var admin = node.admin()) {
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition("deleted", 0),
                                    RecordsToDelete.beforeOffset(7)))
                    .all()
                    .get();
        }

        // then
        assertThat(metric("kafka_consumergroup_lag", "deleted")).isEqualTo(3);
    }
}
