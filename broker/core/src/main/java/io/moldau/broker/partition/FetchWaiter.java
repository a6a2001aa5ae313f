package io.moldau.broker.partition;

/// A delayed fetch that waits for new records in a partition. Called on the partition's shard
/// thread.
interface FetchWaiter {
    /// Signals that `bytes` more bytes can be read from the partition of `item`.
    void onReadable(FetchItem item, int bytes);

    /// Returns true if more records in the partition of `item` could help to complete the fetch.
    boolean wantsMore(FetchItem item);

    /// Returns true once the fetch has completed. The partition then removes the waiter.
    boolean isDone();

    /// Returns the connection or session of the fetch. A waiter replaces the previous waiter with
    /// the same owner.
    Object owner();
}
