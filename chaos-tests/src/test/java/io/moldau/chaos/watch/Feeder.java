package io.moldau.chaos.watch;

import io.moldau.chaos.workload.Threads;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/// Produces to one partition at an adjustable rate and tracks when each record was written.
final class Feeder implements AutoCloseable {
    /// @param writtenMs the record's timestamp
    /// @param acknowledgedMs the time at which the record was acknowledged
    record Moments(long writtenMs, long acknowledgedMs) {}

    private final String bootstrap;
    private final TopicPartition partition;
    private final ConcurrentMap<Long, Moments> byOffset = new ConcurrentHashMap<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile int perSecond;

    Feeder(String bootstrap, TopicPartition partition, int perSecond) {
        this.bootstrap = bootstrap;
        this.partition = partition;
        this.perSecond = perSecond;
        thread = Thread.ofPlatform().name("feeder").start(this::run);
    }

    /// @param records the number of records per second; 0 stops the producer
    void feed(int records) {
        perSecond = records;
    }

    private void run() {
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", bootstrap),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int now = perSecond; now > 0; now = perSecond) {
                long writtenMs = System.currentTimeMillis();
                var record =
                        new ProducerRecord<>(
                                partition.topic(), partition.partition(), writtenMs, "k", "v");
                var _ =
                        producer.send(
                                record,
                                (at, failure) -> {
                                    if (failure != null) {
                                        failures.add(failure);
                                        return;
                                    }
                                    byOffset.put(
                                            at.offset(),
                                            new Moments(writtenMs, System.currentTimeMillis()));
                                });
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / now);
            }
        }
    }

    /// Returns the times of the acknowledged records by offset. The result is complete after
    /// [#close].
    Map<Long, Moments> written() {
        return Map.copyOf(byOffset);
    }

    Queue<Exception> failures() {
        return failures;
    }

    @Override
    public void close() {
        feed(0);
        Threads.join(thread);
    }
}
