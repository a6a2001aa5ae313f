package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.env.Clock;
import io.moldau.env.Tasks;
import io.moldau.log.LogDirectory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the checkpoints of one data directory and deletes its old files, on threads that may
/// block on the disk. Deletion is throttled, so it runs on a separate thread, which exists only
/// while there are files to delete.
final class DirectoryUpkeep implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DirectoryUpkeep.class);
    private static final long ENDS_WITHIN_MS = 5_000;

    /// The maximum age of the checkpointed high watermark with which a killed replica restarts.
    private static final long EVERY_MS = 5_000;

    private final LogStore store;
    private final DataDir directory;
    private final Clock clock;
    private final long checkpointEveryMs;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;
    private @Nullable Thread remover;

    /// @param checkpointEveryMs `log.flush.offset.checkpoint.interval.ms`
    DirectoryUpkeep(LogStore store, DataDir directory, Clock clock, long checkpointEveryMs) {
        this.store = store;
        this.directory = directory;
        this.clock = clock;
        this.checkpointEveryMs = checkpointEveryMs;
        this.thread = thread("upkeep").start(this::run);
    }

    private Thread.Builder thread(String duty) {
        return Thread.ofPlatform()
                .name("%s-%s".formatted(duty, directory.root().getFileName()))
                .daemon(true);
    }

    private void run() {
        long everyMs = Math.min(EVERY_MS, checkpointEveryMs);
        long checkpointedMs = nowMs();
        try {
            while (!closing.await(everyMs, TimeUnit.MILLISECONDS)) {
                var logs = directory.logs();
                boolean due = logs != null && logs.checkpointDue();
                if (due || nowMs() - checkpointedMs >= checkpointEveryMs) {
                    checkpointedMs = nowMs();
                    tend(LogDirectory::checkpoint);
                } else {
                    tend(LogDirectory::checkpointHighWatermarks);
                }
                tend(this::sweep);
            }
        } catch (InterruptedException e) {
            LOGGER.atDebug().setCause(e).log("data directory maintenance interrupted");
        }
    }

    private void tend(Consumer<LogDirectory> step) {
        Tasks.runSafely(() -> store.tend(directory, step), LOGGER, "data directory maintenance failed");
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    }

    private void sweep(LogDirectory logs) {
        logs.closeIdleFiles();
        logs.forgetRemovedStrays();
        if (logs.isSweepDue() && (remover == null || !remover.isAlive())) {
            remover = thread("remove").start(() -> tend(LogDirectory::sweep));
        }
    }

    /// Stops the threads. The remaining files are deleted after the next start.
    @Override
    public void close() {
        closing.countDown();
        var logs = directory.logs();
        if (logs != null) {
            logs.stopSweeping();
        }
        try {
            thread.join(ENDS_WITHIN_MS); // A disk may hang.
            if (remover != null) {
                remover.join(ENDS_WITHIN_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
