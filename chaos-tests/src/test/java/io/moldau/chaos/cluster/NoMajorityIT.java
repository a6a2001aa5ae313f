package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// With two of three nodes down, the third cannot change metadata but still serves the partitions
/// that it leads.
@Tag(Tier.FULL)
class NoMajorityIT {
    private static final String TOPIC = "here";
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

    @Test
    void existingPartitionsAreServedAndANewGroupStartsWhenTheQuorumReturns() throws Exception {
        try (var cluster = AcceptanceSupport.startCluster("no-majority", 3);
                var view = new ClusterView(cluster.bootstrap())) {
            // given
            view.awaitNodes(3);
            view.create(new NewTopic(TOPIC, Map.of(0, List.of(1))));
            send(cluster.bootstrap(), "before");
            cluster.node(2).kill();
            cluster.node(3).kill();

            // when
            send(cluster.bootstrap(), "during");
            var read = new ArrayList<String>();
            try (var standalone = consumer(cluster.bootstrap(), Optional.empty());
                    var member = consumer(cluster.bootstrap(), Optional.of("new-group"))) {
                standalone.assign(List.of(new TopicPartition(TOPIC, 0)));
                pollUntil(2, standalone, read);

                // then: the errors that the first poll encounters are all retriable
                member.subscribe(List.of(TOPIC, "to-be-created"));
                assertThat(member.poll(POLL)).isEmpty();
                cluster.node(2).start();
                cluster.node(3).start();
                pollUntil(4, member, read);
            }
            assertThat(read).containsExactly("before", "during", "before", "during");
        }
    }

    /// Adds the values that the consumer receives to `values`, until it has `count` elements.
    private static void pollUntil(
            int count, KafkaConsumer<String, String> consumer, List<String> values) {
        await().pollInSameThread()
                .atMost(READ_TIMEOUT)
                .untilAsserted(() -> {
                    consumer.poll(POLL).forEach(record -> values.add(record.value()));
                    assertThat(values).hasSizeGreaterThanOrEqualTo(count);
                });
    }

    private static void send(String bootstrap, String value) throws Exception {
        try (var producer =
                TestClients.of(bootstrap)
                        .with(Map.of("acks", "all", "enable.idempotence", false))
                        .producer()) {
            producer.send(new ProducerRecord<>(TOPIC, value)).get();
        }
    }

    private static KafkaConsumer<String, String> consumer(
            String bootstrap, Optional<String> group) {
        var settings =
                new HashMap<String, Object>(
                        Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest"));
        group.ifPresent(id -> settings.put("group.id", id));
        return TestClients.of(settings).consumer();
    }
}
