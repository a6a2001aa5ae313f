package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.TestClients;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Sends 200 records of 1 KB per second with `acks=all`, to each partition in turn, and measures
/// the time until each is acknowledged.
final class TimedProducer implements AutoCloseable {
    private static final long INTERVAL_MS = 5;
    private static final byte[] VALUE = new byte[1_024];
    private static final double NANOS_PER_MS = 1e6;

    private final KafkaProducer<byte[], byte[]> producer;
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final Queue<Long> tookNanos = new ConcurrentLinkedQueue<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private int sent;

    record Latencies(double p50Ms, double p99Ms) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "p50 %.1f ms, p99 %.1f ms", p50Ms, p99Ms);
        }
    }

    TimedProducer(String bootstrap, String topic, int partitions) {
        producer =
                TestClients.of(bootstrap)
                        .with("acks", "all")
                        .with("linger.ms", "0")
                        .bytesProducer();
        var _ =
                sender.scheduleAtFixedRate(
                        () -> send(topic, sent++ % partitions),
                        0,
                        INTERVAL_MS,
                        TimeUnit.MILLISECONDS);
    }

    private void send(String topic, int partition) {
        long startNanos = System.nanoTime();
        var _ =
                producer.send(
                        new ProducerRecord<>(topic, partition, null, VALUE),
                        (_, failure) -> {
                            if (failure == null) {
                                tookNanos.add(System.nanoTime() - startNanos);
                            } else {
                                failures.add(failure);
                            }
                        });
    }

    void reset() {
        tookNanos.clear();
    }

    /// Returns the latencies of the acknowledgements since the last [#reset]. No record may have
    /// failed.
    Latencies latencies() {
        assertThat(failures).isEmpty();
        var sorted = tookNanos.stream().sorted().toList();
        return new Latencies(
                sorted.get(sorted.size() / 2) / NANOS_PER_MS,
                sorted.get(sorted.size() * 99 / 100) / NANOS_PER_MS);
    }

    /// Waits for this many further acknowledgements, and returns their latencies.
    Latencies measure(int records) {
        reset();
        await("acknowledgements")
                .atMost(1, TimeUnit.MINUTES)
                .until(() -> tookNanos.size() >= records);
        return latencies();
    }

    @Override
    public void close() {
        sender.close();
        producer.close();
    }
}
