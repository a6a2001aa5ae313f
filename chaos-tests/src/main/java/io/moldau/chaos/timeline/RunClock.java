package io.moldau.chaos.timeline;

/// A monotonic clock that measures nanoseconds since the start of a run. The history, the faults
/// and the samples all use it. Thread-safe.
public final class RunClock {
    private final long startNanos = System.nanoTime();

    private RunClock() {}

    /// Returns a clock that starts now.
    public static RunClock start() {
        return new RunClock();
    }

    public long nanos() {
        return System.nanoTime() - startNanos;
    }
}
