package io.moldau.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class PrintedOffsetTrackerTest {
    @Test
    void theNextOwnerOfAPartitionRepeatsNoDeliveredRecord() {
        var partition = new TopicPartition("orders", 0);
        try (var consumer = new MockConsumer<String, String>("earliest")) {
            consumer.assign(Set.of(partition));
            var progress = new PrintedOffsetTracker(consumer);
            for (int i = 0; i < 5; i++) {
                progress.onPrinted(new ConsumerRecord<>("orders", 0, i, "", ""), (i + 1) * 10L);
                progress.commitSoon(() -> 45);
            }

            progress.onPartitionsRevoked(Set.of(partition));

            assertThat(consumer.committed(Set.of(partition)).get(partition).offset()).isEqualTo(4);
        }
    }
}
