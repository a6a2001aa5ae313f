package io.moldau.benchmarks.compare;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Producers and consumers of one topic, each on its own thread. A value starts with the time at
/// which the record was due, so a stalled producer does not hide a delay.
final class PubSubLoad {
    static final int UNLIMITED = 0;

    private static final int CLIENTS = 4;
    private static final int RECORD_BYTES = 1024;
    private static final int BATCH_BYTES = 128 * 1024;

    /// The progress and the results of one call of [#run].
    static final class Interval {
        final Latencies endToEnd = new Latencies();
        final Latencies acknowledgements = new Latencies();
        private final AtomicInteger received = new AtomicInteger();
        private final long startNs = System.nanoTime();
        private final int records;
        private final int rate;
        private volatile long lastReceivedNs = startNs;

        private Interval(int records, int rate) {
            this.records = records;
            this.rate = rate;
        }

        double recordsPerSecond() {
            return records * 1e9 / (lastReceivedNs - startNs);
        }

        private long dueNs(int sequence) {
            return rate == UNLIMITED ? startNs : startNs + sequence * 1_000_000_000L / rate;
        }
    }

    private final String topic;
    private final byte[][] values = RecordSender.values(RECORD_BYTES);
    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    private final List<KafkaConsumer<byte[], byte[]>> consumers = new ArrayList<>();

    PubSubLoad(Clients clients, String topic, int partitionCount, int lingerMs) {
        this.topic = topic;
        var partitions = Clients.partitions(topic, partitionCount);
        for (int i = 0; i < CLIENTS; i++) {
            var producer =
                    clients.producer(Map.of("batch.size", BATCH_BYTES, "linger.ms", lingerMs));
            // Fetch the metadata before the clock starts.
            producer.partitionsFor(topic);
            producers.add(producer);
            var assigned =
                    partitions.subList(
                            i * partitionCount / CLIENTS, (i + 1) * partitionCount / CLIENTS);
            consumers.add(clients.consumer(assigned, Map.of()));
        }
    }

    /// Sends records and waits until all are acknowledged and received.
    ///
    /// @param rate records per second of all producers together; [#UNLIMITED] records no latencies
    Interval run(int records, int rate) throws InterruptedException, ExecutionException {
        var interval = new Interval(records, rate);
        try (var executor = Executors.newFixedThreadPool(2 * CLIENTS)) {
            var tasks = new ExecutorCompletionService<Void>(executor);
            for (int i = 0; i < CLIENTS; i++) {
                int client = i;
                var _ = tasks.submit(() -> receive(consumers.get(client), interval));
                var _ = tasks.submit(() -> send(client, interval));
            }
            try {
                for (int i = 0; i < 2 * CLIENTS; i++) {
                    tasks.take().get();
                }
            } finally {
                executor.shutdownNow();
            }
        }
        Measurement.expect("records received", records, interval.received.get());
        return interval;
    }

    private Void send(int client, Interval interval) throws InterruptedException {
        var producer = producers.get(client);
        var firstError = new AtomicReference<Exception>();
        for (int i = client; i < interval.records && firstError.get() == null; i += CLIENTS) {
            long dueNs = interval.dueNs(i);
            awaitTime(dueNs);
            // The producer copies the value before send() returns. The number of values is a
            // multiple of CLIENTS, so no two producers use the same one.
            var value = values[i % values.length];
            ByteBuffer.wrap(value).putLong(dueNs);
            var _ =
                    producer.send(
                            new ProducerRecord<>(topic, value),
                            (_, error) -> {
                                if (error != null) {
                                    firstError.compareAndSet(null, error);
                                } else if (interval.rate != UNLIMITED) {
                                    interval.acknowledgements.add(System.nanoTime() - dueNs);
                                }
                            });
        }
        producer.flush();
        var error = firstError.get();
        if (error != null) {
            throw new IllegalStateException("a send failed: " + error, error);
        }
        return null;
    }

    private static void awaitTime(long dueNs) throws InterruptedException {
        do {
            LockSupport.parkNanos(dueNs - System.nanoTime());
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        } while (dueNs - System.nanoTime() > 0);
    }

    private static Void receive(KafkaConsumer<byte[], byte[]> consumer, Interval interval)
            throws TimeoutException {
        while (interval.received.get() < interval.records) {
            var records = consumer.poll(Clients.POLL_TIMEOUT);
            long nowNs = System.nanoTime();
            if (interval.rate != UNLIMITED) {
                for (var record : records) {
                    interval.endToEnd.add(nowNs - ByteBuffer.wrap(record.value()).getLong());
                }
            }
            if (!records.isEmpty()) {
                interval.lastReceivedNs = nowNs;
                interval.received.addAndGet(records.count());
            } else if (Measurement.secondsSince(interval.lastReceivedNs) > Clients.TIMEOUT_S) {
                throw new TimeoutException(
                        "received only %s of %s records"
                                .formatted(interval.received, interval.records));
            }
        }
        return null;
    }
}
