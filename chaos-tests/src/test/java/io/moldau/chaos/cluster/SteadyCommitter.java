package io.moldau.chaos.cluster;

import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;

/// A consumer with default settings that commits an offset several times per second.
final class SteadyCommitter implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final CompletableFuture<Void> running;
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong longestGapNanos = new AtomicLong();
    private volatile long lastCommitNanos = System.nanoTime();

    SteadyCommitter(String bootstrap, String group, TopicPartition partition) {
        consumer =
                TestClients.of(bootstrap)
                        .with(Map.of("group.id", group, "enable.auto.commit", "false"))
                        .bytesConsumer();
        running = CompletableFuture.runAsync(() -> run(partition), Thread.ofPlatform()::start);
    }

    private void run(TopicPartition partition) {
        try (consumer) {
            while (true) {
                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(count.get())));
                long now = System.nanoTime();
                longestGapNanos.accumulateAndGet(now - lastCommitNanos, Math::max);
                lastCommitNanos = now;
                count.incrementAndGet();
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        } catch (WakeupException _) {
            // Closed.
        }
    }

    long count() {
        return count.get();
    }

    /// Returns the longest time without a commit since [#resetGaps()], including the current gap.
    Duration longestGap() {
        return Duration.ofNanos(
                Math.max(longestGapNanos.get(), System.nanoTime() - lastCommitNanos));
    }

    Duration currentGap() {
        return Duration.ofNanos(System.nanoTime() - lastCommitNanos);
    }

    void resetGaps() {
        longestGapNanos.set(0);
    }

    @Override
    public void close() {
        consumer.wakeup();
        running.join();
    }
}
