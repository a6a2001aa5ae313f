package io.moldau.cli.admin;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Fetches the first record that a group has not consumed in each partition. Offsets alone show
/// neither its age nor whether it exists: transaction markers and records removed by compaction
/// also occupy offsets.
final class FirstUnreadRecords {
    /// One batch per partition is sufficient.
    static final Map<String, ?> SETTINGS =
            Map.of("max.partition.fetch.bytes", 1, "auto.offset.reset", "none");

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The first unread record of a partition.
    ///
    /// @param offset its offset, or the log end offset if there is none
    /// @param timestampMs its timestamp, or -1 if there is none
    record FirstRecord(long offset, long timestampMs) {
        long lag(long end) {
            return Math.max(0, end - offset);
        }

        /// Returns 0 if there is no unread record.
        long ageSeconds(long nowMs) {
            return timestampMs < 0
                    ? 0
                    : TimeUnit.MILLISECONDS.toSeconds(Math.max(0, nowMs - timestampMs));
        }
    }

    private FirstUnreadRecords() {}

    /// Omits the partitions that the principal may not read or whose fetch times out.
    ///
    /// @param settings consumer settings; the consumer joins no group
    /// @param from the offset to fetch from, by partition
    /// @param ends the log end offsets of the same partitions
    static Map<TopicPartition, FirstRecord> fetch(
            Properties settings, Map<TopicPartition, Long> from, Map<TopicPartition, Long> ends) {
        var found = new HashMap<TopicPartition, FirstRecord>();
        from.forEach((partition, offset) -> {
            if (offset >= ends.get(partition)) {
                found.put(partition, new FirstRecord(ends.get(partition), -1));
            }
        });
        if (found.size() == from.size()) {
            return found;
        }
        try (var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var pending = new HashMap<>(from);
            pending.keySet().removeAll(found.keySet());
            consumer.assign(pending.keySet());
            pending.forEach(consumer::seek);
            long deadline = System.nanoTime() + TIMEOUT_NANOS;
            while (!pending.isEmpty() && System.nanoTime() - deadline < 0) {
                pollOnce(consumer, ends, found);
                pending.keySet().removeAll(found.keySet());
            }
        } catch (KafkaException _) {
            return found; // The caller can still compute the lag from the offsets.
        }
        return found;
    }

    private static void pollOnce(
            KafkaConsumer<byte[], byte[]> consumer,
            Map<TopicPartition, Long> ends,
            Map<TopicPartition, FirstRecord> found) {
        var records = consumer.poll(POLL_TIMEOUT);
        for (var partition : consumer.assignment()) {
            if (found.containsKey(partition)) {
                continue;
            }
            var fetched = records.records(partition);
            if (!fetched.isEmpty()) {
                var first = fetched.getFirst();
                found.put(
                        partition, new FirstRecord(first.offset(), Math.max(0, first.timestamp())));
            } else if (consumer.position(partition) >= ends.get(partition)) {
                found.put(partition, new FirstRecord(ends.get(partition), -1));
            }
        }
        consumer.pause(found.keySet().stream().filter(consumer.assignment()::contains).toList());
    }
}
