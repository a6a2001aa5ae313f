package io.moldau.benchmarks.groups;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A consumer that records the intervals in which it received no records from a partition that
/// stayed assigned to it.
final class GapRecordingConsumer {
    /// @param endNanos the [System#nanoTime()] at which the next record arrived
    record Gap(String consumerName, String partition, long endNanos, long nanos) {
        /// The partition name of a gap in which no assigned partition returned records.
        static final String ANY = "any";

        double ms() {
            return nanos / (double) TimeUnit.MILLISECONDS.toNanos(1);
        }
    }

    private final String name;
    private final Duration pollTimeout;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Thread thread;
    private final Map<TopicPartition, Long> lastNanos = new HashMap<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final long gapNanosMin;

    /// True for the classic protocol, which revokes all partitions in a rebalance. A partition that
    /// is assigned again in the same rebalance counts as kept.
    private final boolean revokesAll;

    private long lastOfAnyNanos;
    private volatile boolean stopping;
    private volatile int ownedCount;

    /// @param pollMs the poll timeout; Kafka's client occasionally waits this long although records
    ///   are available
    /// @param gapMsMin shorter gaps are not recorded
    GapRecordingConsumer(
            String name, String topic, Map<String, Object> settings, long pollMs, long gapMsMin) {
        this.pollTimeout = Duration.ofMillis(pollMs);
        this.name = name;
        this.gapNanosMin = TimeUnit.MILLISECONDS.toNanos(gapMsMin);
        this.revokesAll = settings.get("group.protocol").equals("classic");
        var config = new HashMap<>(settings);
        config.put("client.id", name);
        consumer =
                new KafkaConsumer<>(
                        config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of(topic), new RebalanceListener());
        thread = Thread.ofPlatform().name(name).start(this::run);
    }

    private final class RebalanceListener implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            retainOnly(consumer.assignment());
            ownedCount = consumer.assignment().size();
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            if (!revokesAll) {
                var kept = new HashSet<>(consumer.assignment());
                kept.removeAll(partitions);
                retainOnly(kept);
            }
        }

        private void retainOnly(Set<TopicPartition> kept) {
            lastNanos.keySet().retainAll(kept);
            if (lastNanos.isEmpty()) {
                lastOfAnyNanos = 0;
            }
        }
    }

    private void run() {
        try (consumer) {
            while (!stopping) {
                var records = consumer.poll(pollTimeout);
                long now = System.nanoTime();
                for (var partition : records.partitions()) {
                    var last = lastNanos.put(partition, now);
                    if (last != null) {
                        recordGap(partition.toString(), now, now - last);
                    }
                }
                if (!records.isEmpty()) {
                    if (lastOfAnyNanos != 0) {
                        recordGap(Gap.ANY, now, now - lastOfAnyNanos);
                    }
                    lastOfAnyNanos = now;
                }
            }
        }
    }

    private void recordGap(String partition, long endNanos, long nanos) {
        if (nanos >= gapNanosMin) {
            synchronized (gaps) {
                gaps.add(new Gap(name, partition, endNanos, nanos));
            }
        }
    }

    String name() {
        return name;
    }

    int ownedCount() {
        return ownedCount;
    }

    List<Gap> gaps() {
        synchronized (gaps) {
            return List.copyOf(gaps);
        }
    }

    /// Leaves the group and waits until the consumer has closed.
    void leave() throws InterruptedException {
        stopping = true;
        thread.join();
    }
}
