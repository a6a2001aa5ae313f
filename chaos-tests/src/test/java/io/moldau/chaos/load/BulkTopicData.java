package io.moldau.chaos.load;

import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Writes a large amount of data to a topic and reads it back for comparison.
public final class BulkTopicData {
    private static final int RECORD_BYTES = 64 * 1024;
    private static final Duration POLL = Duration.ofMillis(200);

    private final String topic;
    private final int partitions;

    public BulkTopicData(String topic, int partitions) {
        this.topic = topic;
        this.partitions = partitions;
    }

    /// The record count and the sum of the record checksums of each partition.
    public record Content(List<Long> recordCounts, List<Long> checksums) {
        private static Content of(AtomicLongArray recordCounts, AtomicLongArray checksums) {
            return new Content(listOf(recordCounts), listOf(checksums));
        }

        private static List<Long> listOf(AtomicLongArray array) {
            return IntStream.range(0, array.length()).mapToObj(array::get).toList();
        }
    }

    /// Writes about `bytes` of incompressible data and waits until all of it is acknowledged.
    public Content write(String bootstrap, long bytes) {
        var settings =
                Map.<String, Object>of(
                        "bootstrap.servers", bootstrap, "acks", "all", "batch.size", "262144");
        var recordCounts = new AtomicLongArray(partitions);
        var checksums = new AtomicLongArray(partitions);
        var failures = new ConcurrentLinkedQueue<Exception>();
        var random = new Random(bytes);
        try (var producer = TestClients.of(settings).bytesProducer()) {
            for (long written = 0; written < bytes; written += RECORD_BYTES) {
                var value = new byte[RECORD_BYTES];
                random.nextBytes(value);
                int partition = (int) (written / RECORD_BYTES % partitions);
                accumulate(partition, value, recordCounts, checksums);
                var _ =
                        producer.send(
                                new ProducerRecord<>(topic, partition, null, value),
                                (_, failure) -> {
                                    if (failure != null) {
                                        failures.add(failure);
                                    }
                                });
            }
        }
        if (!failures.isEmpty()) {
            throw new IllegalStateException("failed to produce records", failures.peek());
        }
        return Content.of(recordCounts, checksums);
    }

    /// Reads the whole topic.
    public Content read(String bootstrap) {
        var recordCounts = new AtomicLongArray(partitions);
        var checksums = new AtomicLongArray(partitions);
        try (var consumer =
                TestClients.of(bootstrap).with("auto.offset.reset", "earliest").bytesConsumer()) {
            var topicPartitions =
                    IntStream.range(0, partitions)
                            .mapToObj(i -> new TopicPartition(topic, i))
                            .toList();
            consumer.assign(topicPartitions);
            var endOffsets = consumer.endOffsets(topicPartitions);
            while (topicPartitions.stream()
                    .anyMatch(tp -> consumer.position(tp) < endOffsets.get(tp))) {
                for (var record : consumer.poll(POLL)) {
                    accumulate(record.partition(), record.value(), recordCounts, checksums);
                }
            }
        }
        return Content.of(recordCounts, checksums);
    }

    private static void accumulate(
            int partition, byte[] value, AtomicLongArray recordCounts, AtomicLongArray checksums) {
        var crc = new CRC32C();
        crc.update(value);
        recordCounts.incrementAndGet(partition);
        checksums.addAndGet(partition, crc.getValue());
    }
}
