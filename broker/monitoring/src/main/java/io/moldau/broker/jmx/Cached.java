package io.moldau.broker.jmx;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Shares one read of the node's state among the many attributes of a scrape. Thread-safe.
final class Cached<T> implements Supplier<T> {
    /// The time that a read waits for another thread of the node.
    static final long READ_TIMEOUT_S = 2;

    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<T> source;
    private @Nullable T value;
    private long readNanos;

    Cached(Supplier<T> source) {
        this.source = source;
    }

    @Override
    public synchronized T get() {
        if (value == null || System.nanoTime() - readNanos > AGE_NANOS_MAX) {
            value = source.get();
            readNanos = System.nanoTime();
        }
        return value;
    }
}
