package io.moldau.broker.admin.report;

import io.moldau.env.Clock;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Keeps the last two samples of some counters, taken when they are requested. Thread-safe.
final class RateSampler<T> {
    private static final long INTERVAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long INTERVAL_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<T> counters;
    private final Clock clock;
    private @Nullable T latest;
    private long latestNanos;
    private @Nullable Interval<T> interval;

    record Interval<T>(T earlier, T later, double seconds) {
        /// A counter that was reset, as that of a recreated topic, has the rate 0.
        double rate(ToLongFunction<T> counter) {
            return Math.max(0, counter.applyAsLong(later) - counter.applyAsLong(earlier)) / seconds;
        }
    }

    RateSampler(Supplier<T> counters, Clock clock) {
        this.counters = counters;
        this.clock = clock;
    }

    /// Returns empty if the previous sample is missing or too old to describe the present.
    synchronized Optional<Interval<T>> sample() {
        long nowNanos = clock.monotonicNanos();
        long elapsedNanos = nowNanos - latestNanos;
        if (latest == null || elapsedNanos >= INTERVAL_NANOS_MIN) {
            var current = counters.get();
            interval =
                    latest == null || elapsedNanos > INTERVAL_NANOS_MAX
                            ? null
                            : new Interval<>(latest, current, elapsedNanos / 1e9);
            latest = current;
            latestNanos = nowNanos;
        }
        return Optional.ofNullable(interval);
    }

    /// Returns the counters of the last sample. Call [#sample()] first.
    synchronized T latest() {
        return Objects.requireNonNull(latest);
    }
}
