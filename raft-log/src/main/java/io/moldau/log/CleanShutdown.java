package io.moldau.log;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The clean shutdown of a log directory: closing its logs, and the marker file that lets the next
/// start skip recovery.
final class CleanShutdown {
    private static final Logger LOGGER = LoggerFactory.getLogger(CleanShutdown.class);

    private static final String MARKER = ".kafka_cleanshutdown";
    private static final String MARKER_CONTENT = "{\"version\":0,\"brokerEpoch\":-1}";

    private CleanShutdown() {}

    static boolean hasMarker(Disk disk, Path root) {
        return disk.exists(root.resolve(MARKER));
    }

    /// Durably deletes the marker, so that a crash from now on is detected.
    static void deleteMarker(Disk disk, Path root) {
        disk.delete(root.resolve(MARKER));
        disk.syncDirectory(root);
    }

    static void writeMarker(Disk disk, Path root) {
        var content = StandardCharsets.UTF_8.encode(MARKER_CONTENT);
        AtomicFile.replace(disk, root.resolve(MARKER), content, true);
    }

    /// Closes the logs on `closers` and waits for them. Returns false if any failed to close.
    static boolean closeLogs(Collection<PartitionLog> logs, Executor closers) {
        var clean = new AtomicBoolean(true);
        var closings =
                logs.stream()
                        .map(log -> CompletableFuture.runAsync(() -> closeLog(log, clean), closers))
                        .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(closings).join();
        return clean.get();
    }

    @SuppressWarnings("CatchingUnchecked") // Any failure must prevent the clean shutdown marker.
    private static void closeLog(PartitionLog log, AtomicBoolean clean) {
        try {
            log.close();
        } catch (RuntimeException | Error e) {
            LOGGER.atError()
                    .addKeyValue("partition", log.partition())
                    .setCause(e)
                    .log("failed to close log; it will be recovered at the next start");
            clean.set(false);
        }
    }
}
