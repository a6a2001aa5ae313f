package io.moldau.broker.tiering.read;

import io.moldau.broker.replica.ReplicationThrottle;
import io.moldau.broker.tiering.format.CorruptObjectException;
import io.moldau.env.Clock;
import io.moldau.env.FailureCauses;
import io.moldau.env.RepetitionLimiter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the blocking calls of readers, limits their rate and records their failures. Thread-safe.
public final class StoreCalls {
    private static final Logger LOGGER = LoggerFactory.getLogger(StoreCalls.class);

    /// More calls than this are rejected, so that a store that hangs does not fill the heap.
    private static final int PENDING_MAX = 20_000;

    public interface Call<T> {
        T call() throws IOException;
    }

    /// @param atMs from the wall clock
    public record Failure(String message, long atMs) {}

    private final Executor executor;
    private final Clock clock;
    private final ReplicationThrottle downloadRate;
    private final AtomicInteger pending = new AtomicInteger();
    private volatile @Nullable Failure lastFailure;

    public StoreCalls(Executor executor, Clock clock, ReplicationThrottle downloadRate) {
        this.executor = executor;
        this.clock = clock;
        this.downloadRate = downloadRate;
    }

    /// The future fails with the `ApiException` that a client is to receive. Only its cause has the
    /// store's message, which can name the bucket and the credentials.
    public <T> CompletableFuture<T> run(Call<T> call) {
        var result = new CompletableFuture<T>();
        Runnable task =
                () -> {
                    try {
                        if (!result.isDone()) { // A lookup may have timed out in the queue.
                            result.complete(call.call());
                        }
                    } catch (IOException | RuntimeException | OutOfMemoryError e) {
                        onFailure(e);
                        result.completeExceptionally(
                                e instanceof CorruptObjectException
                                        ? new CorruptRecordException(
                                                "an object in the store is corrupt", e)
                                        : new KafkaStorageException(
                                                "failed to read from the object store", e));
                    } finally {
                        pending.decrementAndGet();
                    }
                };
        if (pending.incrementAndGet() > PENDING_MAX || !execute(task)) {
            pending.decrementAndGet();
            result.completeExceptionally(
                    new KafkaStorageException("too many reads wait for the object store"));
        }
        return result;
    }

    /// Returns false if the node is stopping.
    boolean execute(Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    void onFailure(Throwable failure) {
        var message =
                failure instanceof IOException
                        ? failure.getMessage()
                        : FailureCauses.describe(failure);
        lastFailure = new Failure(message, clock.wallMs());
        RepetitionLimiter.atWarn(LOGGER, "failed to read from the object store")
                .addKeyValue("reason", message)
                .log();
    }

    boolean isThrottled() {
        return downloadRate.delayMs(clock.monotonicNanos()) > 0;
    }

    void onDownload(int bytes) {
        downloadRate.consume(bytes, clock.monotonicNanos());
    }

    /// Returns the number of calls that run or wait for a thread.
    public int pending() {
        return pending.get();
    }

    public @Nullable Failure lastFailure() {
        return lastFailure;
    }
}
