package io.moldau.broker.storage;

import java.util.concurrent.Executor;

/// Runs tasks that block on one data directory's disk, so that shard threads do not have to.
@FunctionalInterface
public interface DiskExecutor extends Executor, AutoCloseable {
    /// Returns an executor that runs each task after a delay. The tasks must not block.
    default Executor timer(long delayMs) {
        return Runnable::run; // An executor without threads must not start one.
    }

    /// Waits for the submitted tasks to finish.
    @Override
    default void close() {
        // An executor without threads has nothing to wait for.
    }
}
