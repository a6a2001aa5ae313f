package io.moldau.broker.stall;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.net.SocketServer;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.env.DaemonThreads;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.Impairment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps clients from waiting for a log directory that does not respond. Runs on the disk
/// watchdog's thread.
///
/// A directory is blocked once the controller has moved its leaderships, because its clients can
/// then continue elsewhere. Otherwise its requests wait as long as the disk may merely be busy.
public final class StalledDiskHandler {
    private static final Logger LOGGER = LoggerFactory.getLogger(StalledDiskHandler.class);

    /// The stall that blocks a directory which the controller has found impaired, if this node
    /// leads no partition. The clients of one that it leads have no other node to go to, so they
    /// wait for `broker.stall.timeout.ms`.
    private static final long IMPAIRED_STALLED_MS_MIN = 400;

    /// The stall that blocks any directory, as a multiple of `broker.stall.timeout.ms`.
    private static final int STALL_TIMEOUTS_MAX = 3;

    /// Longer than the default wait of a fetch, so that other clients keep their connections.
    private static final long WAITING_MS_MAX = 800;

    private final ReplicaManager replicaManager;
    private final SocketServer server;
    private final List<DataDir> directories;
    private final long stallTimeoutMs;

    /// The stall at which each blocked directory was blocked.
    private final Map<DataDir, Long> blockedAtMs = new HashMap<>();

    /// The log may be on the disk that hangs, and the watchdog must keep measuring. The thread
    /// exits when it is idle.
    private final Executor logWriter = DaemonThreads.pool("disk-watchdog-log", 1, 1);

    public StalledDiskHandler(
            ReplicaManager replicaManager, SocketServer server, long stallTimeoutMs) {
        this.stallTimeoutMs = stallTimeoutMs;
        this.replicaManager = replicaManager;
        this.server = server;
        this.directories = replicaManager.logManager().directories();
    }

    public void check() {
        directories.forEach(this::check);
    }

    private void check(DataDir directory) {
        long stalledMs = directory.stalledMs();
        boolean isImpaired =
                stalledMs >= IMPAIRED_STALLED_MS_MIN
                        && isImpaired(directory)
                        && (stalledMs >= stallTimeoutMs || !leadsAnyPartition());
        boolean isBlocked = isImpaired || stalledMs >= STALL_TIMEOUTS_MAX * stallTimeoutMs;
        boolean hasChanged = isBlocked != blockedAtMs.containsKey(directory);
        if (hasChanged) {
            setBlocked(directory, isBlocked);
        }
        if (!replicaManager.shards().arePerDirectory()) {
            // The threads that serve the sockets are blocked too.
            server.setEventLoopsBlocked(isImpaired);
        } else if (isBlocked && stalledMs - blockedAtMs.get(directory) <= 2 * WAITING_MS_MAX) {
            // Later requests are rejected; those that the shards have already received are not.
            server.disconnectClientsWaitingFor(WAITING_MS_MAX);
        }
        if (hasChanged) {
            logWriter.execute(() -> log(directory, isBlocked, stalledMs));
        }
    }

    private boolean leadsAnyPartition() {
        return replicaManager.all().stream()
                .anyMatch(partition -> partition.leadership().leader() == replicaManager.nodeId());
    }

    private boolean isImpaired(DataDir directory) {
        var self = replicaManager.image().node(replicaManager.nodeId());
        var root = directory.root().toString();
        return self != null
                && self.impairments().stream()
                        .filter(impairment -> impairment.cause() == Impairment.Cause.DISK_STALLED)
                        .anyMatch(impairment -> root.equals(impairment.directory()));
    }

    private void setBlocked(DataDir directory, boolean isBlocked) {
        if (isBlocked) {
            blockedAtMs.put(directory, directory.stalledMs());
        } else {
            blockedAtMs.remove(directory);
        }
        directory.progress().setBlocked(isBlocked);
        replicaManager.shardsOf(directory).forEach(shard -> shard.setBlocked(isBlocked));
    }

    private static void log(DataDir directory, boolean isBlocked, long stalledMs) {
        if (isBlocked) {
            RepetitionLimiter.atError(
                            LOGGER,
                            "data directory does not respond: its partitions are unavailable on this node; check its disk")
                    .addKeyValue("directory", directory)
                    .addKeyValue("ms", stalledMs)
                    .log();
        } else {
            RepetitionLimiter.atInfo(LOGGER, "data directory responds again")
                    .addKeyValue("directory", directory)
                    .log();
        }
    }
}
