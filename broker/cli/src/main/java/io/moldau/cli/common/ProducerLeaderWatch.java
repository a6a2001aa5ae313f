package io.moldau.cli.common;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.jspecify.annotations.Nullable;

/// Prints [LeaderNotices] for a producer. It has its own thread, because the command's thread
/// blocks while records wait for a leader.
public final class ProducerLeaderWatch implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Supplier<List<PartitionInfo>> partitions;
    private final @Nullable Integer partition;
    private final LeaderNotices notices;
    private @Nullable Thread thread;

    /// @param partitions returns those of the topic, from the producer's metadata
    /// @param partition the only partition that receives records; null for all
    public ProducerLeaderWatch(
            CliSession session,
            Supplier<List<PartitionInfo>> partitions,
            @Nullable Integer partition) {
        this.partitions = partitions;
        this.partition = partition;
        notices =
                new LeaderNotices(
                        session,
                        "Records for a partition without a leader fail after delivery.timeout.ms; the others are sent.");
    }

    /// Call this after each `send` that has not failed. The watch begins with the first one, which
    /// has fetched the metadata and may have created the topic.
    public void afterSend() {
        if (thread == null) {
            check();
            thread = Thread.ofVirtual().name("leader-watch").start(this::watch);
        }
    }

    private void watch() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                check();
            }
        } catch (InterruptedException | KafkaException _) {
            // The command has ended, or its own calls fail for the same reason.
        }
    }

    private void check() {
        notices.check(
                partitions.get().stream()
                        .filter(info -> partition == null || partition == info.partition())
                        .toList());
    }

    @Override
    public void close() {
        if (thread != null) {
            thread.interrupt();
        }
    }
}
