package io.moldau.chaos.load;

import io.moldau.chaos.load.DeliveryEvent.Found;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Reads back a topic after a run.
public final class ProducedRecordReader {
    private static final Duration POLL = Duration.ofMillis(200);

    private ProducedRecordReader() {}

    /// Reads all partitions of a topic that [IdempotentProducers] wrote, from the beginning to the
    /// end offset.
    public static List<DeliveryEvent> readBack(String bootstrap, String topic, int partitionCount) {
        return readBack(bootstrap, topic, partitionCount, Map.of());
    }

    /// @param overrides additional consumer settings
    public static List<DeliveryEvent> readBack(
            String bootstrap, String topic, int partitionCount, Map<String, Object> overrides) {
        var found = new ArrayList<DeliveryEvent>();
        read(bootstrap, topic, partitionCount, overrides, Map.of(), found::add);
        return found;
    }

    /// @param startOffsets by the name of the partition; the others are read from the beginning
    static void read(
            String bootstrap,
            String topic,
            int partitionCount,
            Map<String, Object> overrides,
            Map<String, Long> startOffsets,
            Consumer<Found> found) {
        var settings = new HashMap<>(overrides);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("auto.offset.reset", "earliest");
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer())) {
            var partitions =
                    IntStream.range(0, partitionCount)
                            .mapToObj(i -> new TopicPartition(topic, i))
                            .toList();
            consumer.assign(partitions);
            for (var partition : partitions) {
                var offset = startOffsets.get(partition.toString());
                if (offset != null) {
                    consumer.seek(partition, offset);
                }
            }
            var endOffsets = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(tp -> consumer.position(tp) < endOffsets.get(tp))) {
                consumer.poll(POLL).forEach(record -> found.accept(toEvent(record)));
            }
        }
    }

    static Found toEvent(ConsumerRecord<String, Long> record) {
        return new Found(
                record.topic() + "-" + record.partition(),
                record.key(),
                record.value(),
                record.offset());
    }
}
