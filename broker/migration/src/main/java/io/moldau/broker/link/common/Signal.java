package io.moldau.broker.link.common;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Lets one thread wait until it is woken or stopped, without interrupts. Thread-safe.
public final class Signal {
    private final Semaphore wakeups = new Semaphore(0);
    private volatile boolean stopped;

    /// Returns after the timeout, or as soon as [#wake()] has been called since the last return.
    public void await(long timeoutMs) {
        try {
            if (!stopped && wakeups.tryAcquire(timeoutMs, TimeUnit.MILLISECONDS)) {
                wakeups.drainPermits();
            }
        } catch (InterruptedException _) {
            stopped = true;
        }
    }

    public void wake() {
        if (wakeups.availablePermits() == 0) {
            wakeups.release();
        }
    }

    public void stop() {
        stopped = true;
        wake();
    }

    public boolean isStopped() {
        return stopped;
    }
}
