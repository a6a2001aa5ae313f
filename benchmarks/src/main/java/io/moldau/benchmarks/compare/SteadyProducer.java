package io.moldau.benchmarks.compare;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Sends records of 1,000 bytes without keys to one topic at a fixed rate, with the client's
/// default settings. Latency counts from the time a record was due.
final class SteadyProducer {
    private final KafkaProducer<byte[], byte[]> producer;
    private volatile Latencies latencies = new Latencies();
    private final AtomicReference<Exception> firstError = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean stopping;

    SteadyProducer(Clients clients, String topic, int rate) {
        producer = clients.producer(Map.of());
        producer.partitionsFor(topic);
        thread = Thread.ofPlatform().name("producer").daemon().start(() -> run(topic, rate));
    }

    private void run(String topic, int rate) {
        var value = new byte[1000];
        long startNanos = System.nanoTime();
        for (long sent = 0; !stopping; sent++) {
            long dueNanos = startNanos + TimeUnit.SECONDS.toNanos(sent) / rate;
            while (dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            var _ =
                    producer.send(
                            new ProducerRecord<>(topic, value),
                            (_, error) -> {
                                latencies.add(System.nanoTime() - dueNanos);
                                firstError.compareAndSet(null, error);
                            });
        }
    }

    void beginMeasurement() {
        latencies = new Latencies();
    }

    /// Returns the latencies.
    ///
    /// @throws IllegalStateException if a record was not acknowledged
    Latencies stop() throws InterruptedException {
        stopping = true;
        thread.join();
        producer.close();
        if (firstError.get() != null) {
            throw new IllegalStateException("a record was not acknowledged", firstError.get());
        }
        return latencies;
    }
}
