package io.moldau.env;

import java.util.concurrent.TimeUnit;

/// A clock that advances only when a test advances it.
public final class ManualClock implements Clock {
    private long ms;

    public void advance(long elapsedMs) {
        ms += elapsedMs;
    }

    @Override
    public long wallMs() {
        return ms;
    }

    @Override
    public long monotonicNanos() {
        return TimeUnit.MILLISECONDS.toNanos(ms) + Long.MAX_VALUE; // The origin is arbitrary.
    }
}
