package io.moldau.chaos.workload;

import io.moldau.chaos.history.OperationValue;
import io.moldau.cli.common.ByteClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/// Reads a set of keys from the beginning to the last acknowledged or polled record that is still
/// in the log, after all producers have stopped.
final class FinalRead {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    private final WorkloadContext context;
    private final List<Integer> keys;
    private final long deadlineNanos;
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private volatile boolean complete;

    /// @param deadlineNanos in terms of [System#nanoTime()]
    FinalRead(WorkloadContext context, List<Integer> keys, long deadlineNanos) {
        this.context = context;
        this.keys = List.copyOf(keys);
        this.deadlineNanos = deadlineNanos;
    }

    /// Starts reading on a new thread.
    Thread start(String name) {
        return Thread.ofPlatform().name(name).start(() -> run(name));
    }

    private void run(String name) {
        while (!complete && System.nanoTime() < deadlineNanos) {
            var settings = ClientSettings.consumer(context.config(), name);
            settings.put("max.poll.records", "2000");
            var consumer = ByteClients.consumer(settings);
            try {
                read(consumer, context.history().newProcess());
            } finally {
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
            if (!complete) {
                Threads.pause(POLL_TIMEOUT); // An unreadable log may be repaired before the retry.
            }
        }
    }

    private void read(KafkaConsumer<byte[], byte[]> consumer, int process) {
        var partitions = keys.stream().map(context.keys()::partition).toList();
        var value = new OperationValue.Keys(context.keys().keysOf(partitions));
        context.history().invoke(process, "assign", value);
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        positions.clear();
        context.history().succeed(process, "assign", value);
        while (!isComplete() && System.nanoTime() < deadlineNanos) {
            var records = context.poll(consumer, process, POLL_TIMEOUT);
            if (records == null) {
                return;
            }
            for (var partition : records.partitions()) {
                positions.put(partition, records.records(partition).getLast().offset() + 1);
            }
        }
        complete = isComplete();
    }

    private boolean isComplete() {
        return keys.stream()
                .allMatch(key ->
                        positions.getOrDefault(context.keys().partition(key), 0L)
                                >= context.keys().readableEnd(key));
    }

    /// Returns true if the read reached the last acknowledged record that is still in the log, for
    /// all its keys.
    boolean complete() {
        return complete;
    }
}
