package io.moldau.env;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/// Platform threads for background work, which do not keep the process alive.
public final class DaemonThreads {
    private static final long ON_DEMAND_IDLE_SECONDS = 2;

    /// Such a thread gets a third as much of a contended core as another.
    private static final int COMPUTE_NICE = 5;

    /// Such a thread gets a ninth as much.
    private static final int TRANSFER_NICE = 10;

    private DaemonThreads() {}

    public static Thread.Builder named(String name) {
        return Thread.ofPlatform().name(name).daemon(true);
    }

    /// Returns an executor with an unbounded queue, whose threads exit when they are idle. With one
    /// thread, the tasks run in order.
    public static ThreadPoolExecutor pool(String name, int size, long idleSeconds) {
        return pool(named(name).factory(), size, idleSeconds);
    }

    /// Returns a pool with one thread per core for long computations. Where the system allows, its
    /// threads leave the cores to the node's other threads first.
    public static ExecutorService computePool(String name, long idleSeconds) {
        return pool(
                withLowerPriority(name, COMPUTE_NICE),
                Runtime.getRuntime().availableProcessors(),
                idleSeconds);
    }

    /// Returns a pool for bulk transfers, whose threads have a lower priority than those of a
    /// [#computePool].
    public static ThreadPoolExecutor transferPool(String name, int size, long idleSeconds) {
        return pool(withLowerPriority(name, TRANSFER_NICE), size, idleSeconds);
    }

    private static ThreadFactory withLowerPriority(String name, int nice) {
        var threads = named(name).factory();
        return task ->
                threads.newThread(() -> {
                    LinuxCalls.lowerThreadPriority(nice);
                    task.run();
                });
    }

    private static ThreadPoolExecutor pool(ThreadFactory factory, int size, long idleSeconds) {
        var queue = new LinkedBlockingQueue<Runnable>();

        var pool =
                new ThreadPoolExecutor(
                        coreSize(size), size, idleSeconds, TimeUnit.SECONDS, queue, factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /// With one thread, a new core thread would run its first task ahead of the queued ones.
    private static int coreSize(int size) {
        return size == 1 ? 0 : size;
    }

    /// Changes the number of threads of a pool from this class. Running tasks are completed.
    public static void resize(ThreadPoolExecutor pool, int size) {
        // The core size must never exceed the maximum.
        pool.setMaximumPoolSize(Math.max(size, pool.getMaximumPoolSize()));
        pool.setCorePoolSize(coreSize(size));
        pool.setMaximumPoolSize(size);
    }

    public static ScheduledExecutorService scheduler(String name) {
        return Executors.newSingleThreadScheduledExecutor(named(name).factory());
    }

    /// Like [#scheduler], but the thread exists only while a task is scheduled, and shortly after.
    public static ScheduledExecutorService onDemandScheduler(String name) {
        var scheduler = new ScheduledThreadPoolExecutor(1, named(name).factory());
        scheduler.setKeepAliveTime(ON_DEMAND_IDLE_SECONDS, TimeUnit.SECONDS);
        scheduler.allowCoreThreadTimeOut(true);
        return scheduler;
    }

    /// Runs `task` after every `delayMs` until the scheduler stops; see [Tasks#runSafely].
    public static void repeat(
            ScheduledExecutorService scheduler,
            long delayMs,
            Runnable task,
            Logger logger,
            String failureMessage) {
        Runnable safeTask = () -> Tasks.runSafely(task, logger, failureMessage);
        var _ = scheduler.scheduleWithFixedDelay(safeTask, delayMs, delayMs, TimeUnit.MILLISECONDS);
    }
}
