package io.moldau.chaos.sim.backup;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.chaos.sim.client.TransactionAtomicityChecker;
import io.moldau.chaos.sim.cluster.NodeCommittedOffsets;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.invariant.CommittedRecords;
import io.moldau.chaos.sim.invariant.CompactionChecker;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.backup.LogBackup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Notes the state of the cluster at each cut, and compares restored logs and offsets with it.
///
/// A restored log has the committed records at their offsets, from the start offset of the cut up
/// to at least what was committed then. A `read_committed` consumer sees a transaction exactly if
/// the quorum had committed it before the cut, so it is whole or absent in all partitions.
final class BackupModel {
    /// @param index that of the entry in the metadata log
    /// @param atEnd by log index; empty until the attempt is complete
    private record Cut(
            int index,
            List<CommittedRecords> atCut,
            List<CommittedRecords> atEnd,
            Map<String, Long> offsets) {}

    private final SimCluster cluster;
    private final CompactionChecker compaction;
    private final TransactionAtomicityChecker transactions;
    private final NodeCommittedOffsets offsets;
    private final Map<Long, Cut> cuts = new HashMap<>();
    private final Map<ProducerEpoch, Integer> committedAt = new HashMap<>();
    private final List<Runnable> compactionChecks = new ArrayList<>();

    BackupModel(
            SimCluster cluster,
            CompactionChecker compaction,
            TransactionAtomicityChecker transactions) {
        this.transactions = transactions;
        this.cluster = cluster;
        this.compaction = compaction;
        offsets = new NodeCommittedOffsets(cluster.metadata(), cluster.bootstrapCommands());
        cluster.metadata().listen((_, _, before) -> onImage(before, cluster.latestImage()));
    }

    private void onImage(ClusterImage before, ClusterImage after) {
        int index = cluster.metadata().latestIndex();
        for (var decided : after.transactions().decided()) {
            if (decided.isCommit()) {
                committedAt.putIfAbsent(decided.producer(), index);
            }
        }
        long ended = before.backups().attemptNumber();
        if (after.backups().attemptNumber() > ended) {
            cuts.put(
                    after.backups().attemptNumber(),
                    new Cut(
                            index,
                            committedRecords(),
                            new ArrayList<>(),
                            flatten(offsets.at(index))));
        } else if (after.backups().byNumber().containsKey(ended)) {
            cuts.get(ended).atEnd().addAll(committedRecords());
            cluster.context().backupCounts().onBackup();
        }
    }

    private List<CommittedRecords> committedRecords() {
        return IntStream.range(0, cluster.scenario().logCount())
                .mapToObj(cluster.replicationChecker()::committedRecords)
                .toList();
    }

    /// Returns the offsets by "topic partition group".
    private static Map<String, Long> flatten(CommittedOffsets committed) {
        var all = new TreeMap<String, Long>();
        for (var group : committed.groups()) {
            committed.forEach(
                    group,
                    (topic, partition, offset) ->
                            all.put(topic + " " + partition + " " + group, offset));
        }
        return all;
    }

    /// Checks the topics and the committed offsets of a restored cluster.
    void checkMetadata(StoredBackup backup, MetadataState restored) {
        var cut = cuts.get(backup.manifest().getNumber());
        var selected = backup.manifest().getRequest().getTopicsList();
        var expectedTopics = topicsOf(cluster.metadata().image(cut.index()));
        expectedTopics.keySet().removeIf(name -> !selected.isEmpty() && !selected.contains(name));
        var topics = topicsOf(restored.image());
        require(
                topics.equals(expectedTopics),
                "backup %s restores the topics %s instead of %s",
                backup.id(),
                topics,
                expectedTopics);
        var expected = new TreeMap<>(cut.offsets());
        expected.keySet().removeIf(key -> !topics.containsKey(key.substring(0, key.indexOf(' '))));
        var found = flatten(restored.offsets());
        require(
                found.equals(expected),
                "backup %s restores the offsets %s instead of %s",
                backup.id(),
                found,
                expected);
    }

    private static Map<String, Uuid> topicsOf(ClusterImage image) {
        var ids = new TreeMap<String, Uuid>();
        image.topics().stream()
                .filter(topic -> !topic.internal())
                .forEach(topic -> ids.put(topic.name(), topic.id()));
        return ids;
    }

