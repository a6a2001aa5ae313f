package io.moldau.chaos.disk;

import io.moldau.chaos.workload.Threads;
import io.moldau.testing.TestClients;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// A Java producer with the default delivery timeout that writes large, numbered records to one
/// partition and tracks the offset at which each was acknowledged.
final class LargeRecordProducer implements AutoCloseable {
    private static final int VALUE_BYTES = 8 * 1024;

    private final String bootstrap;
    private final TopicPartition partition;
    private final ConcurrentMap<Long, Long> numberByOffset = new ConcurrentHashMap<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final Thread thread;
    private final long pauseNanos;
    private volatile boolean stopping;

    /// @param recordsPerSecond the maximum number of records per second
    LargeRecordProducer(String bootstrap, String topic, int recordsPerSecond) {
        this.pauseNanos = TimeUnit.SECONDS.toNanos(1) / recordsPerSecond;
        this.bootstrap = bootstrap;
        this.partition = new TopicPartition(topic, 0);
        this.thread = Thread.ofPlatform().name("big-records").start(this::run);
    }

    private void run() {
        var random = new Random(7);
        try (var producer =
                TestClients.of(bootstrap)
                        .with(
                                Map.of(
                                        "acks",
                                        "all",
                                        "buffer.memory",
                                        4 << 20,
                                        "max.block.ms",
                                        120_000,
                                        "linger.ms",
                                        2))
                        .bytesProducer()) {
            for (long number = 0; !stopping; number++) {
                var value = new byte[VALUE_BYTES];
                random.nextBytes(value);
                ByteBuffer.wrap(value).putLong(number);
                LockSupport.parkNanos(pauseNanos);
                long sent = number;
                var _ =
                        producer.send(
                                new ProducerRecord<>(partition.topic(), 0, null, value),
                                (metadata, failure) -> {
                                    if (failure == null) {
                                        numberByOffset.put(metadata.offset(), sent);
                                        acknowledged.incrementAndGet();
                                    } else {
                                        failures.add(failure);
                                    }
                                });
            }
        } catch (RuntimeException e) {
            failures.add(e);
        }
    }

    long acknowledgedCount() {
        return acknowledged.get();
    }

    List<Exception> failures() {
        return List.copyOf(failures);
    }

    /// Returns the offsets, from `offset` on, at which the acknowledged record is missing or
    /// different.
    List<Long> missingOffsets(long offset) {
        var expected = Map.copyOf(numberByOffset);
        var actual = read();
        return expected.entrySet().stream()
                .filter(entry -> entry.getKey() >= offset)
                .filter(entry -> !entry.getValue().equals(actual.get(entry.getKey())))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /// Reads the whole partition and returns the record numbers by offset.
    private Map<Long, Long> read() {
        try (var consumer =
                TestClients.of(bootstrap).with("auto.offset.reset", "earliest").bytesConsumer()) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            var actual = new HashMap<Long, Long>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(record ->
                                actual.put(
                                        record.offset(),
                                        ByteBuffer.wrap(record.value()).getLong()));
            }
            return actual;
        }
    }

    @Override
    public void close() {
        stopping = true;
        Threads.join(thread);
    }
}
