package io.moldau.broker.audit;

import io.moldau.env.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Admits a few events per source and time window, and reports the number of the others when the
/// window ends. Thread-safe.
final class EventLimiter {
    static final int EVENTS_PER_SOURCE_MAX = 10;

    /// What happens to a new source if the table of sources is full.
    enum Overflow {
        /// It shares one limit with all further sources, which bounds the output.
        SHARE_LIMIT,
        /// A new window begins, so that the first events of a source are never suppressed.
        END_WINDOW
    }

    private final Clock clock;
    private final long windowNanos;
    private final int sourcesMax;
    private final Overflow overflow;
    private final Consumer<Map<String, Object>> summaries;
    private final Map<Map<String, Object>, Long> counts = new LinkedHashMap<>();
    private long windowStartNanos;

    /// @param summaries receives the fields of a source with its `suppressed` count; must not block
    EventLimiter(
            Clock clock,
            Duration window,
            int sourcesMax,
            Overflow overflow,
            Consumer<Map<String, Object>> summaries) {
        this.clock = clock;
        this.windowNanos = window.toNanos();
        this.sourcesMax = sourcesMax;
        this.overflow = overflow;
        this.summaries = summaries;
        this.windowStartNanos = clock.monotonicNanos();
    }

    synchronized boolean admit(Map<String, Object> source) {
        endWindowIfDue();
        var key = source;
        if (counts.size() >= sourcesMax && !counts.containsKey(source)) {
            switch (overflow) {
                case SHARE_LIMIT -> key = Map.of();
                case END_WINDOW -> endWindow();
            }
        }
        return counts.merge(key, 1L, Long::sum) <= EVENTS_PER_SOURCE_MAX;
    }

    synchronized void endWindowIfDue() {
        if (clock.monotonicNanos() - windowStartNanos >= windowNanos) {
            endWindow();
        }
    }

    synchronized void endWindow() {
        counts.forEach((source, count) -> {
            if (count > EVENTS_PER_SOURCE_MAX) {
                var summary = new LinkedHashMap<>(source);
                summary.put("suppressed", count - EVENTS_PER_SOURCE_MAX);
                summaries.accept(summary);
            }
        });
        counts.clear();
        windowStartNanos = clock.monotonicNanos();
    }
}
