package io.moldau.env;

import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/// Runs the steps of [Disk#tryWriteBehind] in order, with a pause after each, so that a sync finds
/// little to wait for. A disk that hangs only makes it reject further steps. Thread-safe.
@NullMarked
final class WriteBehind {
    static final int QUEUED_STEPS_MAX = 32;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long IDLE_SECONDS = 10;

    private final ThreadPoolExecutor thread = DaemonThreads.pool("write-behind", 1, IDLE_SECONDS);

    /// Returns false if too many steps wait, or the thread cannot be started.
    boolean offer(Runnable step) {
        if (thread.getQueue().size() >= QUEUED_STEPS_MAX) {
            return false;
        }
        Runnable task =
                () -> {
                    step.run();
                    LockSupport.parkNanos(PAUSE_NANOS);
                };
        try {
            thread.execute(task);
            return true;
        } catch (OutOfMemoryError _) { // The caller's write has succeeded, and must not fail.
            return !thread.remove(task);
        }
    }
}
