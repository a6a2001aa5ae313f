package io.moldau.broker.admin.records;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.route.ApiException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/// Limits the requests that hold fetched records at the same time, which bounds their memory on
/// this node. Thread-safe.
public final class ReadLimiter {
    private static final int READS_MAX = 2;
    private static final long QUEUE_TIMEOUT_MS = 8_000;

    private final Semaphore permits = new Semaphore(READS_MAX, true);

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
        return call.withPermit(permits, read);
    }

    static ApiException interrupted() {
        Thread.currentThread().interrupt();
        return ApiException.of(Errors.BROKER_NOT_AVAILABLE, "The node is shutting down.");
    }
}
