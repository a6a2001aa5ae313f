package io.moldau.broker.partition;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The wait of a Fetch or ShareFetch request for records or for its deadline.
///
/// One thread at a time *runs* the request: it reads, and then calls [#park] or [#finish]. Other
/// threads signal events with [#claim]. An event that arrives while the request runs makes the next
/// [#park] fail, so none is lost.
public final class DelayedRequest {
    /// Schedules a task and returns an action that cancels it.
    @FunctionalInterface
    public interface Scheduler {
        Runnable schedule(long delayMs, Runnable task);
    }

    private enum Phase {
        RUNNING,
        /// An event has arrived during the run, which must therefore be repeated.
        RUNNING_STALE,
        PARKED,
        DONE
    }

    private final Scheduler scheduler;
    private final Runnable onExpired;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.RUNNING);
    private volatile boolean isExpired;

    /// Accessed only by the thread that runs the request.
    private @Nullable Runnable cancelTimer;

    /// @param onExpired continues the request if it expires while it is parked
    public DelayedRequest(Scheduler scheduler, Runnable onExpired) {
        this.scheduler = scheduler;
        this.onExpired = onExpired;
    }

    /// Begins to wait. The first call starts the timer.
    ///
    /// @return false if an event has arrived, so that the caller still runs the request
    public boolean park(long waitMs) {
        if (cancelTimer == null) {
            cancelTimer = scheduler.schedule(waitMs, this::expire);
        }
        if (phase.compareAndSet(Phase.RUNNING, Phase.PARKED)) {
            return true;
        }
        phase.set(Phase.RUNNING);
        return false;
    }

    /// Signals an event. Returns true if the request was parked, so that the caller now runs it.
    public boolean claim() {
        return phase.getAndUpdate(current ->
                switch (current) {
                    case PARKED -> Phase.RUNNING;
                    case RUNNING, RUNNING_STALE -> Phase.RUNNING_STALE;
                    case DONE -> Phase.DONE;
                })
                == Phase.PARKED;
    }

    /// Ends the wait, because its time has elapsed or the client has disconnected.
    public void expire() {
        isExpired = true;
        if (claim()) {
            onExpired.run();
        }
    }

    public boolean isExpired() {
        return isExpired;
    }

    /// Returns true if [#park] has been called. Only the thread that runs the request may ask.
    public boolean hasWaited() {
        return cancelTimer != null;
    }

    public void finish() {
        phase.set(Phase.DONE);
        if (cancelTimer != null) {
            cancelTimer.run();
        }
    }

    public boolean isDone() {
        return phase.get() == Phase.DONE;
    }
}
