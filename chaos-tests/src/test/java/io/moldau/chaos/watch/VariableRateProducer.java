package io.moldau.chaos.watch;

import io.moldau.chaos.workload.Threads;
import io.moldau.testing.TestClients;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Produces to one partition at an adjustable rate and tracks when each record was written.
final class VariableRateProducer implements AutoCloseable {
    /// @param writtenMs the record's timestamp
    /// @param acknowledgedMs the time at which the record was acknowledged
    record RecordTimes(long writtenMs, long acknowledgedMs) {}

    private final String bootstrap;
    private final TopicPartition partition;
    private final ConcurrentMap<Long, RecordTimes> byOffset = new ConcurrentHashMap<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile int recordsPerSecond;

    VariableRateProducer(String bootstrap, TopicPartition partition, int recordsPerSecond) {
        this.bootstrap = bootstrap;
        this.partition = partition;
        this.recordsPerSecond = recordsPerSecond;
        thread = Thread.ofPlatform().name("feeder").start(this::run);
    }

    /// @param rate the number of records per second; 0 stops the producer
    void setRate(int rate) {
        recordsPerSecond = rate;
    }

    private void run() {
        try (var producer = TestClients.of(bootstrap).producer()) {
            for (int rate = recordsPerSecond; rate > 0; rate = recordsPerSecond) {
                long writtenMs = System.currentTimeMillis();
                var record =
                        new ProducerRecord<>(
                                partition.topic(), partition.partition(), writtenMs, "k", "v");
                var _ =
                        producer.send(
                                record,
                                (metadata, failure) -> {
                                    if (failure != null) {
                                        failures.add(failure);
                                        return;
                                    }
                                    byOffset.put(
                                            metadata.offset(),
                                            new RecordTimes(writtenMs, System.currentTimeMillis()));
                                });
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / rate);
            }
        }
    }

    /// Returns the times of the acknowledged records by offset. The result is complete after
    /// [#close].
    Map<Long, RecordTimes> written() {
        return Map.copyOf(byOffset);
    }

    Queue<Exception> failures() {
        return failures;
    }

    @Override
    public void close() {
        setRate(0);
        Threads.join(thread);
    }
}
