package io.moldau.cli.records;

import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Reads the record at each start offset of a share group without acquiring it. That record is
/// unfinished, and it is the one at which an earlier run has stopped.
@NullMarked
final class NextShareRecords {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private NextShareRecords() {}

    static void read(
            ClientOptions client,
            Map<TopicPartition, SharePartitionOffsetInfo> offsets,
            Consumer<ConsumerRecord<byte[], byte[]>> action) {
        var starts = new HashMap<TopicPartition, Long>();
        offsets.forEach((partition, info) -> {
            if (info != null && info.startOffset() >= 0 && info.lag().orElse(0L) > 0) {
                starts.put(partition, info.startOffset());
            }
        });
        if (starts.isEmpty()) {
            return;
        }
        var properties = client.properties(Map.of());
        properties.remove("group.id");
        properties.put("enable.auto.commit", "false");
        properties.put("auto.offset.reset", "none");
        properties.put("fetch.max.wait.ms", "0");
        properties.put("max.poll.records", "1");
        // The group may skip an aborted record, so only a committed one is certain to be delivered.
        properties.put("isolation.level", "read_committed");
        try (var consumer = ByteClients.consumer(properties)) {
            consumer.assign(List.copyOf(starts.keySet()));
            starts.forEach(consumer::seek);
            var ends = consumer.endOffsets(starts.keySet());
            long startNanos = System.nanoTime();
            while (!starts.isEmpty()) {
                if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                    throw CliException.failure(
                            "The next record of %s could not be read to check its format, so no record was acquired. Try again."
                                    .formatted(starts.keySet().iterator().next()));
                }
                try {
                    consumer.poll(POLL_TIMEOUT).forEach(action);
                } catch (OffsetOutOfRangeException deleted) {
                    starts.keySet().removeAll(deleted.partitions());
                }
                starts.entrySet()
                        .removeIf(start ->
                                start.getValue() >= ends.getOrDefault(start.getKey(), 0L)
                                        || consumer.position(start.getKey()) > start.getValue());
                consumer.assign(List.copyOf(starts.keySet()));
            }
        }
    }
}
