package io.moldau.cli.admin;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.lag.value.GroupLag;
import io.moldau.cli.common.ByteClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

/// Finds a group's [GroupLag]s with the Kafka protocol alone. Offsets show neither the age of the
/// first unread record nor whether it exists, so that record is fetched.
final class LagReader {
    /// One batch per partition is sufficient.
    static final Map<String, ?> SETTINGS =
            Map.of("max.partition.fetch.bytes", 1, "auto.offset.reset", "none");

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<TopicPartition, GroupLag> lags = new HashMap<>();

    /// The partitions whose lag is only estimated from their offsets.
    private final Set<TopicPartition> pending = new HashSet<>();

    /// Creates a consumer when a group needs one, and keeps it for the next group.
    static final class Consumers implements AutoCloseable {
        private static final String FETCH_WAIT = "fetch.max.wait.ms";

        private final Properties settings;
        private boolean hasShortWait;
        private @Nullable KafkaConsumer<byte[], byte[]> current;

        /// @param settings consumer settings; the consumer joins no group
        Consumers(Properties settings) {
            this.settings = (Properties) settings.clone();
            // With an application's settings, the consumer would commit offsets for its group.
            this.settings.remove("group.id");
            this.settings.put("enable.auto.commit", "false");
            // The consumer fetches ahead, and a request that waits at the end of a log delays the
            // next group.
            hasShortWait = this.settings.putIfAbsent(FETCH_WAIT, "10") == null;
        }

        /// Kafka 3.6 and 3.7 cancel a read from the object store at the end of the wait.
        ///
        /// @return false if the consumers already have the default wait, or the user's
        private boolean restoreDefaultWait() {
            if (!hasShortWait) {
                return false;
            }
            hasShortWait = false;
            settings.remove(FETCH_WAIT);
            close();
            return true;
        }

        private KafkaConsumer<byte[], byte[]> get() {
            if (current == null) {
                current = ByteClients.consumer(settings);
            }
            return current;
        }

        @Override
        public void close() {
            if (current != null) {
                current.close();
                current = null;
            }
        }
    }

    LagReader(
            String group,
            Map<TopicPartition, OffsetAndMetadata> committed,
            Map<TopicPartition, Long> starts,
            Map<TopicPartition, Long> ends) {
        committed.forEach((partition, offset) -> {
            if (starts.containsKey(partition) && ends.containsKey(partition)) {
                long end = ends.get(partition);
                long next = Math.min(end, Math.max(offset.offset(), starts.get(partition)));
                lags.put(
                        partition,
                        new GroupLag(group, partition, offset.offset(), next, end, 0, 0));
                if (next < end) {
                    pending.add(partition);
                }
            }
        });
    }

    /// Returns null if an offset is unknown.
    @Nullable Long records(TopicPartition partition) {
        return lags.containsKey(partition) ? lags.get(partition).records() : null;
    }

    /// Returns null if the first unread record is unknown.
    @Nullable Long seconds(TopicPartition partition) {
        var lag = lags.get(partition);
        return lag == null || pending.contains(partition) ? null : (long) lag.seconds();
    }

    /// @return the reason why some ages remain unknown, as a sentence
    Optional<String> findUnreadRecords(Consumers consumers) {
        if (pending.isEmpty()) {
            return Optional.empty();
        }
        try {
            var consumer = consumers.get();
            consumer.assign(pending);
            consumer.resume(pending);
            pending.forEach(partition -> consumer.seek(partition, lags.get(partition).next()));
            long deadline = System.nanoTime() + TIMEOUT_NANOS;
            while (!pending.isEmpty() && System.nanoTime() - deadline < 0) {
                pollOnce(consumer);
            }
            if (pending.isEmpty()) {
                return Optional.empty();
            }
            if (wasThrottled(consumer)) {
                return Optional.of(
                        "Reading it timed out because a quota throttles this user or client id; run the command as another user.");
            }
            return consumers.restoreDefaultWait()
                    ? findUnreadRecords(consumers)
                    : Optional.of("Reading it timed out; run the command again.");
        } catch (TopicAuthorizationException denied) {
            return Optional.of(
                    "Reading it needs the operation Read on %s."
                            .formatted(
                                    String.join(", ", new TreeSet<>(denied.unauthorizedTopics()))));
        } catch (KafkaException failure) {
            return Optional.of(
                    "Reading it failed: %s.".formatted(ClusterClient.rootMessage(failure)));
        } finally {
            if (!pending.isEmpty()) {
                consumers.close(); // Its failure must not affect the next group.
            }
        }
    }

    private static boolean wasThrottled(KafkaConsumer<?, ?> consumer) {
        return consumer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("fetch-throttle-time-max"))
                .anyMatch(metric -> metric.metricValue() instanceof Double ms && ms > 0);
    }

    private void pollOnce(KafkaConsumer<byte[], byte[]> consumer) {
        var records = consumer.poll(POLL_TIMEOUT);
        long nowMs = System.currentTimeMillis();
        for (var partition : List.copyOf(pending)) {
            var lag = lags.get(partition);
            var first = records.records(partition).stream().findFirst();
            if (first.isPresent() || consumer.position(partition) >= lag.end()) {
                long next =
                        Math.min(lag.end(), first.map(ConsumerRecord::offset).orElse(lag.end()));
                long sinceMs = first.map(ConsumerRecord::timestamp).orElse(nowMs);
                lags.put(
                        partition,
                        new GroupLag(
                                lag.group(),
                                partition,
                                lag.committed(),
                                next,
                                lag.end(),
                                sinceMs,
                                nowMs));
                pending.remove(partition);
                consumer.pause(List.of(partition));
            }
        }
    }
}
