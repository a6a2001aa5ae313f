package io.moldau.broker.app;

import io.moldau.broker.disk.DataDir;
import io.moldau.env.DaemonThreads;
import io.moldau.env.Tasks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a node's shutdown, and stops waiting for it if a disk does not respond.
///
/// The rest of the shutdown is then omitted, as in a crash: no acknowledged record is lost, and the
/// next start recovers the logs.
final class StalledShutdown {
    private static final Logger LOGGER = LoggerFactory.getLogger(StalledShutdown.class);

    /// Long, because the syncs of a clean shutdown can delay other writes for seconds.
    private static final long STALLED_MS_MAX = 15_000;

    /// The time for transferring leaderships, even if a disk has been stalled for longer.
    private static final long SHUTDOWN_MS_MIN = 5_000;

    private static final long LAST_STEP_MS_MAX = 2_000;
    private static final long POLL_MS = 200;

    private StalledShutdown() {}

    /// Returns false if the shutdown did not finish.
    ///
    /// @param closePorts runs in that case. The operating system keeps the sockets of a process
    ///   open until all of its threads have returned from the disk.
    static boolean run(Runnable shutdown, List<DataDir> directories, Runnable closePorts) {
        var finished = start(shutdown);
        for (long waitedMs = POLL_MS;
                !Tasks.awaitCompletion(finished, POLL_MS);
                waitedMs += POLL_MS) {
            var stalled =
                    directories.stream()
                            .filter(directory -> directory.stalledMs() >= STALLED_MS_MAX)
                            .toList();
            if (!stalled.isEmpty() && waitedMs >= SHUTDOWN_MS_MIN) {
                // The log may be on the same disk.
                var lastSteps =
                        CompletableFuture.allOf(start(closePorts), start(() -> log(stalled)));
                var _ = Tasks.awaitCompletion(lastSteps, LAST_STEP_MS_MAX);
                return false;
            }
        }
        return true;
    }

    private static void log(List<DataDir> stalled) {
        LOGGER.atError()
                .addKeyValue("directories", stalled)
                .log(
                        "exiting without a clean shutdown: a disk does not respond; the next start recovers the logs");
    }

    private static CompletableFuture<Void> start(Runnable step) {
        return CompletableFuture.runAsync(
                () -> Tasks.runSafely(step, LOGGER, "shutdown failed"),
                DaemonThreads.named("shutdown")::start);
    }
}
