package io.moldau.chaos.fault;

import io.moldau.chaos.run.ManagedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.Set;

/// Injects faults into the disk of one node, in most cases while the node is stopped.
///
/// The broker guarantees that records survive as long as a majority of their replicas do. A disk
/// fault therefore affects only one node and has three preconditions: all replicas are in sync, the
/// quorum has all its voters, and earlier corruption on other nodes has been detected. The last one
/// is needed because a replica with undetected corruption is still in the ISR. The [FaultSchedule]
/// ensures that no other process is down at the same time.
final class DiskFaultInjector {
    private static final Duration IN_SYNC_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SCRUB_TIMEOUT = Duration.ofSeconds(40);
    private static final long POLL_INTERVAL_MS = 100;

    private DiskFaultInjector() {}

    /// Modifies one directory of a stopped node and returns a description of the change.
    @FunctionalInterface
    interface Corruption {
        String apply(Path data, Random random) throws IOException;
    }

    static void awaitPreconditions(ActiveFault fault) throws IOException, InterruptedException {
        awaitScrubbed(fault);
        if (!fault.context().monitor().awaitInSync(IN_SYNC_TIMEOUT)) {
            throw new FaultSkippedException("not all replicas were in sync");
        }
        if (!AdminFaultInjector.hasAllVoters(fault.context())) {
            throw new FaultSkippedException("the metadata quorum was missing voters");
        }
    }

    private static void awaitScrubbed(ActiveFault fault) throws IOException, InterruptedException {
        var cluster = fault.context().managedCluster();
        long deadlineNanos = System.nanoTime() + SCRUB_TIMEOUT.toNanos();
        for (int id : cluster.ids()) {
            while (!isScrubbed(cluster, id)) {
                if (fault.context().isStopped() || System.nanoTime() - deadlineNanos > 0) {
                    throw new FaultSkippedException("earlier corruption may still be undetected");
                }
                fault.context().sleep(POLL_INTERVAL_MS);
            }
        }
    }

    private static boolean isScrubbed(ManagedCluster cluster, int id) throws IOException {
        for (var directory : cluster.directories(id)) {
            if (!LogCorruptor.isScrubbed(directory)) {
                return false;
            }
        }
        return true;
    }

    private interface NodeAction {
        void run(ManagedCluster cluster, int id) throws Exception;
    }

    private static void onOneNode(ActiveFault fault, NodeAction action) throws Exception {
        var context = fault.context();
        var cluster = context.managedCluster();
        var ids = context.reserve(context.resolveTarget(fault.planned().target(), fault.random()));
        try {
            awaitPreconditions(fault);
            fault.start(ActiveFault.describeNodes(ids), ids);
            action.run(cluster, ids.iterator().next());
        } finally {
            context.release(ids);
        }
    }

    /// Stops a node, cleanly or with SIGKILL, corrupts its directories and restarts it.
    static FaultInjector corrupting(boolean forceKill, Corruption corruption) {
        return fault ->
                onOneNode(
                        fault, (cluster, id) -> corrupt(fault, cluster, id, forceKill, corruption));
    }

    private static void corrupt(
            ActiveFault fault,
            ManagedCluster cluster,
            int id,
            boolean forceKill,
            Corruption corruption)
            throws Exception {
        try {
            if (forceKill || fault.random().nextBoolean()) {
                cluster.kill(id);
            } else {
                cluster.stop(id);
                fault.addDetail("clean shutdown");
            }
            for (var directory : cluster.directories(id)) {
                boolean hasPartitions = LogCorruptor.hasPartitions(directory);
                var change = corruption.apply(directory, fault.random());
                if (hasPartitions) {
                    fault.addDetail(change);
                }
                LogCorruptor.resetScrubCheckpoint(directory);
            }
            fault.awaitDuration();
        } finally {
            cluster.start(id);
        }
    }

    /// Copies the logs of a node, lets the node run for a while, and then replaces its logs with
    /// the stale copy.
    static void staleLog(ActiveFault fault) throws Exception {
        onOneNode(
                fault,
                (cluster, id) -> {
                    var copies = Files.createTempDirectory("moldau-chaos-copy");
                    try {
                        try {
                            cluster.kill(id);
                            for (var data : cluster.directories(id)) {
                                LogCorruptor.copyPartitions(
                                        data,
                                        Files.createDirectory(copies.resolve(data.getFileName())));
                            }
                        } finally {
                            cluster.start(id);
                        }
                        awaitPreconditions(fault);
                        fault.awaitDuration();
                        Corruption restore =
                                (data, random) ->
                                        LogCorruptor.restoreCopies(
                                                copies.resolve(data.getFileName()), data, random);
                        corrupt(fault, cluster, id, true, restore);
                    } finally {
                        ManagedCluster.delete(copies);
                    }
                });
    }

    static void diskFull(ActiveFault fault) throws Exception {
        var context = fault.context();
        var cluster = context.managedCluster();
        var disk =
                cluster.smallDisk()
                        .orElseThrow(() ->
                                new FaultSkippedException(
                                        "a size-limited file system is not available on this"
                                                + " machine"));
        int id = cluster.ids().getLast();
        var ids = context.reserve(Set.of(id));
        try {
            awaitPreconditions(fault);
            fault.start(ActiveFault.describeNodes(ids), ids);
            disk.shrink();
            fault.awaitDurationAndLiveness();
        } finally {
            disk.grow();
            context.release(ids);
        }
    }
}
