package io.moldau.cli.admin;

import io.moldau.cli.common.CliException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/// Reads the one partition that is assigned to a consumer up to an offset, and fails if the
/// position stops advancing.
final class PartitionReader {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    private final Consumer<byte[], byte[]> consumer;
    private final TopicPartition partition;
    private final long endOffset;

    PartitionReader(Consumer<byte[], byte[]> consumer, TopicPartition partition, long endOffset) {
        this.consumer = consumer;
        this.partition = partition;
        this.endOffset = endOffset;
    }

    boolean hasMore() {
        return consumer.position(partition) < endOffset;
    }

    /// Waits until the position has advanced. The result can be empty, as after a transaction
    /// marker.
    List<ConsumerRecord<byte[], byte[]>> poll() {
        long position = consumer.position(partition);
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < STALL_TIMEOUT.toNanos()) {
            var records = consumer.poll(POLL_TIMEOUT).records(partition);
            if (consumer.position(partition) != position) {
                return records.stream().filter(record -> record.offset() < endOffset).toList();
            }
        }
        throw CliException.failure(
                "Offset %s of %s has been unreadable for a minute; run the command again."
                        .formatted(position, partition));
    }
}
