package io.moldau.broker.partition;

/// The wait of a delayed fetch for new records in one partition. Called on the partition's shard
/// thread.
public interface FetchWaiter {
    /// Signals that `bytes` more bytes are committed. A fetch with `read_committed` can read only
    /// up to `stableOffset`.
    void onCommitted(int bytes, long stableOffset);

    /// Makes the fetch read the partition again, regardless of its minimum bytes.
    void readNow();

    boolean isReadCommitted();

    /// Returns true once the fetch has completed. The partition then removes the waiter.
    boolean isDone();

    /// Returns the connection or session of the fetch. A waiter replaces the previous waiter with
    /// the same owner.
    Object owner();
}
