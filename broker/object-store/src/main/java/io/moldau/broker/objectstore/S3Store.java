package io.moldau.broker.objectstore;

import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.broker.objectstore.StoreStats.Operation;
import io.moldau.broker.objectstore.s3.Payload;
import io.moldau.broker.objectstore.s3.S3Client;
import io.moldau.broker.objectstore.s3.S3Config;
import io.moldau.broker.objectstore.s3.S3Listing;
import io.moldau.broker.objectstore.s3.Upload;
import io.moldau.env.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// Stores objects under a prefix of an S3 bucket, and retries the requests that may succeed later.
final class S3Store implements ObjectStore {
    private static final long BACKOFF_FIRST_MS = 200;
    private static final long BACKOFF_MAX_MS = 5_000;

    private final S3Client client;
    private final S3Failures failures;
    private final String prefix;
    private final int retries;
    private final StoreStats stats;
    private final CountDownLatch closed = new CountDownLatch(1);

    private interface Attempt {
        void run() throws IOException;
    }

    S3Store(S3Config config, String prefix, StoreStats stats, Clock clock) {
        this.client = new S3Client(config, clock);
        this.failures = new S3Failures(config, clock);
        this.prefix = prefix;
        this.retries = config.retries();
        this.stats = stats;
    }

    @Override
    public void put(String key, ObjectContent content) throws IOException {
        var fullKey = fullKey(key);
        try {
            var upload =
                    new Upload(
                            new Payload(
                                    content.sizeBytes(),
                                    (position, target) ->
                                            ContentException.read(content, position, target)));
            run(Operation.PUT, fullKey, content.sizeBytes(), () -> client.put(fullKey, upload));
        } catch (ContentException e) {
            throw e.getCause();
        }
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws IOException {
        var fullKey = fullKey(key);
        if (target.hasRemaining()) {
            run(
                    Operation.GET,
                    fullKey,
                    target.remaining(),
                    () -> client.get(fullKey, position, target.slice()));
            target.position(target.limit());
        }
    }

    @Override
    public void delete(String key) throws IOException {
        var fullKey = fullKey(key);
        run(Operation.DELETE, fullKey, 0, () -> client.delete(fullKey));
    }

    /// Continues past pages without an object, which S3 returns where it skips deleted versions.
    @Override
    public ObjectPage list(String keyPrefix, String afterKey, int limit) throws IOException {
        ObjectKeys.checkListing(keyPrefix, limit);
        var token = "";
        while (true) {
            var listing =
                    listPage(
                            prefix + keyPrefix,
                            afterKey.isEmpty() ? "" : prefix + afterKey,
                            token,
                            limit);
            var objects =
                    listing.entries().stream()
                            .map(entry ->
                                    new StoredObject(
                                            entry.key().substring(prefix.length()),
                                            entry.sizeBytes(),
                                            entry.modifiedMs()))
                            .filter(object -> ObjectKeys.isValid(object.key()))
                            .toList();
            token = listing.continuationToken();
            if (!objects.isEmpty() || token.isEmpty()) {
                return new ObjectPage(objects, !token.isEmpty());
            }
        }
    }

    /// Fails the calls in progress.
    @Override
    public void close() {
        closed.countDown();
        client.close();
    }

    private String fullKey(String key) {
        ObjectKeys.check(key);
        return prefix + key;
    }

    /// Checks the response, because a caller deletes what is listed and continues at the last key.
    private S3Listing listPage(String fullPrefix, String afterKey, String token, int limit)
            throws StoreException {
        var result = new AtomicReference<S3Listing>();
        run(
                Operation.LIST,
                fullPrefix,
                0,
                () -> result.set(client.list(fullPrefix, afterKey, token, limit)));
        var listing = result.get();
        boolean isValid = token.isEmpty() || !token.equals(listing.continuationToken());
        var previous = afterKey;
        for (var entry : listing.entries()) {
            isValid &= entry.key().startsWith(fullPrefix);
            if (ObjectKeys.isValid(entry.key())) {
                isValid &= entry.key().compareTo(previous) > 0;
                previous = entry.key();
            }
        }
        if (!isValid) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    "The server does not list the keys under %s in ascending order. Use a general purpose bucket"
                            .formatted(fullPrefix));
        }
        return listing;
    }

    private void run(Operation operation, String key, long sizeBytes, Attempt attempt)
            throws StoreException {
        boolean hasRenewedKey = false;
        for (int retry = 0; ; retry++) {
            try {
                attempt.run();
                stats.recordSuccess(operation, sizeBytes);
                return;
            } catch (IOException e) {
                stats.recordError(operation);
                var failure = failures.explain(operation, key, e);
                if (!hasRenewedKey && S3Failures.rejectsKey(e) && client.renewCredentials()) {
                    hasRenewedKey = true;
                } else if (failure.kind() != Kind.UNAVAILABLE
                        || retry >= retries
                        || !backOff(retry)) {
                    throw failure;
                }
            }
        }
    }

    /// Waits for a random part of a time that doubles. Returns false if the call must end.
    private boolean backOff(int retry) {
        long boundMs = Math.min(BACKOFF_MAX_MS, BACKOFF_FIRST_MS << Math.min(retry, 10));
        try {
            return !closed.await(
                    ThreadLocalRandom.current().nextLong(boundMs), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
