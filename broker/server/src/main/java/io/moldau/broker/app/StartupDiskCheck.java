package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.DaemonThreads;
import io.moldau.env.Disk;
import io.moldau.env.RateLimitedLogger;
import io.moldau.env.Tasks;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Names a directory that hangs while the node starts, before the watchdog and the admin endpoint
/// exist.
final class StartupDiskCheck {
    private static final RateLimitedLogger WARNINGS =
            new RateLimitedLogger(LoggerFactory.getLogger(StartupDiskCheck.class), Level.WARN);

    private StartupDiskCheck() {}

    /// Returns when each directory has responded to a write. An error is a response too, and is
    /// reported when the directory is opened.
    static void awaitResponses(BrokerConfig config, Disk disk) {
        var directories = new LinkedHashSet<>(config.logDirs());
        directories.add(config.metadataDir());
        directories.forEach(directory -> awaitResponse(directory, disk, config.stallTimeoutMs()));
    }

    private static void awaitResponse(Path directory, Disk disk, long timeoutMs) {
        var write =
                CompletableFuture.runAsync(
                        () -> disk.setLastModifiedMs(directory, disk.lastModifiedMs(directory)),
                        DaemonThreads.named("startup-disk-check")::start);
        while (!Tasks.awaitCompletion(write, timeoutMs)) {
            WARNINGS.event(directory.toString())
                    .addKeyValue("directory", directory)
                    .log("waiting to start: a data directory does not respond; check its disk");
        }
    }
}
