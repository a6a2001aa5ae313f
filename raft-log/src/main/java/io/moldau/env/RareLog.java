package io.moldau.env;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;
import org.slf4j.spi.NOPLoggingEventBuilder;

/// A rate-limited logger for events that remote clients can trigger at will. Each line reports how
/// many were suppressed before it.
public final class RareLog {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long KIND_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int KINDS_MAX = 100;

    private final Logger logger;
    private final Level level;
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime() - PAUSE_NANOS);
    private final AtomicLong leftOut = new AtomicLong();
    private final Map<String, Long> kinds = new ConcurrentHashMap<>();

    public RareLog(Logger logger, Level level) {
        this.logger = logger;
        this.level = level;
    }

    /// Returns an event builder, which is a no-op if the last event was logged less than a second
    /// ago.
    public LoggingEventBuilder event() {
        long now = System.nanoTime();
        long last = lastNanos.get();
        return now - last < PAUSE_NANOS || !lastNanos.compareAndSet(last, now)
                ? silence()
                : speech();
    }

    /// Limits the rate per kind, so that one kind of event cannot suppress another. Each kind is
    /// logged at most once a minute. If there are more than a hundred kinds in a minute, which a
    /// client could cause deliberately, the additional kinds share the limit of one line per
    /// second.
    ///
    /// @param kind equal for events that report the same thing
    public LoggingEventBuilder event(String kind) {
        long now = System.nanoTime();
        if (kinds.size() >= KINDS_MAX) {
            kinds.values().removeIf(said -> now - said >= KIND_PAUSE_NANOS);
        }
        if (kinds.size() >= KINDS_MAX && !kinds.containsKey(kind)) {
            return event();
        }
        boolean isNews =
                kinds.merge(
                                kind,
                                now,
                                (said, again) -> again - said >= KIND_PAUSE_NANOS ? again : said)
                        == now;
        return isNews ? speech() : silence();
    }

    private LoggingEventBuilder silence() {
        leftOut.incrementAndGet();
        return NOPLoggingEventBuilder.singleton();
    }

    private LoggingEventBuilder speech() {
        var event = logger.atLevel(level);
        long skipped = leftOut.getAndSet(0);
        return skipped == 0 ? event : event.addKeyValue("leftOut", skipped);
    }
}
