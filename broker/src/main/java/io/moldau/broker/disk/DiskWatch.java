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

/// The thread that looks after the data directories, since a disk may take its time to answer.
public final class DiskWatch implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DiskWatch.class);
    private static final long LOOK_MS = 1_000;

    /// A node that is tried for a moment does not write for its reserve. One of several does at
    /// once: others go on deciding, and it has to write that down.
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

    /// @param changed told, on this thread, of a directory that is fit for something else than
    ///   before
    public static DiskWatch start(
            List<DataDir> directories, Clock clock, Consumer<DataDir> changed) {
        return start(directories, clock, () -> true, changed, () -> {});
    }

    /// Looks after the directories, and after something else at the same intervals.
    ///
    /// @param alone whether the cluster has no other node
    /// @param also looked after at the same intervals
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
                            Tasks.runSafely(also, LOGGER, "look failed");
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
            LOGGER.atDebug().setCause(stopping).log("nobody looks any more");
        }
    }

    private void lookSafely(DataDir directory) {
        Tasks.runSafely(() -> look(directory), LOGGER, "look at a data directory failed");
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
            LOGGER.atDebug().setCause(stopping).log("nobody is left to be told");
        }
    }

    private static void tell(DataDir directory) {
        var problem = directory.problem();
        if (problem.isEmpty()) {
            LOGGER.atInfo().addKeyValue("directory", directory).log("data directory is well again");
        } else {
            LOGGER.atError().log(problem);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
