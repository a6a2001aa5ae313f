package io.moldau.cli.common;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/// Paces the attempts of a command that waits for a limited time. The first attempt begins when the
/// poller is created. The last one begins after the timeout, so that a slow attempt cannot end the
/// wait with an outdated result.
@NullMarked
public final class Poller {
    private final Duration interval;
    private final long deadlineNanos;
    private boolean isLastAttempt;

    /// @param timeout zero for a single attempt
    public Poller(Duration interval, Duration timeout) {
        this.interval = interval;
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
        this.isLastAttempt = !timeout.isPositive();
    }

    public Poller(Duration interval, double timeoutSeconds) {
        this(interval, Duration.ofNanos((long) (timeoutSeconds * 1e9)));
    }

    public boolean isLastAttempt() {
        return isLastAttempt;
    }

    /// Waits until the next attempt is due.
    public void awaitNext() throws InterruptedException {
        Thread.sleep(interval);
        isLastAttempt = System.nanoTime() - deadlineNanos >= 0;
    }
}
