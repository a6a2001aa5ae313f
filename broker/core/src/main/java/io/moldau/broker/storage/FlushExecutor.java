package io.moldau.broker.storage;

import io.moldau.env.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/// A small thread pool per data directory for operations that block on the disk, so that shard
/// threads do not have to.
///
/// A partition has at most one flush in progress; appends that arrive meanwhile share the next one
/// (group commit). The pool has several threads because a file system journal commits once for all
/// concurrent fsyncs, so different partitions also share a commit.
final class FlushExecutor implements DiskExecutor {
    private final ExecutorService threads;

    FlushExecutor(String name, int threadCount, ManagedDirectory.Priority priority) {
        threads =
                priority == ManagedDirectory.Priority.LOW
                        ? DaemonThreads.transferPool(name, threadCount, 10)
                        : DaemonThreads.pool(name, threadCount, 10); // An idle node needs none.
    }

    @Override
    public void execute(Runnable sync) {
        threads.execute(sync);
    }

    @Override
    public Executor timer(long delayMs) {
        return CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, Runnable::run);
    }

    @Override
    public void close() {
        threads.close();
    }
}
