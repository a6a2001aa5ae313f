package io.moldau.chaos.clean;

import static java.util.stream.Collectors.toMap;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Reads a compacted partition and checks that offsets, and the values of each key, only increase.
public final class CompactedTopicReader implements AutoCloseable {
    private final TopicPartition partition;
    private final KafkaConsumer<String, byte[]> consumer;
    private final Map<String, Long> latestValues = new HashMap<>();
    private final StringBuilder orderViolations = new StringBuilder();
    private long lastOffset = -1;
    private long count;

    public CompactedTopicReader(String bootstrap, String topic) {
        partition = new TopicPartition(topic, 0);
        var settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("auto.offset.reset", "earliest");
        settings.put("reconnect.backoff.max.ms", "100");
        consumer =
                new KafkaConsumer<>(
                        settings, new StringDeserializer(), new ByteArrayDeserializer());
        consumer.assign(List.of(partition));
        consumer.seekToBeginning(List.of(partition));
    }

    /// Polls once, for at most 100 ms.
    public void poll() {
        consumer.poll(Duration.ofMillis(100)).forEach(this::onRecord);
    }

    private void onRecord(ConsumerRecord<String, byte[]> record) {
        var text = new String(record.value(), StandardCharsets.ISO_8859_1);
        long value = Long.parseLong(text.substring(0, text.indexOf(' ')));
        var previous = latestValues.put(record.key(), value);
        if (previous != null && previous >= value) {
            orderViolations.append(
                    "%s: %s after %s at %s%n"
                            .formatted(record.key(), value, previous, record.offset()));
        }
        if (record.offset() <= lastOffset) {
            orderViolations.append("offset %s after %s%n".formatted(record.offset(), lastOffset));
        }
        lastOffset = record.offset();
        count++;
    }

    /// Reads up to the current end offset.
    public CompactedTopicReader readAll() {
        long end = consumer.endOffsets(List.of(partition)).get(partition);
        while (consumer.position(partition) < end) {
            poll();
        }
        return this;
    }

    /// Returns the latest value of each key.
    public Map<String, Long> latestValues() {
        return latestValues.entrySet().stream()
                .collect(toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    public long count() {
        return count;
    }

    /// Describes the records that were read out of order; empty if there were none.
    public String orderViolations() {
        return orderViolations.toString();
    }

    @Override
    public void close() {
        consumer.close();
    }
}
