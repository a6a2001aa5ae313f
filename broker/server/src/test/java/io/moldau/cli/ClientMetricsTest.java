package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's own clients with `enable.metrics.push=true`, which is their default.
class ClientMetricsTest {
    @TempDir Path directory;
    private InProcessNodes node;

    @BeforeEach
    void start() throws Exception {
        node = TestNodes.monitored(directory);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void subscribe(String metrics) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "test");
        var changes =
                List.of(
                        new AlterConfigOp(new ConfigEntry("metrics", metrics), OpType.SET),
                        new AlterConfigOp(new ConfigEntry("interval.ms", "200"), OpType.SET));
        try (var admin = node.clients().admin()) {
            admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
        }
    }

    private Map<String, Object> client(String id) {
        return Map.of("bootstrap.servers", node.bootstrap(), "client.id", id, "group.id", "g");
    }

    @Test
    void exportsPushedMetricsPerClient() throws Exception {
        subscribe("*");
        try (var producer = TestClients.of(client("billing")).producer();
                var consumer = TestClients.of(client("mails")).consumer()) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            await().untilAsserted(() -> {
                producer.send(new ProducerRecord<>("orders", "one")).get();
                consumer.poll(Duration.ofMillis(10));
                assertThat(node.metrics())
                        .anyMatch(line ->
                                line.matches(
                                        "org_apache_kafka_producer_connection_creation_total\\{client_id=\"billing\",client_instance_id=\"\\S{22}\".*}"
                                                + " \\d+\\.0"))
                        .anyMatch(line ->
                                line.startsWith(
                                        "org_apache_kafka_consumer_poll_idle_ratio_avg{client_id=\"mails\""));
            });

            assertThat(node.commands().output("clients", "--seconds", "0.1"))
                    .containsPattern("billing .* request latency \\d")
                    .containsPattern("mails .* idle [01]\\.\\d\\d");
        }
    }

    /// A client that received an empty subscription at startup must still pick up a later one.
    @Test
    void aClientWithAnEmptySubscriptionReceivesALaterOne() throws Exception {
        subscribe("");
        try (var producer = TestClients.of(client("billing")).producer()) {
            producer.send(new ProducerRecord<>("orders", "one")).get();
            assertThat(node.metrics()).noneMatch(line -> line.contains("client_id=\"billing\""));

            subscribe("org.apache.kafka.producer.record.");

            await().untilAsserted(() ->
                    assertThat(node.metrics())
                            .anyMatch(line -> line.contains("client_id=\"billing\""))
                            .noneMatch(
                                    line -> line.startsWith("org_apache_kafka_producer_request_")));
        }
    }
}
