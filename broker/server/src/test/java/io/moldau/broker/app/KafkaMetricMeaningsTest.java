package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The metrics with Kafka's names, whose counters the MBeans share.
class KafkaMetricMeaningsTest {
    private static InProcessNodes nodes;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        nodes =
                TestNodes.withApi(
                        directory,
                        1,
                        Map.of(
                                "offsets.topic.num.partitions",
                                "1",
                                "group.initial.rebalance.delay.ms",
                                "500"));
        var client = nodes.api(1).withToken();
        client.createTopic("empty", 1, 1, Map.of());
        client.createTopic(
                "small", 1, 1, Map.of("max.message.bytes", "200", "cleanup.policy", "compact"));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static double metric(String name, String label) {
        return nodes.api(1)
                .send("GET", "/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + "{") && line.contains('"' + label + '"'))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElse(0);
    }

    @Test
    void onlyAnInvalidRecordIsAFailedProduceRequest() {
        try (var producer = nodes.clients().with("enable.idempotence", false).producer()) {
            assertThatThrownBy(
                            producer.send(new ProducerRecord<>("small", "k", "x".repeat(300)))::get)
                    .hasCauseInstanceOf(RecordTooLargeException.class);
            assertThatThrownBy(producer.send(new ProducerRecord<>("small", "no key"))::get)
                    .hasMessageContaining("key");
        }

        assertThat(metric("kafka_server_brokertopicmetrics_failedproducerequests_total", "small"))
                .isOne();
    }

    @Test
    void anOffsetOutOfRangeIsNoFailedFetchRequest() {
        var partition = new TopicPartition("small", 0);
        try (var consumer = nodes.clients().with("auto.offset.reset", "none").consumer()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 100);
            assertThatThrownBy(() -> consumer.poll(Duration.ofMinutes(1)))
                    .isInstanceOf(OffsetOutOfRangeException.class);
        }

        assertThat(metric("kafka_server_brokertopicmetrics_totalfetchrequests_total", "small"))
                .isPositive();
        assertThat(metric("kafka_server_brokertopicmetrics_failedfetchrequests_total", "small"))
                .isZero();
    }

    private static double waitedMs(String request) {
        return metric("kafka_network_requestmetrics_totaltimems_sum", request)
                - metric("kafka_network_requestmetrics_localtimems_sum", request)
                - metric("kafka_network_requestmetrics_requestqueuetimems_sum", request)
                - metric("kafka_network_requestmetrics_responsequeuetimems_sum", request);
    }

    @Test
    void theLocalTimeOmitsTheWaitsForRecordsAndForOtherMembers() {
        try (var consumer = nodes.clients().with("group.id", "g").consumer()) {
            consumer.subscribe(List.of("empty"));
            Awaitility.await()
                    .atMost(Duration.ofSeconds(40))
                    .pollInSameThread()
                    .until(() ->
                            consumer.poll(Duration.ofMillis(50)).isEmpty()
                                    && metric(
                                                    "kafka_network_requestmetrics_totaltimems_sum",
                                                    "Fetch")
                                            > 1_500);
        }

        assertThat(waitedMs("Fetch")).isGreaterThan(400);
        assertThat(waitedMs("JoinGroup")).isGreaterThan(200);
    }
}
