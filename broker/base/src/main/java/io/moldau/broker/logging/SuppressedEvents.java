package io.moldau.broker.logging;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;

/// Counts suppressed events until they are reported. It keeps no reference to an event's values.
/// Not thread-safe.
final class SuppressedEvents {
    /// Further events share one count.
    static final int KEYS_MAX = 100;

    private static final int TEXT_CHARS_MAX = 200;

    private record Count(long events, long lastMs, Level level, String logger, String text) {
        Count plus(@Nullable Count earlier) {
            return earlier == null
                    ? this
                    : new Count(events + earlier.events, lastMs, level, logger, text);
        }
    }

    /// In the order of the last events.
    private final SequencedMap<Long, Count> counts = new LinkedHashMap<>();

    private @Nullable Count others;

    boolean isEmpty() {
        return counts.isEmpty();
    }

    void add(long key, LogEvent event, String text) {
        long events = 1 + suppressedBefore(event);
        if (counts.size() < KEYS_MAX || counts.containsKey(key)) {
            var start =
                    text.length() > TEXT_CHARS_MAX
                            ? text.substring(0, TEXT_CHARS_MAX) + "..."
                            : text;
            var count = new Count(events, event.timeMs(), event.level(), event.logger(), start);
            counts.putLast(key, count.plus(counts.get(key)));
        } else {
            var logger = SuppressedEvents.class.getName();
            others =
                    new Count(events, event.timeMs(), Level.WARN, logger, "other messages")
                            .plus(others);
        }
    }

    /// Returns the count that an event of `RepetitionLimiter.event` carries.
    private static long suppressedBefore(LogEvent event) {
        for (var pair : event.keyValues()) {
            if ("suppressed".equals(pair.key) && pair.value instanceof Long count) {
                return count;
            }
        }
        return 0;
    }

    /// Returns one event per count, and resets the counts.
    List<LogEvent> drain(long nowMs) {
        var summaries = new ArrayList<LogEvent>();
        counts.values().forEach(count -> summaries.add(summary(count, nowMs)));
        if (others != null) {
            summaries.add(summary(others, nowMs));
        }
        counts.clear();
        others = null;
        return summaries;
    }

    private static LogEvent summary(Count count, long nowMs) {
        var last = new StringBuilder();
        Timestamps.append(last, count.lastMs());
        return new LogEvent(
                nowMs,
                count.level(),
                count.logger(),
                Thread.currentThread().getName(),
                "suppressed repeated log events",
                List.of(
                        new KeyValuePair("count", count.events()),
                        new KeyValuePair("lastTime", last.toString()),
                        new KeyValuePair("lastEvent", count.text())),
                Optional.empty());
    }
}
