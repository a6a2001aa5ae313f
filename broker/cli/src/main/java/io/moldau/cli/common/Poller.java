package io.moldau.cli.common;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/// Paces the attempts of a command that waits for a limited time. The first attempt begins when the
/// poller is created. The last one begins after the timeout, so that a slow attempt cannot end the
/// wait with an outdated result.
@NullMarked
public final class Poller {
    private static final Duration FOLLOW_INTERVAL_MIN = Duration.ofMillis(20);

    /// The result of [#following] is late by at most this fraction of the time that it took.
    private static final int FOLLOW_DIVISOR = 10;

    private final Duration intervalMin;
    private final Duration intervalMax;
    private final long startNanos = System.nanoTime();
    private final long deadlineNanos;
    private boolean isLastAttempt;

    /// @param timeout zero for a single attempt
    public Poller(Duration interval, Duration timeout) {
        this(interval, interval, timeout);
    }

    private Poller(Duration intervalMin, Duration intervalMax, Duration timeout) {
        this.intervalMin = intervalMin;
        this.intervalMax = intervalMax;
        this.deadlineNanos = startNanos + timeout.toNanos();
        this.isLastAttempt = !timeout.isPositive();
    }

    public Poller(Duration interval, double timeoutSeconds) {
        this(interval, Duration.ofNanos((long) (timeoutSeconds * 1e9)));
    }

    /// Returns a poller without a timeout, for work in the cluster. Its interval grows with the
    /// wait, so that short work is not reported late and long work costs few requests.
    public static Poller following(Duration intervalMax) {
        return new Poller(FOLLOW_INTERVAL_MIN, intervalMax, Duration.ofNanos(Long.MAX_VALUE));
    }

    public boolean isLastAttempt() {
        return isLastAttempt;
    }

    /// Waits until the next attempt is due.
    public void awaitNext() throws InterruptedException {
        Thread.sleep(intervalAfter(Duration.ofNanos(System.nanoTime() - startNanos)));
        isLastAttempt = System.nanoTime() - deadlineNanos >= 0;
    }

    Duration intervalAfter(Duration waited) {
        return Duration.ofNanos(
                Math.clamp(
                        waited.toNanos() / FOLLOW_DIVISOR,
                        intervalMin.toNanos(),
                        intervalMax.toNanos()));
    }
}
