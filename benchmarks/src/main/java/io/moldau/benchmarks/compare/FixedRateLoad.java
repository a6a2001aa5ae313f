package io.moldau.benchmarks.compare;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// A producer at a fixed rate and a consumer of its records, each on its own thread. Each value
/// starts with the record's sequence number.
///
/// Latency counts from the time a record was due, so a stalled producer does not hide a delay. Read
/// the results only after [#finish()].
final class FixedRateLoad implements AutoCloseable {
    private static final int DELIVERY_TIMEOUT_S = 30;

    private final int rate;
    private final long startNs;
    private final long[] acknowledgedNs;
    private final long[] receivedNs;
    private final long[] oversleptNs;
    private final AtomicInteger received = new AtomicInteger();
    private final AtomicReference<Exception> firstError = new AtomicReference<>();
    private final Thread sender;
    private final Thread receiver;
    private volatile boolean sending = true;
    private volatile boolean receiving = true;
    private volatile long lastAcknowledgedNs;
    private int sent;

    /// Starts the load, which ends by itself after `maxSeconds`.
    FixedRateLoad(
            Clients clients,
            List<TopicPartition> partitions,
            int rate,
            int maxSeconds,
            int recordBytes,
            Map<String, ?> producerSettings) {
        this.rate = rate;
        this.acknowledgedNs = new long[rate * maxSeconds];
        this.receivedNs = new long[rate * maxSeconds];
        this.oversleptNs = new long[rate * maxSeconds];
        var topic = partitions.getFirst().topic();
        var values = RecordSender.values(recordBytes);
        var consumer = clients.consumer(partitions, Map.of());
        consumer.seekToEnd(partitions);
        partitions.forEach(consumer::position);
        var producer = clients.producer(producerSettings);
        // Fetch the metadata before the clock starts.
        producer.partitionsFor(topic);
        this.startNs = System.nanoTime();
        this.lastAcknowledgedNs = startNs;
        this.receiver = start("receiver", () -> receive(consumer));
        this.sender = start("sender", () -> send(producer, topic, values));
    }

    private Thread start(String name, Runnable work) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .start(() -> {
                    try {
                        work.run();
                    } catch (RuntimeException e) {
                        firstError.compareAndSet(null, e);
                    }
                });
    }

    private long dueNs(int sequence) {
        return startNs + sequence * 1_000_000_000L / rate;
    }

    private void send(KafkaProducer<byte[], byte[]> producer, String topic, byte[][] values) {
        for (; sent < acknowledgedNs.length && sending; sent++) {
            int sequence = sent;
            while (dueNs(sequence) - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNs(sequence) - System.nanoTime());
                oversleptNs[sequence] = System.nanoTime() - dueNs(sequence);
            }
            var value = values[sequence % values.length].clone();
            ByteBuffer.wrap(value).putInt(sequence);
            var _ =
                    producer.send(
                            new ProducerRecord<>(topic, value),
                            (_, error) -> {
                                if (error == null) {
                                    acknowledgedNs[sequence] = System.nanoTime();
                                    lastAcknowledgedNs = acknowledgedNs[sequence];
                                } else {
                                    firstError.compareAndSet(null, error);
                                }
                            });
        }
        producer.flush();
    }

    private void receive(KafkaConsumer<byte[], byte[]> consumer) {
        while (receiving) {
            for (var record : consumer.poll(Clients.POLL_TIMEOUT)) {
                receivedNs[sequence(record)] = System.nanoTime();
                received.incrementAndGet();
            }
        }
    }

    static int sequence(ConsumerRecord<byte[], byte[]> record) {
        return ByteBuffer.wrap(record.value()).getInt();
    }

    /// Returns whether the last acknowledgement arrived after `timeNs`.
    boolean acknowledgedAfter(long timeNs) {
        return lastAcknowledgedNs - timeNs > 0;
    }

    /// Stops sending, checks that every record was acknowledged and received, and returns their
    /// number.
    int finish() throws InterruptedException {
        sending = false;
        sender.join();
        long flushedNs = System.nanoTime();
        while (received.get() < sent && Measurement.secondsSince(flushedNs) < DELIVERY_TIMEOUT_S) {
            Thread.sleep(10);
        }
        receiving = false;
        receiver.join();
        var error = firstError.get();
        if (error != null) {
            throw new IllegalStateException("a client failed: " + error, error);
        }
        Measurement.expect("records received", sent, received.get());
        Measurement.expect(
                "distinct records received",
                sent,
                Arrays.stream(receivedNs).filter(time -> time != 0).count());
        return sent;
    }

    Latencies acknowledgementLatencies(int firstSequence) {
        return latencies(acknowledgedNs, firstSequence);
    }

    /// Returns the latencies of the records that were due in an interval.
    Latencies acknowledgementLatencies(long fromNs, long toNs) {
        var latencies = new Latencies();
        for (int i = 0; i < sent; i++) {
            if (dueNs(i) - fromNs >= 0 && dueNs(i) - toNs < 0) {
                latencies.add(acknowledgedNs[i] - dueNs(i));
            }
        }
        return latencies;
    }

    Latencies endToEndLatencies(int firstSequence) {
        return latencies(receivedNs, firstSequence);
    }

    private Latencies latencies(long[] eventsNs, int firstSequence) {
        var latencies = new Latencies();
        for (int i = firstSequence; i < sent; i++) {
            latencies.add(eventsNs[i] - dueNs(i));
        }
        return latencies;
    }

    /// Returns the longest delay with which the sending thread woke up. No broker causes it, except
    /// by using the cores, so it shows the stalls of the machine and of the client's JVM.
    double longestOversleepMs(int firstSequence) {
        return Arrays.stream(oversleptNs).skip(firstSequence).max().orElse(0) / 1e6;
    }

    double acknowledgementGapMs(long fromNs) {
        return Latencies.longestGapMs(Arrays.copyOf(acknowledgedNs, sent), fromNs);
    }

    double deliveryGapMs(long fromNs) {
        return Latencies.longestGapMs(Arrays.copyOf(receivedNs, sent), fromNs);
    }

    @Override
    public void close() {
        sending = false;
        receiving = false;
        sender.interrupt();
        try {
            // The consumer can be closed only after its thread has left poll().
            receiver.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
