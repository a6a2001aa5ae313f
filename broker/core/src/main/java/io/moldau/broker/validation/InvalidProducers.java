package io.moldau.broker.validation;

import io.moldau.broker.validation.rule.InvalidRecord;
import io.moldau.broker.validation.rule.InvalidRecord.Cause;
import io.moldau.env.Clock;
import io.moldau.env.RateLimit;
import io.moldau.metadata.ClusterImage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The clients that have sent invalid records to this node, and the number of those records for
/// each topic. What concerns a deleted topic is dropped. Thread-safe.
@NullMarked
public final class InvalidProducers {
    private static final Logger LOGGER = LoggerFactory.getLogger(InvalidProducers.class);

    static final int ENTRIES_MAX = 1_000;
    private static final int CLIENT_ID_CHARS_MAX = 200;
    private static final long MINUTE_MS = 60_000;
    private static final double LOGGED_PER_SECOND_MAX = 0.5;

    /// A client of one topic.
    public record Producer(
            Uuid topicId, String topic, String principal, String host, String clientId) {
        public Producer {
            clientId = clientId.substring(0, Math.min(clientId.length(), CLIENT_ID_CHARS_MAX));
        }
    }

    /// @param rejected the number of invalid records that were rejected
    /// @param stored the number of those that were only reported
    /// @param last the first invalid record of the latest batch
    public record Entry(
            Producer producer, long rejected, long stored, long lastAtMs, InvalidRecord last) {}

    /// Identifies a count of invalid records.
    public record Series(String topic, Cause cause, boolean isRejected) {}

    private record Tracked(Entry entry, long nextLogMs) {}

    private final Supplier<ClusterImage> image;
    private final Clock clock;
    private final RateLimit logLimit;

    /// The client that has been silent for the longest time comes first.
    private final SequencedMap<Producer, Tracked> producers = new LinkedHashMap<>();

    private final Map<Uuid, Map<Series, Long>> countsByTopic = new HashMap<>();

    InvalidProducers(Supplier<ClusterImage> image, Clock clock) {
        this.image = image;
        this.clock = clock;
        this.logLimit = new RateLimit(LOGGED_PER_SECOND_MAX, MINUTE_MS, clock.monotonicNanos());
    }

    /// Counts the invalid records of a batch. Each client is logged at most once a minute.
    void add(
            Producer producer,
            InvalidRecord first,
            Map<Cause, Integer> records,
            boolean isRejected) {
        if (count(producer, first, records, isRejected)) {
            LOGGER.atWarn()
                    .addKeyValue("topic", producer.topic())
                    .addKeyValue("principal", producer.principal())
                    .addKeyValue("host", producer.host())
                    .addKeyValue("clientId", producer.clientId())
                    .addKeyValue("reason", first.summary())
                    .log(
                            isRejected
                                    ? "rejected records that fail schema validation"
                                    : "stored records that fail schema validation");
        }
    }

    /// Returns true if the batch should be logged.
    private synchronized boolean count(
            Producer producer,
            InvalidRecord first,
            Map<Cause, Integer> records,
            boolean isRejected) {
        if (!countsByTopic.containsKey(producer.topicId())) {
            dropDeletedTopics();
        }
        var counts = countsByTopic.computeIfAbsent(producer.topicId(), _ -> new HashMap<>());
        long total = 0;
        for (var each : records.entrySet()) {
            var series = new Series(producer.topic(), each.getKey(), isRejected);
            counts.merge(series, (long) each.getValue(), Long::sum);
            total += each.getValue();
        }
        long nowMs = clock.monotonicMs();
        var known = producers.get(producer);
        long nextLogMs = known == null ? nowMs : known.nextLogMs();
        boolean logs = nowMs >= nextLogMs && logLimit.tryRecord(1, clock.monotonicNanos()) == 0;
        var entry =
                new Entry(
                        producer,
                        (known == null ? 0 : known.entry().rejected()) + (isRejected ? total : 0),
                        (known == null ? 0 : known.entry().stored()) + (isRejected ? 0 : total),
                        clock.wallMs(),
                        first);
        producers.putLast(producer, new Tracked(entry, logs ? nowMs + MINUTE_MS : nextLogMs));
        if (producers.size() > ENTRIES_MAX) {
            producers.pollFirstEntry();
        }
        return logs;
    }

    synchronized boolean contains(Producer producer) {
        return producers.containsKey(producer);
    }

    /// Returns the clients, the most recent one first.
    public synchronized List<Entry> latest() {
        dropDeletedTopics();
        return producers.reversed().values().stream().map(Tracked::entry).toList();
    }

    public synchronized Map<Series, Long> counts() {
        dropDeletedTopics();
        var all = new HashMap<Series, Long>();
        countsByTopic.values().forEach(all::putAll);
        return all;
    }

    private void dropDeletedTopics() {
        var current = image.get();
        if (countsByTopic.keySet().removeIf(id -> current.topic(id) == null)) {
            producers.keySet().removeIf(each -> !countsByTopic.containsKey(each.topicId()));
        }
    }
}
