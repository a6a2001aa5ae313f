package io.moldau.log.directory;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import io.moldau.log.PartitionLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The clean shutdown of a log directory: closing its logs, and the marker file that lets the next
/// start skip recovery.
final class CleanShutdown {
    private static final Logger LOGGER = LoggerFactory.getLogger(CleanShutdown.class);

    private static final String MARKER = ".kafka_cleanshutdown";
    private static final String MARKER_CONTENT = "{\"version\":0,\"brokerEpoch\":-1}";

    /// From this many logs with changes, one sync of the file system replaces up to five fsyncs for
    /// each. It also writes the files of other programs, so it does not pay for a few logs.
    static final int FILE_SYSTEM_SYNC_LOGS_MIN = 500;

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
    static boolean closeLogs(
            Disk disk, Path root, Collection<PartitionLog> open, Executor closers) {
        var logs = List.copyOf(open);
        if (logs.size() < FILE_SYSTEM_SYNC_LOGS_MIN) {
            return runOnAll(logs, closers, PartitionLog::close);
        }
        var needsFlush = new ConcurrentHashMap<PartitionLog, Boolean>();
        boolean clean = runOnAll(logs, closers, log -> needsFlush.put(log, log.beginClose()));
        boolean isSynced =
                Collections.frequency(needsFlush.values(), true) >= FILE_SYSTEM_SYNC_LOGS_MIN
                        && disk.syncFileSystem(
                                root, logs.stream().map(log -> log.directory()).toList());
        return runOnAll(
                        needsFlush.keySet(),
                        closers,
                        log -> log.finishClose(needsFlush.get(log), isSynced))
                && clean;
    }

    private static boolean runOnAll(
            Collection<PartitionLog> logs, Executor closers, Consumer<PartitionLog> step) {
        var clean = new AtomicBoolean(true);
        var steps =
                logs.stream()
                        .map(log ->
                                CompletableFuture.runAsync(() -> run(step, log, clean), closers))
                        .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(steps).join();
        return clean.get();
    }

    @SuppressWarnings("CatchingUnchecked") // Any failure must prevent the clean shutdown marker.
    private static void run(Consumer<PartitionLog> step, PartitionLog log, AtomicBoolean clean) {
        try {
            step.accept(log);
        } catch (RuntimeException | Error e) {
            LOGGER.atError()
                    .addKeyValue("partition", log.partition())
                    .setCause(e)
                    .log("failed to close log; it will be recovered at the next start");
            clean.set(false);
        }
    }
}
