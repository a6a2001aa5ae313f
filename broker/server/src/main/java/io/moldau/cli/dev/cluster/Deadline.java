package io.moldau.cli.dev.cluster;

import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.errors.RetriableException;

/// The time limit of one operation on a test cluster, which may consist of several waits.
public final class Deadline {
    private static final long POLL_INTERVAL_MIN_MS = 2;
    private static final long POLL_INTERVAL_MAX_MS = 50;

    /// A condition is checked at least once, so its requests get this long even after the deadline.
    private static final Duration REQUEST_TIME_MIN = Duration.ofSeconds(5);

    private final Duration timeout;
    private final long endNanos;

    public Deadline(Duration timeout) {
        this.timeout = timeout;
        this.endNanos = System.nanoTime() + timeout.toNanos();
    }

    /// Returns the time limit for a request that starts now.
    public Duration requestTimeout() {
        return Duration.ofNanos(Math.max(endNanos - System.nanoTime(), REQUEST_TIME_MIN.toNanos()));
    }

    public <T> T get(Future<T> response)
            throws ExecutionException, InterruptedException, TimeoutException {
        return response.get(requestTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Polls until `obstacle` returns empty. A retriable error counts as an obstacle.
    ///
    /// @param goal completes the phrase "waiting for"
    /// @param obstacle returns why the goal has not been reached
    /// @throws CliException after the deadline, with the last obstacle, or for any other error
    public void await(String goal, Callable<Optional<String>> obstacle)
            throws InterruptedException {
        for (long pauseMs = POLL_INTERVAL_MIN_MS;
                ;
                pauseMs = Math.min(pauseMs + 1, POLL_INTERVAL_MAX_MS)) {
            var reason = check(obstacle);
            if (reason.isEmpty()) {
                return;
            }
            if (System.nanoTime() - endNanos >= 0) {
                throw CliException.failure(
                        "Timed out after %s ms waiting for %s: %s."
                                .formatted(
                                        timeout.toMillis(),
                                        goal,
                                        reason.get().replaceAll("\\.$", "")));
            }
            Thread.sleep(pauseMs);
        }
    }

    private static Optional<String> check(Callable<Optional<String>> obstacle)
            throws InterruptedException {
        try {
            return obstacle.call();
        } catch (InterruptedException interrupted) {
            throw interrupted;
        } catch (TimeoutException noResponse) {
            return Optional.of("the cluster does not respond");
        } catch (Exception failure) {
            var error = CliErrors.toCliException(failure);
            if (CliErrors.unwrap(failure) instanceof RetriableException) {
                return Optional.of(error.getMessage());
            }
            throw error;
        }
    }
}
