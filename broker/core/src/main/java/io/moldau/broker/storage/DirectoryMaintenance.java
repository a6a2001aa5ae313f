package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.Tasks;
import io.moldau.log.directory.LogDirectory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the checkpoints of one data directory and deletes its old files, on threads that may
/// block on the disk. Deletion is throttled, so it runs on a separate thread, which exists only
/// while there are files to delete.
final class DirectoryMaintenance implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DirectoryMaintenance.class);
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    /// The maximum age of the checkpointed high watermark with which a killed replica restarts.
    private static final long INTERVAL_MS = 5_000;

    private final LogManager logManager;
    private final DataDir directory;
    private final Clock clock;
    private final long checkpointIntervalMs;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;
    private @Nullable Thread deletionThread;

    /// @param checkpointIntervalMs `log.flush.offset.checkpoint.interval.ms`
    DirectoryMaintenance(
            LogManager logManager, DataDir directory, Clock clock, long checkpointIntervalMs) {
        this.logManager = logManager;
        this.directory = directory;
        this.clock = clock;
        this.checkpointIntervalMs = checkpointIntervalMs;
        this.thread = threadBuilder("dir-maintenance").start(this::run);
    }

    private Thread.Builder threadBuilder(String prefix) {
        return DaemonThreads.named("%s-%s".formatted(prefix, directory.root().getFileName()));
    }

    private void run() {
        long intervalMs = Math.min(INTERVAL_MS, checkpointIntervalMs);
        long checkpointedMs = clock.monotonicMs();
        try {
            while (!closing.await(intervalMs, TimeUnit.MILLISECONDS)) {
                var logs = directory.logs();
                boolean due = logs != null && logs.checkpointDue();
                if (due || clock.monotonicMs() - checkpointedMs >= checkpointIntervalMs) {
                    checkpointedMs = clock.monotonicMs();
                    runStep(LogDirectory::checkpointIfChanged);
                } else {
                    runStep(LogDirectory::checkpointHighWatermarks);
                }
                runStep(this::sweep);
            }
        } catch (InterruptedException e) {
            LOGGER.atDebug().setCause(e).log("data directory maintenance interrupted");
        }
    }

    private void runStep(Consumer<LogDirectory> step) {
        Tasks.runSafely(
                () -> logManager.runIfOnline(directory, step),
                LOGGER,
                "data directory maintenance failed");
    }

    private void sweep(LogDirectory logs) {
        logs.closeIdleFiles();
        logs.truncatedCopies()
                .removeIf(copy -> logManager.truncatedCopies().isObsolete(copy, clock.wallMs()));
        logs.pruneRemovedStrays();
        logs.maintainJournal();
        if (logs.isSweepDue() && (deletionThread == null || !deletionThread.isAlive())) {
            deletionThread =
                    threadBuilder("file-deletion").start(() -> runStep(LogDirectory::sweep));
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
            thread.join(CLOSE_TIMEOUT_MS); // A disk may hang.
            if (deletionThread != null) {
                deletionThread.join(CLOSE_TIMEOUT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
