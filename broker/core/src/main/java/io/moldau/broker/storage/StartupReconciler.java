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
                        .collect(
                                Collectors.groupingBy(
                                        log -> log.name().partition(), Collectors.counting()));
        var candidates =
                found.stream()
                        .map(log ->
                                copies.get(log.name().partition()) > 1
                                        ? Candidate.ofDuplicate(log, nodeId, image)
                                        : Candidate.ofOnlyCopy(log))
                        .sorted(Candidate.PREFERRED_FIRST)
                        .toList();
        for (var candidate : candidates) {
            var log = candidate.log();
            applyDisposition(
                    candidate,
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

    /// How a log relates to the last election that may have lost records. A directory that was
    /// absent at the last start can have the current log, for example below a mount point.
    private enum History {
        /// Written since the election.
        CURRENT,
        UNKNOWN,
        /// Last written before the election. It may be the elected log, or have lost records.
        EARLIER,
        /// Last written before the election, which gave up all of its records.
        ABANDONED;

        static History of(TopicPartition name, int latestEpoch, ClusterImage image) {
            var partition = image.partition(name.topic(), name.partition());
            var loss = partition == null ? null : partition.possibleLoss();
            if (loss == null || loss.isRuledOut()) {
                return UNKNOWN;
            }
            if (latestEpoch >= loss.leaderEpoch()) {
                return CURRENT;
            }
            // A link copies the same records again, with their epochs.
            int copiedEpochEnd =
                    Math.max(
                            ForeignEpochs.end(partition),
                            image.links().copiedEpochEnd(name.topic()));
            if (latestEpoch >= 0 && latestEpoch < copiedEpochEnd) {
                return UNKNOWN;
            }
            return loss.endOffset() == 0 && latestEpoch >= 0 ? ABANDONED : EARLIER;
        }
    }

    /// A partition directory on disk.
    private record FoundLog(ManagedDirectory managed, LogDirectory logs, LogName name) {}

    /// A log with the facts that decide between the logs of one partition. The last two tell the
    /// current copy of a replica from the one that was left in a failed directory when the replica
    /// was removed, and later added again.
    private record Candidate(
            FoundLog log,
            History history,
            boolean isReplacement,
            int latestEpoch,
            long modifiedMs) {
        /// If a partition has two directories, the first in this order is used.
        static final Comparator<Candidate> PREFERRED_FIRST =
                Comparator.comparing(
                                (Candidate each) -> each.log.name.topicId().equals(Uuid.ZERO_UUID))
                        .thenComparing(each -> each.history != History.CURRENT)
                        .thenComparing(each -> each.history == History.ABANDONED)
                        .thenComparing(Candidate::isReplacement)
                        .thenComparing(each -> each.log.managed.dir.isOutdated())
                        .thenComparing(Candidate::latestEpoch, Comparator.reverseOrder())
                        .thenComparing(Candidate::modifiedMs, Comparator.reverseOrder());

        /// Reads no file.
        static Candidate ofOnlyCopy(FoundLog log) {
            return new Candidate(log, History.UNKNOWN, false, 0, 0);
        }

        static Candidate ofDuplicate(FoundLog log, int nodeId, ClusterImage image) {
            var name = log.name().partition();
            int latestEpoch = log.logs().latestEpoch(name);
            return new Candidate(
                    log,
                    History.of(name, latestEpoch, image),
                    StartupReconciler.isReplacement(log, nodeId, image),
                    latestEpoch,
                    log.managed().dir.modifiedMs(name));
        }
    }

    private void applyDisposition(
            Candidate candidate, DirectoryDisposition disposition, ClusterImage image) {
        var log = candidate.log();
        var partition = log.name().partition();
        switch (disposition) {
            case DirectoryDisposition.Keep() -> {
                var first = directoryByPartition.putIfAbsent(partition, log.managed());
                if (first == null) {
                    log.managed().partitions++;
                } else {
                    removeSecondLog(candidate, first, image);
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

    private static void removeSecondLog(
            Candidate second, ManagedDirectory first, ClusterImage image) {
        var log = second.log();
        var name = log.name().partition();
        var logs = log.logs();
        var topic = image.topic(name.topic());
        if (topic.internal() && !logs.wasWritten(logs.pathOf(name))) {
            logs.deleteClosedLog(name); // It has never had a record.
            return;
        }
        var stray = logs.markAsStray(name, "the partition is also in " + first.dir);
        if (second.history() == History.EARLIER || second.history() == History.ABANDONED) {
            var loss = topic.partitions().get(name.partition()).possibleLoss();
            logs.truncatedCopies()
                    .onSetAside(log.name(), stray, loss.firstOffset(), second.latestEpoch());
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
