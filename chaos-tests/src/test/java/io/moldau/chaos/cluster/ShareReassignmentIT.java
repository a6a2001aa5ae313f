package io.moldau.chaos.cluster;

import static io.moldau.chaos.cluster.ClusterView.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/// Tests a share consumer during a reassignment that changes the leader epoch but not the leader.
class ShareReassignmentIT {
    private static final String TOPIC = "jobs";
    private static final String GROUP = "workers";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void acknowledgesARecordThatWasAcquiredBeforeAReplicaWasRemoved() {
        try (var cluster = AcceptanceSupport.startCluster("share-reassignment", 3);
                var view = new ClusterView(cluster.bootstrap());
                var producer =
                        new KafkaProducer<>(
                                Map.of("bootstrap.servers", cluster.bootstrap()),
                                new StringSerializer(),
                                new StringSerializer());
                var consumer =
                        new KafkaShareConsumer<>(
                                Map.of(
                                        "bootstrap.servers",
                                        cluster.bootstrap(),
                                        "group.id",
                                        GROUP,
                                        "share.acknowledgement.mode",
                                        "explicit"),
                                new StringDeserializer(),
                                new StringDeserializer())) {
            view.create(new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3))));
            startAtEarliest(view);
            consumer.subscribe(List.of(TOPIC));
            var _ = producer.send(new ProducerRecord<>(TOPIC, "first"));
            var held = next(consumer);

            var target = Optional.of(new NewPartitionReassignment(List.of(1, 3)));
            get(
                    view.admin()
                            .alterPartitionReassignments(
                                    Map.of(new TopicPartition(TOPIC, 0), target))
                            .all());
            view.awaitIsr(TOPIC, 2);
            var _ = producer.send(new ProducerRecord<>(TOPIC, "second"));
            producer.flush();
            consumer.acknowledge(held);

            assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
            assertThat(next(consumer).value()).isEqualTo("second");
        }
    }

    private static void startAtEarliest(ClusterView view) {
        var entry = new ConfigEntry("share.auto.offset.reset", "earliest");
        var change = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
        var group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
        get(view.admin().incrementalAlterConfigs(Map.of(group, List.of(change))).all());
    }

    private static ConsumerRecord<String, String> next(
            KafkaShareConsumer<String, String> consumer) {
        return await("a record")
                .atMost(TIMEOUT)
                .pollInSameThread()
                .until(() -> consumer.poll(Duration.ofMillis(100)), records -> !records.isEmpty())
                .iterator()
                .next();
    }
}
