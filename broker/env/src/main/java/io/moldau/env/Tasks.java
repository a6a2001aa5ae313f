package io.moldau.env;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/// Runs tasks on shared threads. If a task throws, the failure is logged and the thread continues
/// with the next task. The same failure is logged at most once a minute.
///
/// This includes errors such as a native library that fails to load or a stack overflow. Neither
/// justifies leaving many of a node's partitions without a thread.
public final class Tasks {
    private Tasks() {}

    /// @param failureMessage the message to log if the task throws
    /// @return true if the task completed normally
    @SuppressWarnings("CatchingUnchecked") // Catching everything is the purpose of this method.
    public static boolean runSafely(Runnable task, Logger logger, String failureMessage) {
        try {
            task.run();
            return true;
        } catch (RuntimeException | Error e) {
            RepetitionLimiter.atError(logger, failureMessage, e.toString()).setCause(e).log();
            return false;
        }
    }

    /// Waits for a task, without affecting it. Returns false if it has neither succeeded nor failed
    /// in time.
    public static boolean awaitCompletion(CompletableFuture<?> task, long timeoutMs) {
        return task.handle((_, _) -> true)
                .completeOnTimeout(false, timeoutMs, TimeUnit.MILLISECONDS)
                .join();
    }

    /// Returns the throwable as a runtime exception, wrapping it if necessary.
    public static RuntimeException asException(Throwable thrown) {
        return thrown instanceof RuntimeException exception
                ? exception
                : new FailedTaskException(thrown);
    }

    /// Wraps an error so that it can be passed on as an exception.
    private static final class FailedTaskException extends RuntimeException {
        private static final long serialVersionUID = 1;

        FailedTaskException(Throwable error) {
            super(error.toString(), error);
        }
    }
}
