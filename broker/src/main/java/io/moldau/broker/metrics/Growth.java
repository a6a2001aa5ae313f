package io.moldau.broker.metrics;

import java.util.concurrent.TimeUnit;

/// Computes the recent rate of a counter. Not thread-safe.
final class Growth {
    private static final long WINDOW_S = 10;

    private final Earlier<Double> earlier;

    Growth(double first, long nowNanos) {
        earlier = new Earlier<>(first, nowNanos, WINDOW_S);
    }

    double perSecond(double now, long nowNanos) {
        var then = earlier.than(now, nowNanos);
        long nanos = nowNanos - then.nanos();
        return nanos <= 0 ? 0 : (now - then.value()) * TimeUnit.SECONDS.toNanos(1) / nanos;
    }
}
