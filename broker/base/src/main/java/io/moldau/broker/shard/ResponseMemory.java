package io.moldau.broker.shard;

/// Counts the memory that is held for the responses of one client. Thread-safe.
public interface ResponseMemory {
    /// For callers that limit their responses themselves.
    ResponseMemory UNLIMITED =
            new ResponseMemory() {
                @Override
                public boolean tryReserve(long bytes) {
                    return true;
                }

                @Override
                public void reserve(long bytes) {
                    // Nothing is counted.
                }

                @Override
                public void release(long bytes) {
                    // Nothing is counted.
                }
            };

    /// Reserves memory that the response can do without, by being shorter.
    boolean tryReserve(long bytes);

    /// Counts memory that the client needs to make progress, even above the limit.
    void reserve(long bytes);

    void release(long bytes);
}
