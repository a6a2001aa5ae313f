package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskProgress;
import io.moldau.broker.shard.Shard;
import io.moldau.env.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures [DataDir#stalledMs()] for each directory, on a thread that never uses a disk.
///
/// It sends an empty task to each shard that serves the directory, and a small write to the
/// directory itself. Time is counted in intervals of this thread, so a pause of the whole process
/// is not attributed to a disk. An interval in which a shard has used CPU time counts only a
/// quarter: the shard is then busy or short of CPU time, but one task must not hold it for ever.
///
/// Every few seconds it also syncs the small write. A working disk can take seconds for that, so
/// only the time after a grace period counts.
public final class DiskWatchdog implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DiskWatchdog.class);
    private static final long INTERVAL_MS = 200;
    private static final long EXCLUDED_MS_WHILE_RUNNING = INTERVAL_MS * 3 / 4;
    private static final long INTERVALS_PER_WRITE = 3;
    private static final long INTERVALS_PER_SYNC = 25;
    private static final int SYNC_GRACE_STALL_TIMEOUTS = 6;

    private final List<DataDir> directories;
    private final BooleanSupplier writesProbes;
    private final List<Probe> shardProbes = new ArrayList<>();
    private final List<Probe> writeProbes = new ArrayList<>();
    private final List<Probe> syncProbes = new ArrayList<>();
    private final long syncGraceMs;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = DaemonThreads.scheduler("disk-watchdog");
    private final ExecutorService writers =
            Executors.newCachedThreadPool(DaemonThreads.named("disk-probe").factory());
    private long intervals;

    /// A task of which at most one instance is running.
    private static final class Probe {
        private static final long NOT_READ = Long.MIN_VALUE;

        private final DiskProgress progress;
        private final Executor executor;
        private final Runnable task;
        private final LongSupplier cpuNanos;
        private DiskProgress.Operation last;
        private long lastCpuNanos;

        /// @param cpuNanos the CPU time of the executor's thread, or a constant if it is unknown
        Probe(DataDir directory, Executor executor, Runnable task, LongSupplier cpuNanos) {
            this.cpuNanos = cpuNanos;
            this.progress = directory.progress();
            this.executor = executor;
            this.task = task;
        }

        /// @param graceMs the time that the task may take before it counts as waiting
        void send(long graceMs) {
            if (last != null && last.isRunning()) {
                long previousCpuNanos = lastCpuNanos;
                lastCpuNanos = cpuNanos.getAsLong();
                // The first interval has no earlier reading of its own, and counts in full.
                if (previousCpuNanos != NOT_READ && lastCpuNanos != previousCpuNanos) {
                    last.exclude(EXCLUDED_MS_WHILE_RUNNING);
                }
                return;
            }
            var operation = progress.begin();
            operation.exclude(graceMs);
            last = operation;
            lastCpuNanos = NOT_READ;
            try {
                executor.execute(() -> {
                    try {
                        task.run();
                    } finally {
                        operation.end();
                    }
                });
            } catch (RejectedExecutionException _) {
                operation.end(); // The node is shutting down.
            }
        }
    }

    private DiskWatchdog(
            List<DataDir> directories,
            Function<DataDir, List<Shard>> shardsOf,
            BooleanSupplier writesProbes,
            long stallTimeoutMs) {
        this.syncGraceMs = SYNC_GRACE_STALL_TIMEOUTS * stallTimeoutMs;
        this.directories = directories;
        this.writesProbes = writesProbes;
        for (var directory : directories) {
            writeProbes.add(new Probe(directory, writers, directory::touch, () -> 0));
            syncProbes.add(new Probe(directory, writers, directory::touchAndSync, () -> 0));
            for (var shard : shardsOf.apply(directory)) {
                shardProbes.add(
                        new Probe(directory, shard::executeQuery, () -> {}, shard::cpuNanos));
            }
        }
    }

    /// @param shardsOf returns the shards that own a directory's partitions
    /// @param writesProbes returns false while an idle disk should not be written
    /// @param stallTimeoutMs `broker.stall.timeout.ms`
    public static DiskWatchdog start(
            List<DataDir> directories,
            Function<DataDir, List<Shard>> shardsOf,
            BooleanSupplier writesProbes,
            long stallTimeoutMs) {
        var watchdog = new DiskWatchdog(directories, shardsOf, writesProbes, stallTimeoutMs);
        DaemonThreads.repeat(
                watchdog.timer, INTERVAL_MS, watchdog::measure, LOGGER, "disk watchdog failed");
        return watchdog;
    }

    /// Calls `listener` after each measurement. It must not block.
    public void onMeasured(Runnable listener) {
        listeners.add(listener);
    }

    private void measure() {
        shardProbes.forEach(probe -> probe.send(0));
        if (intervals % INTERVALS_PER_SYNC == 0 && writesProbes.getAsBoolean()) {
            syncProbes.forEach(probe -> probe.send(syncGraceMs));
        }
        if (intervals++ % INTERVALS_PER_WRITE == 0 && writesProbes.getAsBoolean()) {
            writeProbes.forEach(probe -> probe.send(0));
        }
        directories.forEach(directory -> directory.progress().advance(INTERVAL_MS));
        listeners.forEach(Runnable::run);
    }

    @Override
    public void close() {
        timer.shutdown();
        writers.shutdown();
    }
}
