package io.moldau.broker.shard;

/// Measures the busy time of a thread that alternates between working and waiting. Only that thread
/// reports the transitions; any thread may read the total.
final class BusyTime {
    private final long startNanos;

    /// While idle: the total busy time. While busy: the bitwise complement of the total idle time.
    /// A single field makes each transition atomic for readers.
    private volatile long state;

    /// Starts in the idle state.
    BusyTime(long nowNanos) {
        startNanos = nowNanos;
    }

    void onBusy(long nowNanos) {
        state = ~(nowNanos - startNanos - state);
    }

    void onIdle(long nowNanos) {
        state = nanos(nowNanos);
    }

    long nanos(long nowNanos) {
        long current = state;
        return current >= 0 ? current : nowNanos - startNanos - ~current;
    }
}
