package io.moldau.broker.security;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.FailureCauses;
import io.moldau.env.TimeLimitedExecutor;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Configures, calls and closes an authentication plug-in through its own [TimeLimitedExecutor]. A
/// plug-in that blocks therefore delays only the connections that need it.
final class AuthenticationPluginExecutor implements Executor {
    private static final Logger LOGGER =
            LoggerFactory.getLogger(AuthenticationPluginExecutor.class);

    private static final int THREADS_MAX = 16;
    private static final int QUEUED_MAX = 10_000;

    private static final long CONFIGURE_TIMEOUT_MS = 120_000;
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final TimeLimitedExecutor threads;
    private final long timeoutMs;

    /// @param loader the context class loader of the threads
    /// @param timeoutMs the limit of [#call], including the time in the queue
    AuthenticationPluginExecutor(ClassLoader loader, long timeoutMs) {
        this.timeoutMs = timeoutMs;
        this.threads = new TimeLimitedExecutor("authentication", loader, THREADS_MAX, QUEUED_MAX);
    }

    /// Never blocks. See [TimeLimitedExecutor#call] for the failures.
    <T> CompletableFuture<T> call(Callable<T> action) {
        return call(action, timeoutMs);
    }

    private <T> CompletableFuture<T> call(Callable<T> action, long limitMs) {
        return threads.call(() -> CompletableFuture.completedFuture(action.call()), limitMs);
    }

    /// Runs a task without a time limit, for callers that have their own.
    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /// Creates or configures a plug-in and waits for it. Must not run on a network thread.
    ///
    /// @param failed the beginning of the error message
    /// @throws InvalidSettingException if `action` fails or takes too long
    <T> T configure(String failed, Callable<T> action) {
        try {
            return call(action, CONFIGURE_TIMEOUT_MS).join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof InvalidSettingException invalid) {
                throw invalid;
            }
            throw new InvalidSettingException(
                    "%s: %s.".formatted(failed, FailureCauses.describe(failure.getCause())));
        }
    }

    /// Closes a plug-in and waits for a few seconds at most. A failure is only logged.
    void close(AutoCloseable plugin) {
        try {
            call(
                            () -> {
                                plugin.close();
                                return null;
                            },
                            CLOSE_TIMEOUT_MS)
                    .join();
        } catch (CompletionException failure) {
            LOGGER.atWarn().setCause(failure.getCause()).log("failed to close a plug-in");
        }
    }
}
