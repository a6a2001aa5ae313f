package io.moldau.broker.objectstore;

import java.util.concurrent.atomic.AtomicLongArray;

/// Counts the requests to a store. Each retry is a request. Thread-safe.
public final class StoreStats {
    public enum Operation {
        PUT,
        GET,
        DELETE,
        LIST
    }

    private static final int OPERATIONS = Operation.values().length;

    private final AtomicLongArray requests = new AtomicLongArray(OPERATIONS);
    private final AtomicLongArray errors = new AtomicLongArray(OPERATIONS);
    private final AtomicLongArray bytes = new AtomicLongArray(OPERATIONS);

    /// Returns the number of finished requests, including the failed ones.
    public long requests(Operation operation) {
        return requests.get(index(operation));
    }

    public long errors(Operation operation) {
        return errors.get(index(operation));
    }

    /// Returns the bytes of objects that successful requests wrote or read.
    public long bytes(Operation operation) {
        return bytes.get(index(operation));
    }

    public void recordSuccess(Operation operation, long sizeBytes) {
        requests.incrementAndGet(index(operation));
        bytes.addAndGet(index(operation), sizeBytes);
    }

    public void recordError(Operation operation) {
        requests.incrementAndGet(index(operation));
        errors.incrementAndGet(index(operation));
    }

    @SuppressWarnings("EnumOrdinal") // The index is never stored.
    private static int index(Operation operation) {
        return operation.ordinal();
    }
}
