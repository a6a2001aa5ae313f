package io.moldau.chaos.workload;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Determines the log end offsets after all producers have stopped. Acknowledged records beyond
/// them are lost, so consumers must not wait for those records.
final class LogEndOffsetCheck {
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(500);

    private LogEndOffsetCheck() {}

    /// Waits until every log reaches its last acknowledged offset. On timeout, records the actual
    /// log end offsets in `keys`.
    ///
    /// @param timeout the time that a new leader may need to advance its high watermark
    /// @return true if all logs reached it; false if one did not, or if the brokers did not respond
    ///   in time
    static boolean await(Consumer<?, ?> consumer, KeySpace keys, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        var ends = fetchEndOffsets(consumer, keys);
        while (!coverAcknowledged(keys, ends)) {
            if (System.nanoTime() >= deadline) {
                ends.forEach((partition, end) -> keys.onLogEnd(keys.key(partition), end));
                return false;
            }
            Threads.pause(RETRY_BACKOFF);
            ends = fetchEndOffsets(consumer, keys);
        }
        return true;
    }

    private static Map<TopicPartition, Long> fetchEndOffsets(
            Consumer<?, ?> consumer, KeySpace keys) {
        try {
            return consumer.endOffsets(keys.partitions());
        } catch (KafkaException e) {
            return Map.of();
        }
    }

    private static boolean coverAcknowledged(KeySpace keys, Map<TopicPartition, Long> ends) {
        return keys.partitions().stream()
                .allMatch(partition ->
                        ends.getOrDefault(partition, -1L)
                                >= keys.acknowledgedEnd(keys.key(partition)));
    }
}
