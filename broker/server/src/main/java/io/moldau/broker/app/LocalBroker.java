package io.moldau.broker.app;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.limits.ClusterMemory;
import io.moldau.broker.net.SocketServer;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeMemory;
import io.moldau.metadata.PartitionId;
import io.moldau.quorum.controller.ProgressReport;
import io.moldau.quorum.session.LocalNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reports this node's data directories to the controller, and sends the node's clients elsewhere
/// while it cannot apply metadata. Runs on the session's thread.
///
/// It logs nothing, because the log may be on the disk that hangs.
final class LocalBroker implements LocalNode {
    /// The lowest value of `broker.slow.threshold.ms`.
    private static final long REPORTED_STALL_MS_MIN = 300;

    /// The lowest value of `broker.slow.sync.threshold.ms`.
    private static final long REPORTED_SYNC_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    /// How often a directory that only syncs slowly is reported. That can last for ever, and the
    /// report lists all its partitions. The controller needs longer to find it slow.
    private static final long SLOW_REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// After this stall of all data directories, the threads that serve the sockets are considered
    /// blocked.
    private static final long BLOCKED_MS = 1_000;

    /// How long the node accepts no clients after it has lost a role. A client that can connect
    /// keeps asking this node for metadata, because it prefers an idle connection.
    private static final long REDIRECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Clock clock = Clock.system();
    private final Supplier<ClusterImage> image;
    private final ReplicaManager replicaManager;
    private final SocketServer server;
    private final ClusterMemory memory;
    private final List<DataDir> directories;
    private final Path metadataDir;
    private @Nullable Set<PartitionId> remaining;
    private long lostRolesNanos;
    private long nextSlowReportNanos = clock.monotonicNanos();
    private boolean suspended;

    LocalBroker(
            Supplier<ClusterImage> image,
            ReplicaManager replicaManager,
            SocketServer server,
            ClusterMemory memory,
            Path metadataDir) {
        this.metadataDir = metadataDir;
        this.memory = memory;
        this.image = image;
        this.replicaManager = replicaManager;
        this.server = server;
        this.directories = replicaManager.logManager().directories();
    }

    @Override
    public NodeMemory memory() {
        return memory.local();
    }

    @Override
    public void onMemoryReports(List<NodeMemory> reports) {
        memory.onReports(reports);
    }

    @Override
    public long visibleIndex() {
        return replicaManager.visibleIndex(image.get());
    }

    @Override
    public List<ProgressReport.Directory> directories() {
        long nowNanos = clock.monotonicNanos();
        boolean reportsSlow = nowNanos - nextSlowReportNanos >= 0;
        if (reportsSlow) {
            nextSlowReportNanos = nowNanos + SLOW_REPORT_INTERVAL_NANOS;
        }
        return directories.stream()
                .filter(directory ->
                        isLow(directory)
                                || isStalled(directory)
                                || (reportsSlow && maySyncSlowly(directory)))
                .map(directory ->
                        new ProgressReport.Directory(
                                directory.root().toString(),
                                directory.stalledMs(),
                                isLow(directory),
                                directories.size() == 1 ? null : partitionsAffectedBy(directory)))
                .toList();
    }

    @Override
    public List<ProgressReport.SyncTime> syncTimes() {
        var times = new ArrayList<ProgressReport.SyncTime>();
        for (var directory : directories) {
            var median = directory.syncTimes().median();
            if (median != null) {
                times.add(
                        new ProgressReport.SyncTime(
                                directory.root().toString(),
                                TimeUnit.NANOSECONDS.toMicros(median.nanos()),
                                median.isAwaited(),
                                metadataDir.startsWith(directory.root())));
            }
        }
        return times;
    }

    private static boolean maySyncSlowly(DataDir directory) {
        var median = directory.syncTimes().median();
        return median != null && median.isAwaited() && median.nanos() >= REPORTED_SYNC_NANOS_MIN;
    }

    private static boolean isLow(DataDir directory) {
        return directory.isOnline() && directory.diskSpaceLevel() != DiskSpaceLevel.ENOUGH;
    }

    private static boolean isStalled(DataDir directory) {
        return directory.stalledMs() >= REPORTED_STALL_MS_MIN;
    }

    /// In the last round of a move, a replica waits for the target directory, and then for a shard
    /// of its former one.
    private Set<PartitionId> partitionsAffectedBy(DataDir directory) {
        var names = new ArrayList<>(replicaManager.logManager().partitionsIn(directory));
        if (isStalled(directory)) {
            var shards = replicaManager.shardsOf(directory);
            replicaManager.all().stream()
                    .filter(partition ->
                            shards.contains(partition.shard())
                                    || directory.equals(
                                            partition.replica().logHandle().awaitedDirectory()))
                    .forEach(partition -> names.add(partition.name()));
        }
        var current = image.get();
        var partitions = new HashSet<PartitionId>();
        for (var name : names) {
            var topic = current.topic(name.topic());
            if (topic != null) {
                partitions.add(new PartitionId(topic.id(), name.partition()));
            }
        }
        return partitions;
    }

    /// Keeps serving the partitions that no other node could take over, if there are any.
    @Override
    public void onMetadataStale(Set<PartitionId> remainingLeaderships) {
        boolean hasLostRoles = remaining == null || !remainingLeaderships.containsAll(remaining);
        if (hasLostRoles) {
            lostRolesNanos = clock.monotonicNanos();
        }
        remaining = remainingLeaderships;
        replicaManager.setRemainingLeaderships(remainingLeaderships);
        setSuspended(
                remainingLeaderships.isEmpty()
                        || clock.monotonicNanos() - lostRolesNanos < REDIRECT_NANOS
                        || directories.stream()
                                .allMatch(directory -> directory.stalledMs() >= BLOCKED_MS));
    }

    @Override
    public void onMetadataCurrent() {
        remaining = null;
        replicaManager.setRemainingLeaderships(null);
        setSuspended(false);
    }

    private void setSuspended(boolean suspends) {
        if (suspends && !suspended) {
            server.suspend();
        } else if (!suspends && suspended) {
            server.resume();
        }
        suspended = suspends;
    }
}