    /// Checks a replica that was restored from a partition of the backup.
    void check(StoredBackup backup, String sourceTopicId, int partition, RestoredLog restored) {
        var source = backup.logs().get(sourceTopicId).get(partition);
        var name = backup.metadata().image().topicName(Uuid.fromString(sourceTopicId));
        var subject = "%s-%s from backup %s".formatted(name, partition, backup.id());
        require(
                restored.startOffset() == source.getStartOffset()
                        && restored.log().logEndOffset() >= source.getEndOffset(),
                "%s is incomplete: it has the offsets %s to %s instead of %s to %s",
                subject,
                restored.startOffset(),
                restored.log().logEndOffset(),
                source.getStartOffset(),
                source.getEndOffset());
        var cut = cuts.get(backup.manifest().getNumber());
        restored.checkShape(subject, source.getEndOffset());
        if (!name.startsWith(Scenario.COMPACTED_TOPIC)) {
            restored.checkContinuity(
                    subject,
                    cluster.scenario().hasTiering()
                            ? cut.atEnd().get(partition).deletedBelow()
                            : 0);
        }
        int logIndex =
                switch (name) {
                    case Scenario.TOPIC -> partition;
                    case Scenario.COMPACTED_TOPIC -> cluster.scenario().compactedLog();
                    default -> -1;
                };
        if (logIndex >= 0 && cut.atEnd().get(logIndex).continues(cut.atCut().get(logIndex))) {
            checkRange(subject, source, cut.atCut().get(logIndex), cut.atEnd().get(logIndex));
            var uncommitted =
                    checkTransactions(
                            subject, restored, logIndex, cut.index(), cut.atCut().get(logIndex));
            if (name.equals(Scenario.TOPIC)) {
                restored.checkRecords(
                        subject,
                        source.getEndOffset(),
                        cut.atEnd().get(logIndex),
                        record -> transactions.mayHaveLostAbort(logIndex, record));
            } else {
                compactionChecks.add(
                        compaction.checkLater(
                                subject,
                                restored.log(),
                                offset ->
                                        offset < source.getEndOffset()
                                                && !uncommitted.contains(offset)));
            }
        }
    }

    /// Retention does not wait until its node has seen the cut, but DeleteRecords does.
    private void checkRange(
            String subject, LogBackup source, CommittedRecords atCut, CommittedRecords atEnd) {
        long deletedBelow =
                (cluster.scenario().has(SimFault.RETENTION) ? atEnd : atCut).deletedBelow();
        require(
                source.getStartOffset() <= deletedBelow
                        && source.getEndOffset() >= atCut.endOffset(),
                "%s has the offsets %s to %s, but %s to %s were committed at the cut",
                subject,
                source.getStartOffset(),
                source.getEndOffset(),
                deletedBelow,
                atCut.endOffset());
    }

    /// Returns the offsets of the records whose transactions were not committed at the cut.
    private Set<Long> checkTransactions(
            String subject,
            RestoredLog restored,
            int logIndex,
            int cutIndex,
            CommittedRecords atCut) {
        var visible = restored.visibleLocalOffsets();
        var uncommitted = new HashSet<Long>();
        for (var batch : restored.localDataBatches()) {
            var outcome = wasCommittedAt(cutIndex, logIndex, batch, atCut);
            for (var record : batch) {
                boolean isCommitted = outcome.orElse(visible.contains(record.offset()));
                require(
                        visible.contains(record.offset()) == isCommitted,
                        "%s %s offset %s, whose transaction was %s at the cut",
                        subject,
                        isCommitted ? "hides" : "shows",
                        record.offset(),
                        isCommitted ? "committed" : "not committed");
                if (!isCommitted) {
                    uncommitted.add(record.offset());
                }
            }
        }
        return uncommitted;
    }

    /// Returns empty if the batch may have either outcome.
    private Optional<Boolean> wasCommittedAt(
            int cutIndex, int logIndex, RecordBatch batch, CommittedRecords atCut) {
        var producer = new ProducerEpoch(batch.producerId(), batch.producerEpoch());
        if (!batch.isTransactional()) {
            return Optional.of(true);
        }
        if (transactions.isInKeptEpoch(logIndex, producer, batch.lastSequence())) {
            return transactions.wasCommittedAt(cutIndex, logIndex, producer, batch.lastSequence());
        }
        boolean isCommitted = committedAt.getOrDefault(producer, Integer.MAX_VALUE) <= cutIndex;
        return isCommitted && atCut.mayHaveLostCommitOf(producer)
                ? Optional.empty()
                : Optional.of(isCommitted);
    }

    /// Must be called when the whole history of the compacted topic is known.
    void checkCompactedLogs() {
        compactionChecks.forEach(Runnable::run);
    }
}
