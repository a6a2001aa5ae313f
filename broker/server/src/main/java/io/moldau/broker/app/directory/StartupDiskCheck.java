package io.moldau.broker.app.directory;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.DaemonThreads;
import io.moldau.env.Disk;
import io.moldau.env.RepetitionLimiter;
import io.moldau.env.Tasks;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the directories that hang while the node starts, before the watchdog and the admin
/// endpoint exist.
public final class StartupDiskCheck {
    private static final Logger LOGGER = LoggerFactory.getLogger(StartupDiskCheck.class);

    /// The wait for a log directory, as a multiple of `broker.stall.timeout.ms`. It is long enough
    /// for a disk to spin up, because the directory then stays offline until the next start.
    private static final int STALL_TIMEOUTS_MAX = 6;

    private StartupDiskCheck() {}

    /// Returns when each directory has responded to a write, or when the node can start without
    /// those that have not. An error is a response too, and is reported when the directory is
    /// opened.
    ///
    /// @return the log directories that have not responded, which the node must not access
    public static Set<Path> findHung(BrokerConfig config, Disk disk) {
        var directories = new LinkedHashSet<>(config.logDirs());
        directories.add(config.metadataDir());
        var probes = new LinkedHashMap<Path, CompletableFuture<Boolean>>();
        for (var directory : directories) {
            boolean syncs = !directory.equals(config.metadataDir()) && config.logDirs().size() > 1;
            probes.put(
                    directory,
                    CompletableFuture.supplyAsync(
                                    () -> probe(directory, disk, syncs),
                                    DaemonThreads.named("startup-disk-check")::start)
                            .exceptionally(_ -> false));
        }
        var all = CompletableFuture.allOf(probes.values().toArray(CompletableFuture<?>[]::new));
        for (int timeouts = 1; !Tasks.awaitCompletion(all, config.stallTimeoutMs()); timeouts++) {
            var hung =
                    directories.stream()
                            .filter(directory -> !probes.get(directory).isDone())
                            .collect(Collectors.toSet());
            if (timeouts >= STALL_TIMEOUTS_MAX
                    && !hung.contains(config.metadataDir())
                    && config.logDirs().stream()
                            .anyMatch(directory -> probes.get(directory).getNow(false))) {
                return hung;
            }
            hung.forEach(directory ->
                    RepetitionLimiter.atWarn(
                                    LOGGER,
                                    "waiting to start: a data directory does not respond; check its disk",
                                    directory)
                            .addKeyValue("directory", directory)
                            .log());
        }
        return Set.of();
    }

    /// Returns true if a node has used the directory.
    ///
    /// @param syncs whether to wait for the device too, as XFS accepts writes while that hangs
    private static boolean probe(Path directory, Disk disk, boolean syncs) {
        disk.setLastModifiedMs(directory, disk.lastModifiedMs(directory));
        if (syncs) {
            disk.syncDirectory(directory);
        }
        return disk.exists(directory.resolve(MetaProperties.FILE));
    }
}
