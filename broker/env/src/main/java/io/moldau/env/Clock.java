package io.moldau.env;

/// A source of time: the wall clock for timestamps, and a monotonic clock for timeouts.
public interface Clock {
    /// Returns milliseconds since the epoch, as used for record timestamps. May jump when the
    /// system clock is set.
    long wallMs();

    /// Returns nanoseconds since an arbitrary origin. Never decreases. Use only for deadlines and
    /// durations.
    long monotonicNanos();

    /// Returns [#monotonicNanos()] in milliseconds.
    default long monotonicMs() {
        return Math.floorDiv(monotonicNanos(), 1_000_000);
    }

    /// Returns the system clock.
    static Clock system() {
        return SystemClock.INSTANCE;
    }
}
