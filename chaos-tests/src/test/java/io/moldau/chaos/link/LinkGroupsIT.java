package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.differential.SharedKafka;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// Moves the offsets of groups between a Kafka node and a Moldau node. Each test has its own topic,
/// group and link, which all have the same name.
@Tag(Tier.FULL)
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinkGroupsIT {
    private SharedKafka kafkaNode;
    private BrokerProcess broker;
    private LinkedCluster kafka;
    private LinkedCluster moldau;

    @BeforeAll
    void startNodes() {
        kafkaNode = SharedKafka.acquire();
        broker = AcceptanceSupport.startBroker("link-groups");
        kafkaNode.awaitServing();
        kafka = new LinkedCluster(kafkaNode.bootstrap());
        moldau = new LinkedCluster(broker.bootstrap());
    }

    @AfterAll
    void stopNodes() {
        try (var _ = kafkaNode) {
            if (broker != null) {
                broker.close();
            }
        }
    }

    private void linkThreeRecords(String name) throws Exception {
        TestClients.of(kafka.bootstrap()).createTopic(name, 1);
        kafka.produce(name, "a", "b", "c");
        moldau.run("link create %s --topics %s --from %s".formatted(name, name, kafka.bootstrap()));
        moldau.run("link status %s --wait".formatted(name));
    }

    @Test
    void promotionWaitsForOffsetsInAnOpenTransaction() throws Exception {
        // given
        linkThreeRecords("pending");
        kafka.commit("pending", "pending", 1);
        try (var consumer =
                        TestClients.of(kafka.bootstrap()).with("group.id", "pending").consumer();
                var producer = kafka.beginTransaction("pending")) {
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition("pending", 0), new OffsetAndMetadata(3)),
                    consumer.groupMetadata());

            // when
            var output =
                    moldau.run(1, "link promote pending --leave-source-open --idle 0 --timeout 8");

            // then
            assertThat(output).contains("offsets in an open transaction in the source: pending");
            producer.commitTransaction();
        }
        moldau.run("link promote pending --leave-source-open --idle 0");
        assertThat(moldau.committed("pending", "pending")).isEqualTo(3);
    }

    @Test
    void reverseDoesNotRewindAGroupThatStayedOnTheSource() throws Exception {
        // given
        linkThreeRecords("stayed");
        kafka.commit("stayed", "stayed", 1);
        moldau.run("link promote stayed --leave-source-open --idle 0");
        kafka.commit("stayed", "stayed", 3);

        // when
        moldau.run("link reverse stayed");
        moldau.run("link reverse stayed --finish");

        // then
        assertThat(kafka.committed("stayed", "stayed")).isEqualTo(3);
    }

    @Test
    void shareGroupContinuesAtItsStartOffsetInBothClusters() throws Exception {
        // given
        linkThreeRecords("queue");
        var partition = new TopicPartition("queue", 0);
        try (var admin = kafka.admin()) {
            admin.alterShareGroupOffsets("queue", Map.of(partition, 1L)).all().get();
            moldau.run("link promote queue --leave-source-open --idle 0");
            moldau.run("link reverse queue");

            // when
            var received = receiveTwoRecords("queue");
            var output = moldau.run("link reverse queue --finish");

            // then
            assertThat(received).containsExactly("b", "c");
            var offsets =
                    admin.listShareGroupOffsets(Map.of("queue", new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo("queue")
                            .get();
            assertThat(offsets.get(partition).startOffset()).as(output).isEqualTo(3);
        }
    }

    private List<String> receiveTwoRecords(String name) {
        var values = new ArrayList<String>();
        try (var consumer =
                TestClients.of(moldau.bootstrap()).with("group.id", name).shareConsumer()) {
            consumer.subscribe(List.of(name));
            eventually()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> values.add(record.value()));
                        return values.size() >= 2;
                    });
            consumer.commitSync();
        }
        return values;
    }
}
