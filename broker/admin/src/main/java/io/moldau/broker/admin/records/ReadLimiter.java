package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.route.ApiException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/// Limits the requests that hold fetched records at the same time, which bounds their memory on
/// this node. Thread-safe.
public final class ReadLimiter {
    private static final int READS_MAX = 2;

    /// A read that waits for its quota has no permit, but still holds its records.
    private static final int THROTTLED_MAX = 6;

    private static final long QUEUE_TIMEOUT_MS = 8_000;

    private final Semaphore permits = new Semaphore(READS_MAX, true);
    private final List<String> throttledUsers = new ArrayList<>();

    /// Waits for a permit, and holds it while `read` runs and is not throttled.
    ///
    /// @throws ApiException if no permit becomes available in time
    <T> T run(ApiCall call, Supplier<T> read) {
        try {
            if (!permits.tryAcquire(QUEUE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                throw ApiException.tooManyRequests(
                        "This node is busy with other reads of records. Try again.", 1);
            }
        } catch (InterruptedException _) {
            throw interrupted();
        }
        call.whileThrottled(wait -> runWithoutPermit(call.caller().principalName(), wait));
        try {
            return read.get();
        } finally {
            call.whileThrottled(Runnable::run);
            permits.release();
        }
    }

    private void runWithoutPermit(String user, Runnable wait) {
        synchronized (throttledUsers) {
            if (throttledUsers.size() == THROTTLED_MAX
                    || Collections.frequency(throttledUsers, user) == READS_MAX) {
                throw ApiException.tooManyRequests(
                        "Your quota is exceeded, and other reads already wait for it. Try again.",
                        2);
            }
            throttledUsers.add(user);
        }
        permits.release();
        try {
            wait.run();
        } finally {
            permits.acquireUninterruptibly();
            synchronized (throttledUsers) {
                throttledUsers.remove(user);
            }
        }
    }

    static ApiException interrupted() {
        Thread.currentThread().interrupt();
        return ApiException.of(Errors.BROKER_NOT_AVAILABLE, "The node is shutting down.");
    }
}
