package io.moldau.chaos.load;

import io.moldau.chaos.load.DeliveryEvent.Acknowledged;
import io.moldau.chaos.load.DeliveryEvent.Unresolved;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongToIntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Idempotent producers that run until closed and record the outcome of every send. Each sends the
/// values 1, 2, 3 and so on round-robin to the partitions, skipping a value if its partition has
/// too many records in flight.
///
/// They send a fixed number of records quickly, at the start and after each [#burst()]. In between,
/// they only probe each partition, so that a slow machine does not get more work.
public final class IdempotentProducers implements AutoCloseable {
    /// The limit is per partition, so that one stalled partition does not stop sends to the others.
    /// A client with nothing to send does not check its timeouts, so it would detect a hung node
    /// later.
    private static final int IN_FLIGHT_MAX = 100;

    private static final int BURST_RECORDS = 2_000;

    /// A pause after so many records of a burst keeps the requests small.
    private static final int RECORDS_PER_PAUSE = 10;

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String bootstrap;
    private final String topic;
    private final int partitions;
    private final Map<String, Object> overrides;
    private final Queue<DeliveryEvent> history = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLongArray lastAckNanos;
    private final AtomicLongArray longestGapNanos;
    private final AtomicLongArray newestAckedSendNanos;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong bursts = new AtomicLong(1);
    private volatile int burstRecords = BURST_RECORDS;
    private volatile boolean stopping;
    private long probeIntervalNs = PROBE_INTERVAL_NS;
    private LongToIntFunction paddingBytes = _ -> 0;

    public IdempotentProducers(String bootstrap, String topic, int partitions) {
        this(bootstrap, topic, partitions, Map.of());
    }

    /// @param overrides additional producer settings; `client.id` is used as the prefix of the
    ///   producers' names
    public IdempotentProducers(
            String bootstrap, String topic, int partitions, Map<String, Object> overrides) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.overrides = overrides;
        this.partitions = partitions;
        this.lastAckNanos = new AtomicLongArray(partitions);
        this.longestGapNanos = new AtomicLongArray(partitions);
        this.newestAckedSendNanos = new AtomicLongArray(partitions);
        resetGaps();
    }

    /// Sets the time between two probes of a partition. Call before [#start].
    public void probeEvery(Duration interval) {
        probeIntervalNs = interval.toNanos();
    }

    /// Adds a header to each record for whose value the size is not 0. Call before [#start].
    public void pad(LongToIntFunction bytesByValue) {
        paddingBytes = bytesByValue;
    }

    public void start(int count) {
        for (int i = 0; i < count; i++) {
            var name = overrides.getOrDefault("client.id", "producer") + "-" + i;
            threads.add(Thread.ofPlatform().name(name).start(() -> run(name)));
        }
    }

    /// Lets each producer begin a burst, which replaces the rest of its last one. A fault should
    /// follow while the burst is being sent.
    public void burst() {
        burst(BURST_RECORDS);
    }

    /// For a longer operation. A producer sends at most 2,000 records per second.
    public void burst(int recordsPerProducer) {
        burstRecords = recordsPerProducer;
        bursts.incrementAndGet();
        threads.forEach(LockSupport::unpark);
    }

    private void run(String name) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("acks", "all");
        settings.put("enable.idempotence", "true");
        settings.put("reconnect.backoff.max.ms", "100");
        settings.putAll(overrides);
        settings.put("client.id", name);
        var permitsByPartition =
                IntStream.range(0, partitions).mapToObj(_ -> new Semaphore(IN_FLIGHT_MAX)).toList();
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new LongSerializer())) {
            long burst = 0;
            int remaining = 0;
            for (long value = 1; !stopping; value++) {
                if (burst != bursts.get()) {
                    burst = bursts.get();
                    remaining = burstRecords;
                }
                var permits = permitsByPartition.get((int) (value % partitions));
                if (permits.tryAcquire()) {
                    send(producer, name, value, permits);
                    remaining--;
                }
                if (value % (remaining > 0 ? RECORDS_PER_PAUSE : partitions) == 0) {
                    LockSupport.parkNanos(remaining > 0 ? PAUSE_NS : probeIntervalNs);
                }
            }
        } catch (RuntimeException e) {
            failures.add(name + ": " + e); // A producer that stops would hide later failures.
        }
    }

    private void send(
            KafkaProducer<String, Long> producer, String name, long value, Semaphore permits) {
        int partition = (int) (value % partitions);
        var record = new ProducerRecord<>(topic, partition, name, value);
        int padding = paddingBytes.applyAsInt(value);
        if (padding > 0) {
            record.headers().add("padding", new byte[padding]);
        }
        long sentNanos = System.nanoTime();
        var _ =
                producer.send(
                        record,
                        (metadata, failure) -> {
                            permits.release();
                            recordOutcome(name, partition, value, metadata, failure);
                            if (failure == null) {
                                recordAck(partition, sentNanos);
                            }
                        });
    }

    private void recordOutcome(
            String name, int partition, long value, RecordMetadata metadata, Exception failure) {
        var partitionName = topic + "-" + partition;
        if (failure == null) {
            history.add(new Acknowledged(name, partitionName, value, metadata.offset()));
            acknowledged.incrementAndGet();
        } else {
            history.add(new Unresolved(name, partitionName, value));
            failures.add("%s value %s: %s".formatted(name, value, failure));
        }
    }

    private void recordAck(int partition, long sentNanos) {
        long now = System.nanoTime();
        newestAckedSendNanos.accumulateAndGet(partition, sentNanos, Math::max);
        long gap = now - lastAckNanos.getAndSet(partition, now);
        longestGapNanos.accumulateAndGet(partition, gap, Math::max);
    }

    /// Returns the longest time that any partition has gone without an acknowledgement since
    /// [#resetGaps()], including the current gap.
    public Duration longestGap() {
        long now = System.nanoTime();
        long longest = 0;
        for (int i = 0; i < partitions; i++) {
            longest = Math.max(longest, longestGapNanos.get(i));
            longest = Math.max(longest, now - lastAckNanos.get(i));
        }
        return Duration.ofNanos(longest);
    }

    /// Returns true if every partition has acknowledged a record that was sent after `sinceNanos`.
    ///
    /// @param sinceNanos a value of [System#nanoTime()]
    public boolean allAcknowledgedSince(long sinceNanos) {
        return IntStream.range(0, partitions)
                .allMatch(i -> newestAckedSendNanos.get(i) - sinceNanos > 0);
    }

    /// Restarts the measurement of [#longestGap()].
    public void resetGaps() {
        long now = System.nanoTime();
        for (int i = 0; i < partitions; i++) {
            lastAckNanos.set(i, now);
            longestGapNanos.set(i, 0);
        }
    }

    public long acknowledgedCount() {
        return acknowledged.get();
    }

    /// Returns all errors. None is expected, because the producers retry for two minutes.
    public List<String> failures() {
        return List.copyOf(failures);
    }

    public List<DeliveryEvent> history() {
        return List.copyOf(history);
    }

    /// Stops sending and waits until every send has completed.
    @Override
    public void close() {
        stopping = true;
        for (var thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
