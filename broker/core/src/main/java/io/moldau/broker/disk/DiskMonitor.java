package io.moldau.broker.disk;

import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.Tasks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the data directories periodically. Each has its own thread, because disk operations may
/// block.
public final class DiskMonitor implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DiskMonitor.class);
    private static final long CHECK_INTERVAL_MS = 1_000;

    /// A single node delays its reserve file, so that a short trial run does not write one. A node
    /// of a larger cluster allocates it immediately, because it must persist the metadata that the
    /// other nodes keep committing.
    private static final long RESERVE_AFTER_MS = 15_000;

    private final Clock clock;
    private final BooleanSupplier isSingleNode;
    private final Consumer<DataDir> listener;
    private final List<ScheduledExecutorService> executors = new ArrayList<>();
    private final long startMs;

    private DiskMonitor(Clock clock, BooleanSupplier isSingleNode, Consumer<DataDir> listener) {
        this.isSingleNode = isSingleNode;
        this.clock = clock;
        this.listener = listener;
        this.startMs = clock.monotonicMs();
    }

    /// Starts checking the directories.
    ///
    /// @param isSingleNode returns true if the cluster has no other node
    /// @param listener called on the directory's thread when its online state or space level
    ///   changes
    /// @param extraCheck an additional check that runs at the same interval, on the directory's
    ///   thread
    public static DiskMonitor start(
            List<DataDir> directories,
            Clock clock,
            BooleanSupplier isSingleNode,
            Consumer<DataDir> listener,
            Consumer<DataDir> extraCheck) {
        var monitor = new DiskMonitor(clock, isSingleNode, listener);
        directories.forEach(directory -> monitor.watch(directory, extraCheck));
        return monitor;
    }

    private void watch(DataDir directory, Consumer<DataDir> extraCheck) {
        var executor = DaemonThreads.scheduler("disk-monitor");
        executors.add(executor);
        directory.setCheckScheduler(() -> scheduleCheck(directory, executor));
        var _ =
                executor.scheduleWithFixedDelay(
                        () -> {
                            checkSafely(directory);
                            Tasks.runSafely(
                                    () -> extraCheck.accept(directory),
                                    LOGGER,
                                    "periodic check failed");
                        },
                        0,
                        CHECK_INTERVAL_MS,
                        TimeUnit.MILLISECONDS);
    }

    private void scheduleCheck(DataDir directory, Executor executor) {
        try {
            executor.execute(() -> checkSafely(directory));
        } catch (RejectedExecutionException stopping) {
            LOGGER.atDebug()
                    .setCause(stopping)
                    .log("skipped data directory check: the disk monitor is closed");
        }
    }

    private void checkSafely(DataDir directory) {
        Tasks.runSafely(() -> check(directory), LOGGER, "data directory check failed");
    }

    private void check(DataDir directory) {
        long nowMs = clock.monotonicMs();
        try {
            if (directory.check(nowMs)) {
                logState(directory);
                listener.accept(directory);
            }
            if (nowMs - startMs >= RESERVE_AFTER_MS || !isSingleNode.getAsBoolean()) {
                directory.allocateReserve();
            }
        } catch (RejectedExecutionException stopping) {
            LOGGER.atDebug()
                    .setCause(stopping)
                    .log("skipped data directory notification: the node is shutting down");
        }
    }

    private static void logState(DataDir directory) {
        var problem = directory.problem();
        if (problem.isEmpty()) {
            LOGGER.atInfo()
                    .addKeyValue("directory", directory)
                    .log("data directory is healthy again");
        } else {
            LOGGER.atError().log(problem);
        }
    }

    @Override
    public void close() {
        executors.forEach(ExecutorService::shutdownNow);
    }
}
