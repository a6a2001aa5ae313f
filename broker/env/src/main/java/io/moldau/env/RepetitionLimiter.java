package io.moldau.env;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;
import org.slf4j.spi.NOPLoggingEventBuilder;

/// Limits the rate of log events with a token bucket per key. Thread-safe.
///
/// A node's log output applies it to every event, by the event's text. That is not enough for an
/// event that a client can cause at will or that recurs on a hot path, because the client chooses
/// part of the text, and the text costs time. Such an event begins with a method such as
/// [#atWarn(Logger, String)], which decides before the event is built:
///
/// - Without a subject, a message is logged at most once a second.
/// - With one, it is logged at most once a minute per subject, so that one subject does not
///   suppress another. Beyond a hundred subjects, it is logged once a second.
/// - For a suppressed event, the builder does nothing and allocates nothing. The key `suppressed`
///   of the message's next event has the count.
@NullMarked
public final class RepetitionLimiter {
    /// The least recently used key is forgotten first. All of them take about 4 MB.
    public static final int KEYS_MAX = 50_000;

    private static final RepetitionLimiter SHARED = new RepetitionLimiter(Clock.system());
    private static final Rate WITHOUT_SUBJECT = new Rate(1, 60);
    private static final Rate SUBJECT = new Rate(1, 1);
    private static final Rate ALL_SUBJECTS = new Rate(100, 60);

    /// A token bucket of size `burst`.
    public record Rate(int burst, int perMinute) {
        long intervalNanos() {
            return TimeUnit.MINUTES.toNanos(1) / perMinute;
        }
    }

    /// Mutable, so that a lookup allocates nothing.
    private static final class Bucket {
        long key;
        long fullAtNanos;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Bucket bucket && bucket.key == key;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(key);
        }
    }

    private final Clock clock;
    private final Bucket probe = new Bucket();

    /// In the order of use. A full bucket needs no entry.
    private final SequencedMap<Bucket, Bucket> buckets = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<String, long[]> suppressedByMessage = new HashMap<>();

    public RepetitionLimiter(Clock clock) {
        this.clock = clock;
    }

    public static LoggingEventBuilder atInfo(Logger logger, String message) {
        return SHARED.event(logger, Level.INFO, message, 0, WITHOUT_SUBJECT);
    }

    public static LoggingEventBuilder atInfo(
            Logger logger, String message, @Nullable Object subject) {
        return SHARED.event(logger, Level.INFO, message, subject);
    }

    public static LoggingEventBuilder atWarn(Logger logger, String message) {
        return SHARED.event(logger, Level.WARN, message, 0, WITHOUT_SUBJECT);
    }

    public static LoggingEventBuilder atWarn(
            Logger logger, String message, @Nullable Object subject) {
        return SHARED.event(logger, Level.WARN, message, subject);
    }

    public static LoggingEventBuilder atError(Logger logger, String message) {
        return SHARED.event(logger, Level.ERROR, message, 0, WITHOUT_SUBJECT);
    }

    public static LoggingEventBuilder atError(
            Logger logger, String message, @Nullable Object subject) {
        return SHARED.event(logger, Level.ERROR, message, subject);
    }

    /// Begins an event within the limits of this instance; the static methods share one.
    ///
    /// @param message one of a fixed set of texts
    /// @param subject has the same hash code for events that report the same thing
    public LoggingEventBuilder event(
            Logger logger, Level level, String message, @Nullable Object subject) {
        return event(logger, level, message, Objects.hashCode(subject), SUBJECT);
    }

    private synchronized LoggingEventBuilder event(
            Logger logger, Level level, String message, int subjectHash, Rate rate) {
        int site = (logger.getName().hashCode() * 31 + message.hashCode()) * 31 + level.toInt();
        // The lowest bit distinguishes a subject's key from that of all subjects.
        long allSubjects = (long) site << 33;
        long subject = allSubjects | Integer.toUnsignedLong(subjectHash) << 1 | 1;
        if (!tryAcquire(subject, rate, allSubjects, ALL_SUBJECTS)) {
            suppressedByMessage.computeIfAbsent(message, _ -> new long[1])[0]++;
            return NOPLoggingEventBuilder.singleton();
        }
        var event = logger.atLevel(level).setMessage(message);
        var suppressed = suppressedByMessage.remove(message);
        return suppressed == null ? event : event.addKeyValue("suppressed", suppressed[0]);
    }

    /// Takes a token from the bucket of an event and from that of its group, or from neither.
    public synchronized boolean tryAcquire(long key, Rate rate, long groupKey, Rate groupRate) {
        long nowNanos = clock.monotonicNanos();
        if (!hasToken(key, rate, nowNanos) || !hasToken(groupKey, groupRate, nowNanos)) {
            return false;
        }
        take(key, rate, nowNanos);
        take(groupKey, groupRate, nowNanos);
        // The keys that were just used are not full, so the map does not become empty.
        while (buckets.size() > KEYS_MAX
                || buckets.firstEntry().getValue().fullAtNanos - nowNanos <= 0) {
            buckets.pollFirstEntry();
        }
        return true;
    }

    private boolean hasToken(long key, Rate rate, long nowNanos) {
        return refillNanos(key, nowNanos) <= (rate.burst() - 1) * rate.intervalNanos();
    }

    private void take(long key, Rate rate, long nowNanos) {
        var bucket = new Bucket();
        bucket.key = key;
        long fullAtNanos = nowNanos + refillNanos(key, nowNanos) + rate.intervalNanos();
        buckets.computeIfAbsent(bucket, added -> added).fullAtNanos = fullAtNanos;
    }

    private long refillNanos(long key, long nowNanos) {
        probe.key = key;
        var bucket = buckets.get(probe);
        return bucket == null ? 0 : Math.max(0, bucket.fullAtNanos - nowNanos);
    }
}
