package io.moldau.broker.tiering;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts a node's work for each tiered topic. Thread-safe.
public final class TieringStats {
    /// @param uploads the attempts, including the failed ones
    /// @param uploadedBytes the record bytes of the committed uploads
    public record Topic(
            LongAdder uploads,
            LongAdder uploadErrors,
            LongAdder uploadedBytes,
            LongAdder deletions,
            LongAdder deletionErrors,
            LongAdder fetches,
            LongAdder fetchErrors,
            LongAdder fetchedBytes) {}

    private final Map<String, Topic> topics = new ConcurrentHashMap<>();

    Topic of(String topic) {
        return topics.computeIfAbsent(
                topic,
                _ ->
                        new Topic(
                                new LongAdder(),
                                new LongAdder(),
                                new LongAdder(),
                                new LongAdder(),
                                new LongAdder(),
                                new LongAdder(),
                                new LongAdder(),
                                new LongAdder()));
    }

    /// Returns a live view by topic name.
    public Map<String, Topic> topics() {
        return topics;
    }
}
