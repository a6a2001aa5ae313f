package io.moldau.broker.storage;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A small thread pool per data directory for operations that block on the disk, so that shard
/// threads do not have to.
///
/// A partition has at most one flush in progress; appends that arrive meanwhile share the next one
/// (group commit). The pool has several threads because a file system journal commits once for all
/// concurrent fsyncs, so different partitions also share a commit.
final class FlushExecutor implements DiskExecutor {
    private static final int THREAD_COUNT = 8;

    private final ExecutorService threads;

    FlushExecutor(String name) {
        // Idle threads exit, because most configurations never flush before shutdown.
        var pool =
                new ThreadPoolExecutor(
                        THREAD_COUNT,
                        THREAD_COUNT,
                        10,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        task -> Thread.ofPlatform().name(name).daemon(true).unstarted(task));
        pool.allowCoreThreadTimeOut(true);
        this.threads = pool;
    }

    @Override
    public void execute(Runnable sync) {
        threads.execute(sync);
    }

    @Override
    public void close() {
        threads.close();
    }
}
