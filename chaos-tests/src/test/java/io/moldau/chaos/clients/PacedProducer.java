package io.moldau.chaos.clients;

import io.moldau.chaos.workload.Threads;
import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Produces to every partition of a topic at a fixed interval, in the record format that the
/// drivers read.
final class PacedProducer implements AutoCloseable {
    private final String bootstrap;
    private final String topic;
    private final int partitions;
    private final Duration interval;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread;

    /// @param interval the interval between two records of a partition
    PacedProducer(String bootstrap, String topic, int partitions, Duration interval) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.partitions = partitions;
        this.interval = interval;
        this.thread = Thread.ofPlatform().name("trickle").start(this::run);
    }

    private void run() {
        try (var producer = TestClients.of(bootstrap).with("linger.ms", "0").producer()) {
            for (long i = 0; !stopped.await(interval.toMillis(), TimeUnit.MILLISECONDS); i++) {
                for (int partition = 0; partition < partitions; partition++) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            topic,
                                            partition,
                                            ClientDriver.keyOf(i),
                                            ClientDriver.valueOf(i)));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Stops producing and waits until all sends have completed.
    void stop() {
        stopped.countDown();
        Threads.join(thread);
    }

    @Override
    public void close() {
        stop();
    }
}
