package io.moldau.chaos.features;

import io.moldau.testing.TestClients;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;

/// Follows `__consumer_offsets` from its start, as a lag monitor does.
final class OffsetsTopicReader implements AutoCloseable {
    private static final short OFFSET_COMMIT = 1;

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets = new HashMap<>();

    /// @param rack the consumer's `client.rack`
    OffsetsTopicReader(String bootstrap, String rack) {
        consumer =
                TestClients.of(bootstrap)
                        .with(
                                Map.of(
                                        "auto.offset.reset",
                                        "earliest",
                                        "client.rack",
                                        rack,
                                        "fetch.max.wait.ms",
                                        100))
                        .bytesConsumer();
        consumer.assign(
                consumer.partitionsFor(Topic.GROUP_METADATA_TOPIC_NAME).stream()
                        .map(info -> new TopicPartition(info.topic(), info.partition()))
                        .toList());
    }

    /// Reads more records, and returns the last offsets by group.
    Map<String, Map<TopicPartition, OffsetAndMetadata>> poll() {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
            var in = new ByteBufferAccessor(ByteBuffer.wrap(record.key()));
            if (in.readShort() == OFFSET_COMMIT) {
                var key = new OffsetCommitKey(in, (short) 0);
                offsets.computeIfAbsent(key.group(), _ -> new HashMap<>())
                        .compute(
                                new TopicPartition(key.topic(), key.partition()),
                                (_, _) -> record.value() == null ? null : decode(record.value()));
            }
        }
        offsets.values().removeIf(Map::isEmpty);
        return offsets;
    }

    private static OffsetAndMetadata decode(byte[] bytes) {
        var in = new ByteBufferAccessor(ByteBuffer.wrap(bytes));
        var value = new OffsetCommitValue(in, in.readShort());
        return new OffsetAndMetadata(
                value.offset(), Optional.of(value.leaderEpoch()), value.metadata());
    }

    @Override
    public void close() {
        consumer.close();
    }
}
