package io.moldau.env;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;
import org.slf4j.spi.NOPLoggingEventBuilder;

/// A rate-limited logger for events that remote clients can trigger at will, and for failures that
/// recur with every retry. Each line reports how many were suppressed before it.
public final class RateLimitedLogger {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long KIND_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int KINDS_MAX = 100;

    private final Logger logger;
    private final Level level;
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime() - INTERVAL_NANOS);
    private final AtomicLong suppressed = new AtomicLong();
    private final Map<String, Long> lastNanosByKind = new ConcurrentHashMap<>();

    public RateLimitedLogger(Logger logger, Level level) {
        this.logger = logger;
        this.level = level;
    }

    /// Returns an event builder, which is a no-op if the last event was logged less than a second
    /// ago.
    public LoggingEventBuilder event() {
        long now = System.nanoTime();
        long last = lastNanos.get();
        return now - last < INTERVAL_NANOS || !lastNanos.compareAndSet(last, now)
                ? suppress()
                : emit();
    }

    /// Limits the rate per kind, so that one kind of event cannot suppress another. Each kind is
    /// logged at most once a minute. If there are more than a hundred kinds in a minute, which a
    /// client could cause deliberately, the additional kinds share the limit of one line per
    /// second.
    ///
    /// @param kind equal for events that report the same thing
    public LoggingEventBuilder event(String kind) {
        long now = System.nanoTime();
        if (lastNanosByKind.size() >= KINDS_MAX) {
            lastNanosByKind
                    .values()
                    .removeIf(loggedNanos -> now - loggedNanos >= KIND_INTERVAL_NANOS);
        }
        if (lastNanosByKind.size() >= KINDS_MAX && !lastNanosByKind.containsKey(kind)) {
            return event();
        }
        boolean isDue =
                lastNanosByKind.merge(
                                kind,
                                now,
                                (loggedNanos, newNanos) ->
                                        newNanos - loggedNanos >= KIND_INTERVAL_NANOS
                                                ? newNanos
                                                : loggedNanos)
                        == now;
        return isDue ? emit() : suppress();
    }

    private LoggingEventBuilder suppress() {
        suppressed.incrementAndGet();
        return NOPLoggingEventBuilder.singleton();
    }

    private LoggingEventBuilder emit() {
        var event = logger.atLevel(level);
        long skipped = suppressed.getAndSet(0);
        return skipped == 0 ? event : event.addKeyValue("suppressed", skipped);
    }
}
