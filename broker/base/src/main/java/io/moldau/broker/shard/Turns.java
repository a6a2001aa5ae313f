package io.moldau.broker.shard;

/// Divides long work on a thread that serves many clients into turns.
///
/// A *pass* polls the sockets and runs the ordinary tasks. It is followed by turns, in the order of
/// their submission, for a fraction of a millisecond. A small request therefore waits for one pass
/// and a few turns, however many turns are queued.
public interface Turns {
    /// Queues one step of long work, which should take less than a millisecond. Ordinary tasks
    /// overtake it. Thread-safe.
    ///
    /// @throws java.util.concurrent.RejectedExecutionException if the thread has stopped
    void executeInTurn(Runnable task);

    /// Counts the expected cost of work that this pass or turn does or causes. Only the thread
    /// itself may call this.
    ///
    /// @return false if the pass is long enough, so that further work should wait for a turn
    boolean spend(long expectedNanos);
}
