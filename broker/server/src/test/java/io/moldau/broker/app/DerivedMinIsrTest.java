package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DerivedMinIsrTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String MIN_ISR = "min.insync.replicas";

    private static ConfigEntry minIsr(Admin admin, String topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return TestClients.get(admin.describeConfigs(List.of(resource)).all())
                .get(resource)
                .get(MIN_ISR);
    }

    private static void reassign(
            Admin admin, String topic, List<Integer> replicas, String expectedMinIsr)
            throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(
                                new TopicPartition(topic, 0),
                                Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        await().atMost(TIMEOUT).until(() -> minIsr(admin, topic).value().equals(expectedMinIsr));
    }

    @Test
    void theUnchosenValueFollowsTheReplicationFactor(@TempDir Path data) throws Exception {
        try (var nodes = TestNodes.withApi(data, 3, Map.of());
                var admin = nodes.clients(1).admin()) {
            var clients = nodes.clients(1);
            clients.createTopic(new NewTopic("two", Map.of(0, List.of(1, 2))));
            clients.createTopic(new NewTopic("grown", Map.of(0, List.of(1, 2))));
            clients.createTopic(new NewTopic("shrunk", Map.of(0, List.of(1, 2, 3))));
            clients.createTopic(
                    new NewTopic("chosen", Map.of(0, List.of(1, 2))).configs(Map.of(MIN_ISR, "2")));
            assertThat(minIsr(admin, "two"))
                    .matches(ConfigEntry::isDefault)
                    .extracting(ConfigEntry::value)
                    .isEqualTo("1");
            reassign(admin, "grown", List.of(1, 2, 3), "2");
            reassign(admin, "shrunk", List.of(1, 2), "1");

            nodes.kill(2);

            try (var producer = clients.producer()) {
                for (var topic : List.of("two", "grown", "shrunk")) {
                    producer.send(new ProducerRecord<>(topic, "value")).get();
                }
            }
            try (var producer =
                    clients.with(Map.of("retries", 0, "enable.idempotence", false)).producer()) {
                assertThat(producer.send(new ProducerRecord<>("chosen", "value")))
                        .failsWithin(TIMEOUT)
                        .withThrowableThat()
                        .withCauseInstanceOf(NotEnoughReplicasException.class);
            }
        }
    }
}
