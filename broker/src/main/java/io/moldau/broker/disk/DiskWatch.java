package io.moldau.broker.disk;

import io.moldau.env.Clock;
import io.moldau.env.Tasks;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the data directories periodically. Uses a dedicated thread, because disk operations may
/// block.
public final class DiskWatch implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DiskWatch.class);
    private static final long LOOK_MS = 1_000;

    /// A single node delays its reserve file, so that a short trial run does not write one. A node
    /// of a larger cluster allocates it immediately, because it must persist the metadata that the
    /// other nodes keep committing.
    private static final long RESERVE_AFTER_MS = 15_000;

    private final Clock clock;
    private final BooleanSupplier alone;
    private final Consumer<DataDir> changed;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("disk-watch").daemon(true).factory());
    private final long beganMs;

    private DiskWatch(Clock clock, BooleanSupplier alone, Consumer<DataDir> changed) {
        this.alone = alone;
        this.clock = clock;
        this.changed = changed;
        this.beganMs = nowMs();
    }

    /// @param changed called on the monitor thread when a directory's online state or space level
    ///     changes
    public static DiskWatch start(
            List<DataDir> directories, Clock clock, Consumer<DataDir> changed) {
        return start(directories, clock, () -> true, changed, () -> {});
    }

    /// Starts checking the directories.
    ///
    /// @param alone returns true if the cluster has no other node
    /// @param also an additional check that runs at the same interval
    public static DiskWatch start(
            List<DataDir> directories,
            Clock clock,
            BooleanSupplier alone,
            Consumer<DataDir> changed,
            Runnable also) {
        var watch = new DiskWatch(clock, alone, changed);
        for (var directory : directories) {
            directory.onHurry(() -> watch.soon(directory));
        }
        var _ =
                watch.thread.scheduleWithFixedDelay(
                        () -> {
                            directories.forEach(watch::lookSafely);
                            Tasks.runSafely(also, LOGGER, "periodic check failed");
                        },
                        0,
                        LOOK_MS,
                        TimeUnit.MILLISECONDS);
        return watch;
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    }

    private void soon(DataDir directory) {
        try {
            thread.execute(() -> lookSafely(directory));
        } catch (RejectedExecutionException stopping) {
            LOGGER.atDebug().setCause(stopping).log("skipped data directory check: the disk monitor is closed");
        }
    }

    private void lookSafely(DataDir directory) {
        Tasks.runSafely(() -> look(directory), LOGGER, "data directory check failed");
    }

    private void look(DataDir directory) {
        long nowMs = nowMs();
        try {
            if (directory.look(nowMs)) {
                tell(directory);
                changed.accept(directory);
            }
            if (nowMs - beganMs >= RESERVE_AFTER_MS || !alone.getAsBoolean()) {
                directory.holdReserve();
            }
        } catch (RejectedExecutionException stopping) {
            LOGGER.atDebug().setCause(stopping).log("skipped data directory notification: the node is shutting down");
        }
    }

    private static void tell(DataDir directory) {
        var problem = directory.problem();
        if (problem.isEmpty()) {
            LOGGER.atInfo().addKeyValue("directory", directory).log("data directory is healthy again");
        } else {
            LOGGER.atError().log(problem);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
