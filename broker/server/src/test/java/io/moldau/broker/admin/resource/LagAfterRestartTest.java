package io.moldau.broker.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.broker.app.TestNodes;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
class LagAfterRestartTest {
    /// More logs than a request has time to open.
    private static final int PARTITIONS = 1_500;

    private static final Map<String, String> SETTINGS =
            Map.of("num.io.threads", "1", "offsets.topic.num.partitions", "1");

    @Test
    void theFirstListOfGroupsHasTheLag(@TempDir Path directory) throws Exception {
        try (var nodes = TestNodes.withApi(directory, 1, SETTINGS);
                var producer = nodes.clients().producer();
                var admin = nodes.clients().admin()) {
            nodes.api(1).withToken().createTopic("t", PARTITIONS, 1, Map.of());
            var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
            var deletions = new HashMap<TopicPartition, RecordsToDelete>();
            for (int i = 0; i < PARTITIONS; i++) {
                for (int record = 0; record < 3; record++) {
                    var _ = producer.send(new ProducerRecord<>("t", i, "k", "v"));
                }
                offsets.put(new TopicPartition("t", i), new OffsetAndMetadata(1));
                if (i % 100 == 0) {
                    deletions.put(new TopicPartition("t", i), RecordsToDelete.beforeOffset(2));
                }
            }
            producer.flush();
            admin.alterConsumerGroupOffsets("g", offsets).all().get();
            admin.deleteRecords(deletions).all().get();
        }

        try (var nodes = TestNodes.withApi(directory, 1, SETTINGS)) {
            var body = nodes.api(1).send("GET", "/api/v1/groups", "").body();

            assertThat(new ObjectMapper().readTree(body).at("/items/0/lagRecords").asText())
                    .as(body)
                    .isEqualTo(Integer.toString(2 * PARTITIONS - PARTITIONS / 100));
        }
    }
}
