package io.moldau.broker.objectstore;

import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.broker.objectstore.StoreStats.Operation;
import io.moldau.broker.objectstore.s3.BucketClient;
import io.moldau.broker.objectstore.s3.RetryDelays;
import io.moldau.broker.objectstore.s3.S3Config;
import io.moldau.env.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Counts the requests to a bucket, repeats those that may succeed later, and explains the others.
final class S3Requests implements AutoCloseable {
    interface Attempt<T> {
        T run(BucketClient client) throws IOException;
    }

    interface Command {
        void run(BucketClient client) throws IOException;
    }

    private final S3Config config;
    private final BucketClient client;
    private final S3Failures failures;
    private final StoreStats stats;
    private final CountDownLatch closed = new CountDownLatch(1);

    S3Requests(S3Config config, StoreStats stats, Clock clock) {
        this.config = config;
        this.client = new BucketClient(config, clock);
        this.failures = new S3Failures(config, clock);
        this.stats = stats;
    }

    void send(Operation operation, String key, long sizeBytes, Command command)
            throws StoreException {
        run(
                operation,
                key,
                sizeBytes,
                client -> {
                    command.run(client);
                    return true;
                });
    }

    <T> T run(Operation operation, String key, long sizeBytes, Attempt<T> attempt)
            throws StoreException {
        var delays = new RetryDelays(config);
        boolean hasRenewedKey = false;
        while (true) {
            try {
                var result = attempt.run(client);
                stats.recordSuccess(operation, sizeBytes);
                return result;
            } catch (IOException e) {
                stats.recordError(operation);
                var failure = failures.explain(operation, key, e);
                if (!hasRenewedKey && S3Failures.rejectsKey(e) && client.renewCredentials()) {
                    hasRenewedKey = true;
                } else if (failure.kind() != Kind.UNAVAILABLE
                        || !delays.after(e).map(this::waitFor).orElse(false)) {
                    throw failure;
                }
            }
        }
    }

    /// Returns false if the call must end.
    private boolean waitFor(Duration delay) {
        try {
            return !closed.await(delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Fails the calls in progress.
    @Override
    public void close() {
        closed.countDown();
        client.close();
    }
}
