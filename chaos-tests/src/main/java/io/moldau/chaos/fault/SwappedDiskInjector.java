package io.moldau.chaos.fault;

import io.moldau.chaos.run.ManagedCluster;
import io.moldau.chaos.run.NodeLayout;
import io.moldau.chaos.run.ParallelTasks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.Set;

/// Lets a node start with a directory that lacks records, after it was the last node to run. If the
/// cluster trusts that directory, the node becomes the leader and the records are lost.
///
/// A directory is replaced by renaming it. As after `umount -l`, open files remain usable, and its
/// path leads to another directory.
final class SwappedDiskInjector {
    /// In which a leader that loses its followers removes them from the ISR.
    private static final long STOP_INTERVAL_MS = 500;

    /// A node that only appends to open files does not notice that their directory is gone.
    private static final Map<String, String> FREQUENT_ROLLS = Map.of("segment.ms", "3000");

    private SwappedDiskInjector() {}

    /// Replaces a directory of a running node with an empty one. The original returns at the next
    /// start. A node may stop if the directory is its only one.
    static void swapOnlyDirectory(ActiveFault fault) throws IOException, InterruptedException {
        var node = FaultPreparation.selectNode(fault, layout -> !layout.hasSeparateMetadata());
        swap(fault, node.id());
    }

    static void swapLogDirectory(ActiveFault fault) throws IOException, InterruptedException {
        swap(fault, FaultPreparation.selectNode(fault, NodeLayout::hasSeparateMetadata).id());
    }

    private static void swap(ActiveFault fault, int id) throws IOException, InterruptedException {
        var settings =
                TemporarySettings.ofWorkloadTopics(fault.context().monitor(), FREQUENT_ROLLS);
        try {
            settings.apply();
            replaceAndRestart(fault, id);
        } finally {
            settings.remove();
        }
    }

    private static void replaceAndRestart(ActiveFault fault, int id)
            throws IOException, InterruptedException {
        var directory = selectDirectory(fault, id);
        var original = sibling(directory);
        Files.move(directory, original);
        try {
            // Not `createDirectory`, because the node may be faster.
            Files.createDirectories(directory);
            hold(fault, id, directory);
        } finally {
            restartWith(fault, id, directory, original);
        }
    }

    /// Copies a log directory of a running node, as a snapshot of its volume does. The node starts
    /// with that copy later.
    static void rollBack(ActiveFault fault) throws IOException, InterruptedException {
        var cluster = fault.context().managedCluster();
        int id = FaultPreparation.selectNode(fault, NodeLayout::hasSeparateMetadata).id();
        var directory = selectDirectory(fault, id);
        var copy = sibling(directory);
        cluster.pause(id);
        try {
            LogCorruptor.copyDirectory(directory, copy);
        } finally {
            cluster.resume(id);
        }
        hold(fault, id, directory);
        restartWith(fault, id, directory, copy);
    }

    private static Path selectDirectory(ActiveFault fault, int id) throws IOException {
        var directory = FaultPreparation.selectLogDirectory(fault, id);
        return fault.context().managedCluster().hostPath(id, directory);
    }

    private static Path sibling(Path directory) {
        return directory.resolveSibling(directory.getFileName() + ".detached");
    }

    private static void hold(ActiveFault fault, int id, Path directory)
            throws InterruptedException {
        fault.start("%s/ of node %s".formatted(directory.getFileName(), id), Set.of(id));
        fault.awaitDurationAndLiveness();
        FaultPreparation.addRoles(fault, id);
    }

    /// Stops the other nodes one by one, kills the node, replaces its directory and starts all.
    private static void restartWith(ActiveFault fault, int id, Path directory, Path replacement)
            throws IOException, InterruptedException {
        var cluster = fault.context().managedCluster();
        var others = new ArrayList<>(cluster.ids());
        others.remove(Integer.valueOf(id));
        Collections.shuffle(others, fault.random());
        fault.affect(cluster.ids());
        try {
            for (int other : others) {
                ProcessFaultInjector.stop(fault, other);
                fault.context().sleep(STOP_INTERVAL_MS);
            }
            cluster.kill(id);
            ManagedCluster.delete(directory);
            Files.move(replacement, directory);
        } finally {
            startAll(cluster, id, others.getLast());
        }
    }

    /// @param rival the node that stopped last before node `id`. It is eligible as a leader, so it
    ///   starts after that node has had its chance.
    private static void startAll(ManagedCluster cluster, int id, int rival) {
        ParallelTasks.forEach(
                cluster.ids().stream().filter(other -> other != rival).toList(),
                next -> {
                    try {
                        cluster.startIfStopped(next);
                    } finally {
                        if (next == id) {
                            cluster.startIfStopped(rival);
                        }
                    }
                });
    }
}
