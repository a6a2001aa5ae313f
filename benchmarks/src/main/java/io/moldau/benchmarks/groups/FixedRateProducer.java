package io.moldau.benchmarks.groups;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A producer that sends one record to each partition of a topic at a fixed interval.
final class FixedRateProducer {
    private final KafkaProducer<byte[], byte[]> producer;
    private final String topic;
    private final int partitions;
    private final long periodNanos;
    private final Thread thread;
    private volatile long longestStallNanos;
    private volatile boolean stopping;

    FixedRateProducer(String bootstrap, String topic, int partitions, long periodMs) {
        this.topic = topic;
        this.partitions = partitions;
        this.periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMs);
        this.producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", bootstrap, "linger.ms", "0"),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
        this.thread = Thread.ofPlatform().name("stream").start(this::run);
    }

    private void run() {
        var value = new byte[100];
        long due = System.nanoTime();
        long last = due;
        while (!stopping) {
            long now = System.nanoTime();
            longestStallNanos = Math.max(longestStallNanos, now - last);
            last = now;
            for (int partition = 0; partition < partitions; partition++) {
                var _ = producer.send(new ProducerRecord<>(topic, partition, null, value));
            }
            due = Math.max(due + periodNanos, System.nanoTime());
            LockSupport.parkNanos(due - System.nanoTime());
        }
    }

    /// Returns the longest interval between two rounds of sends.
    double longestStallMs() {
        return longestStallNanos / (double) TimeUnit.MILLISECONDS.toNanos(1);
    }

    void resetLongestStall() {
        longestStallNanos = 0;
    }

    void stop() throws InterruptedException {
        stopping = true;
        thread.join();
        producer.close();
    }
}
