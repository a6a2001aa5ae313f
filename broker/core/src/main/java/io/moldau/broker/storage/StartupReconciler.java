package io.moldau.broker.storage;

import io.moldau.log.directory.LogDirectory;
import io.moldau.log.directory.LogName;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ForeignEpochs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies a [DirectoryDisposition] to each partition directory that a starting node finds.
///
/// @param directoryByPartition receives the directory of each partition that is kept
record StartupReconciler(
        List<ManagedDirectory> managedDirectories,
        Map<TopicPartition, ManagedDirectory> directoryByPartition,
        AssignedReplicas assigned,
        TrashedLogs trash) {
    private static final Logger LOGGER = LoggerFactory.getLogger(StartupReconciler.class);

    void reconcile(int nodeId, ClusterImage image) {
        var found = new ArrayList<FoundLog>();
        for (var managed : managedDirectories) {
            var logs = managed.dir.logs();
            if (logs != null) {
                logs.partitions().forEach(name -> found.add(new FoundLog(managed, logs, name)));
            }
        }
        var copies =
                found.stream()
                        .collect(Collectors.groupingBy(FoundLog::name, Collectors.counting()));
        found.sort(
                Comparator.comparing((FoundLog log) ->
                                copies.get(log.name()) > 1 ? log.history(image) : History.UNKNOWN)
                        .thenComparing(log ->
                                copies.get(log.name()) > 1 && isReplacement(log, nodeId, image))
                        .thenComparing(FoundLog.PREFERRED_FIRST)
                        .thenComparing(
                                log ->
                                        copies.get(log.name()) > 1
                                                ? log.recency()
                                                : Recency.ONLY_COPY,
                                Recency.NEWEST_FIRST));
        for (var log : found) {
            applyDisposition(
                    log,
                    DirectoryDisposition.of(
                            log.name(),
                            log.managed().dir.isOutdated(),
                            () -> log.logs().latestEpoch(log.name().partition()),
                            nodeId,
                            image,
                            assigned),
                    image);
        }
        registerAssigned(nodeId, image);
    }

    /// Returns true if the log was created while the original's disk was absent, and has neither
    /// received a record nor been in sync since.
    private static boolean isReplacement(FoundLog log, int nodeId, ClusterImage image) {
        var name = log.name().partition();
        var partition = image.partition(name.topic(), name.partition());
        return partition != null
                && !partition.hasCommittedRecordsOn(nodeId)
                && !log.logs().wasWritten(log.logs().pathOf(name));
    }

    /// Tells the current copy of a replica from the one that was left in a failed directory when
    /// the replica was removed, and later added again.
    private record Recency(int latestEpoch, long modifiedMs) {
        static final Recency ONLY_COPY = new Recency(0, 0);
        static final Comparator<Recency> NEWEST_FIRST =
                Comparator.comparingInt(Recency::latestEpoch)
                        .thenComparingLong(Recency::modifiedMs)
                        .reversed();
    }

    /// How a log relates to the last election that may have lost records, the preferred one first.
    /// A directory that was absent at the last start can have the current log, for example below a
    /// mount point.
    private enum History {
        CURRENT,
        UNKNOWN,
        ABANDONED
    }

    /// A partition directory on disk.
    private record FoundLog(ManagedDirectory managed, LogDirectory logs, LogName name) {
        /// If a partition has two directories, the first in this order is used.
        static final Comparator<FoundLog> PREFERRED_FIRST =
                Comparator.<FoundLog, Boolean>comparing(
                                log -> log.name.topicId().equals(Uuid.ZERO_UUID))
                        .thenComparing(log -> log.managed.dir.isOutdated());

        History history(ClusterImage image) {
            var partition = image.partition(name.partition().topic(), name.partition().partition());
            var loss = partition == null ? null : partition.possibleLoss();
            if (loss == null || loss.isRuledOut()) {
                return History.UNKNOWN;
            }
            int epoch = logs.latestEpoch(name.partition());
            if (epoch >= loss.leaderEpoch()) {
                return History.CURRENT;
            }
            // A link copies the same records again, with their epochs.
            int copiedEpochEnd = image.links().copiedEpochEnd(name.partition().topic());
            return loss.endOffset() == 0
                            && epoch >= Math.max(ForeignEpochs.end(partition), copiedEpochEnd)
                    ? History.ABANDONED
                    : History.UNKNOWN;
        }

        Recency recency() {
            return new Recency(
                    logs.latestEpoch(name.partition()), managed.dir.modifiedMs(name.partition()));
        }
    }

    private void applyDisposition(
            FoundLog log, DirectoryDisposition disposition, ClusterImage image) {
        var partition = log.name().partition();
        switch (disposition) {
            case DirectoryDisposition.Keep() -> {
                var first = directoryByPartition.putIfAbsent(partition, log.managed());
                if (first == null) {
                    log.managed().partitions++;
                } else {
                    removeSecondLog(log, first, image);
                }
            }
            case DirectoryDisposition.MoveToTrash() ->
                    log.logs().moveToTrash(partition, log.name().topicId());
            case DirectoryDisposition.MarkAsStray(var reason) ->
                    log.logs().markAsStray(partition, reason);
            case DirectoryDisposition.Delete(var reason) -> {
                LOGGER.atInfo()
                        .addKeyValue("partition", partition)
                        .addKeyValue("topicId", log.name().topicId())
                        .addKeyValue("reason", reason)
                        .log("deleting partition directory");
                log.logs().deleteClosedLog(partition);
            }
        }
    }

    private static void removeSecondLog(FoundLog log, ManagedDirectory first, ClusterImage image) {
        var name = log.name().partition();
        var logs = log.logs();
        var topic = image.topic(name.topic());
        if (topic.internal() && !logs.wasWritten(logs.pathOf(name))) {
            logs.deleteClosedLog(name); // Its state is in the quorum.
            return;
        }
        var loss = topic.partitions().get(name.partition()).possibleLoss();
        int epoch = logs.latestEpoch(name);
        var stray = logs.markAsStray(name, "the partition is also in " + first.dir);
        if (loss != null && !loss.isRuledOut() && epoch < loss.leaderEpoch()) {
            logs.truncatedCopies().onSetAside(log.name(), stray, loss.firstOffset(), epoch);
        }
    }

    /// While a directory is offline, a partition that is not in the others is assumed to be there.
    /// If it were recreated elsewhere, it would be empty and could make its followers truncate.
    private void registerAssigned(int nodeId, ClusterImage image) {
        var offline =
                managedDirectories.stream()
                        .filter(managed -> managed.dir.logs() == null)
                        .findFirst();
        var current = trash.reconcile(nodeId, image, offline.map(each -> each.dir).orElse(null));
        current.forEach(assigned::add);
        for (var topic : image.topicsOn(nodeId)) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                if (topic.partitions().get(i).replicas().contains(nodeId)) {
                    var id = new AssignedReplicas.Id(topic.id(), i);
                    current.add(id);
                    var name = new TopicPartition(topic.name(), i);
                    if (offline.isPresent()
                            && trash.locationOf(id) == null
                            && directoryByPartition.putIfAbsent(name, offline.get()) == null) {
                        offline.get().partitions++;
                    }
                    if (directoryByPartition.containsKey(name) || trash.locationOf(id) != null) {
                        assigned.add(id);
                    }
                }
            }
        }
        if (offline.isEmpty()) { // Otherwise some deletions are still pending.
            assigned.retain(current);
        }
    }
}
