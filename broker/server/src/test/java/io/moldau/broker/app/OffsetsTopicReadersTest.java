package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tools that read `__consumer_offsets` once, up to its end. A group with one offset has two
/// records.
class OffsetsTopicReadersTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition COPY =
            new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);

    private InProcessNodes nodes;
    private KafkaConsumer<String, String> reader;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        nodes =
                TestNodes.withApi(
                        directory,
                        1,
                        Map.of(
                                "offsets.topic.num.partitions",
                                "1",
                                "group.share.heartbeat.interval.ms",
                                "50",
                                "group.share.min.heartbeat.interval.ms",
                                "50"));
        nodes.api(1).withToken().createTopic(ORDERS.topic(), 1, 1, Map.of());
        nodes.clients().commit("a", ORDERS, 1);
        reader = nodes.clients().with("fetch.max.wait.ms", "0").consumer();
    }

    @AfterEach
    void stop() {
        reader.close();
        nodes.close();
    }

    @Test
    void theEndOffsetCoversEveryEarlierCommit() throws Exception {
        assertThat(reader.endOffsets(List.of(COPY))).containsEntry(COPY, 2L);

        nodes.clients().commit("a", ORDERS, 2);

        assertThat(reader.endOffsets(List.of(COPY))).containsEntry(COPY, 3L);
    }

    @Test
    void theFirstFetchReturnsTheCurrentState() throws Exception {
        var _ = reader.endOffsets(List.of(COPY));
        nodes.clients().commit("b", ORDERS, 1);
        reader.assign(List.of(COPY));
        reader.seek(COPY, 0);

        assertThat(reader.poll(Duration.ofMinutes(1))).hasSize(4);
    }

    @Test
    @Tag(Tier.FULL)
    void aShareConsumerStartsTheCopy() throws Exception {
        var earliest =
                new AlterConfigOp(
                        new ConfigEntry("share.auto.offset.reset", "earliest"),
                        AlterConfigOp.OpType.SET);
        try (var admin = nodes.clients().admin()) {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.GROUP, "audit"),
                                    List.of(earliest)))
                    .all()
                    .get();
        }
        var _ = reader.partitionsFor(COPY.topic());

        try (var member = nodes.clients().with("group.id", "audit").shareConsumer()) {
            member.subscribe(List.of(COPY.topic()));

            assertThat(member.poll(Duration.ofSeconds(30))).isNotEmpty();
        }
    }
}
