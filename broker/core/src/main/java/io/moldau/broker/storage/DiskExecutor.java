package io.moldau.broker.storage;

import java.util.concurrent.Executor;

/// Runs tasks that block on one data directory's disk, so that shard threads do not have to.
@FunctionalInterface
public interface DiskExecutor extends Executor, AutoCloseable {
    /// Waits for the submitted tasks to finish.
    @Override
    default void close() {
        // An executor without threads has nothing to wait for.
    }
}
