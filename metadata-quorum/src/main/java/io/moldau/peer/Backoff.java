package io.moldau.peer;

import io.moldau.env.Clock;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/// The delays between attempts to reach a node. A delay is an eighth of the time for which the
/// attempts have been failing, within limits, so a short failure ends promptly and a long one costs
/// the node little. Each delay is randomly shortened by up to a half, so that nodes that saw the
/// same failure do not retry together. Not thread-safe.
public final class Backoff {
    private static final int FAILURE_TO_DELAY_RATIO = 8;

    private final long delayMsMin;
    private final long delayMsMax;
    private final LongSupplier nowMs;
    private boolean isFailing;
    private long failingSinceMs;

    public Backoff(long delayMsMin, long delayMsMax) {
        this(delayMsMin, delayMsMax, Clock.system()::monotonicMs);
    }

    Backoff(long delayMsMin, long delayMsMax, LongSupplier nowMs) {
        this.delayMsMin = delayMsMin;
        this.delayMsMax = delayMsMax;
        this.nowMs = nowMs;
    }

    /// Records a failed attempt, and returns the delay before the next one.
    public long nextDelayMs() {
        long now = nowMs.getAsLong();
        if (!isFailing) {
            isFailing = true;
            failingSinceMs = now;
        }
        long delayMs =
                Math.clamp((now - failingSinceMs) / FAILURE_TO_DELAY_RATIO, delayMsMin, delayMsMax);
        return delayMs - ThreadLocalRandom.current().nextLong(delayMs / 2 + 1);
    }

    /// Makes the next failure the first one.
    public void reset() {
        isFailing = false;
    }
}
