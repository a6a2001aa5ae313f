package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.env.FreeSpace;
import io.moldau.proto.backup.PlannedLog;
import io.moldau.proto.backup.Restore;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/// Rejects a restore whose replicas do not fit on the disks of their nodes. Blocks.
@NullMarked
public final class SpaceCheck {

    private SpaceCheck() {}

    /// Asks each node of a restore for its free space.
    ///
    /// @param logs in the order of the restore's partitions
    /// @param warnings receives the nodes that do not report it
    static void ofNodes(
            BackupContext context, Restore restore, List<PlannedLog> logs, List<String> warnings)
            throws BackupException {
        var sizesByNode = new TreeMap<Integer, List<Long>>();
        var planned = logs.iterator();
        for (var topic : restore.getTopicsList()) {
            for (var partition : topic.getPartitionsList()) {
                long bytes = planned.next().getSizeBytes();
                for (int id : partition.getReplicasList()) {
                    sizesByNode.computeIfAbsent(id, _ -> new ArrayList<>()).add(bytes);
                }
            }
        }
        var reports = new TreeMap<Integer, CompletableFuture<List<Long>>>();
        sizesByNode
                .keySet()
                .forEach(id ->
                        reports.put(
                                id, context.freeBytes().apply(id).exceptionally(_ -> List.of())));
        for (var report : reports.entrySet()) {
            var node = "node " + report.getKey();
            var disks = report.getValue().join();
            if (disks.isEmpty()) {
                warnings.add(
                        "The free space of %s is unknown, so the restore may fill its disks."
                                .formatted(node));
            } else {
                require(
                        new FreeSpace(node, disks),
                        sizesByNode.getOrDefault(report.getKey(), List.of()),
                        restore.getWholeCluster());
            }
        }
    }

    /// Checks a node of a cluster that does not run yet, for the topics that need all brokers.
    ///
    /// @param replicationFactor 0 for that in the backup
    public static void ofNewNode(
            FreeSpace space, ContentPlan plan, int replicationFactor, int brokers)
            throws BackupException {
        var sizes =
                plan.topics().stream()
                        .filter(topic ->
                                RestorePlanner.replicasOf(
                                                topic.content().topic(), replicationFactor, brokers)
                                        >= brokers)
                        .flatMap(topic -> topic.logs().stream())
                        .map(PlannedLog::getSizeBytes)
                        .toList();
        require(space, sizes, true);
    }

    private static void require(FreeSpace space, List<Long> sizes, boolean isWholeCluster)
            throws BackupException {
        var shortage = space.shortage(sizes);
        if (shortage.isPresent()) {
            throw new BackupException(
                    "The records do not fit on the disks: apart from disk.min.free.bytes, %s. Free or add disk space, lower --replication-factor, or restore fewer records with %s."
                            .formatted(
                                    shortage.get(),
                                    isWholeCluster ? "--skip-topic" : "an earlier --until"));
        }
    }
}
