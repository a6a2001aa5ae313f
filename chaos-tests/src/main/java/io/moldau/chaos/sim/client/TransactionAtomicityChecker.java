package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.disk.SimBatches;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.metadata.ProducerEpoch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Tracks the records of each transaction, and checks what `read_committed` consumers receive.
///
/// - No record is ever visible unless its producer has requested the commit.
/// - No record of a committed transaction is ever skipped as aborted.
/// - At the end of the run, a transaction that was committed or has a visible record lacks none.
///
/// A record may be missing only if it was deleted, alone or with its topic, or if an unclean
/// election has removed it. A lost marker changes no outcome.
///
/// The transactions of a producer that keeps its epoch differ only by the markers between them. A
/// batch that the leader receives again after it has lost the first copy is therefore exempt.
public final class TransactionAtomicityChecker {

    private enum State {
        /// The producer has not requested a commit.
        OPEN,
        /// The producer has requested a commit, and the outcome is unknown.
        IN_DOUBT,
        COMMITTED,
        ABORTED
    }

    private record SentRecord(int logIndex, long value) {}

    /// The batch of a record.
    private record Origin(
            int transaction, ProducerEpoch producer, int logIndex, Uuid topicId, long first) {}

    /// Identifies a batch even after compaction.
    private record BatchId(int logIndex, ProducerEpoch producer, int lastSequence) {}

    /// @param index that of the command in the metadata log
    private record Decision(int index, boolean isCommit) {}

    private final SimCluster cluster;
    private final List<State> states = new ArrayList<>();
    private final Set<Integer> readAsCommitted = new HashSet<>();
    private final Set<Integer> readAsAborted = new HashSet<>();
    private final Map<SentRecord, Origin> sent = new LinkedHashMap<>();

    // The remaining fields concern only producers that keep their epoch.
    private final Set<Integer> inKeptEpoch = new HashSet<>();
    private final Map<BatchId, Origin> batches = new HashMap<>();
    private final Map<Integer, Decision> decisions = new HashMap<>();

    /// The batches that have reached the leader after their transaction had ended.
    private final Set<Origin> lateBatches = new HashSet<>();

    public TransactionAtomicityChecker(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Registers a new transaction and returns its number.
    int onBegin(boolean keepsEpoch) {
        if (keepsEpoch) {
            inKeptEpoch.add(states.size());
        }
        states.add(State.OPEN);
        return states.size() - 1;
    }

    /// @param first the first record of a batch
    void onSent(int transaction, ProducerEpoch producer, int logIndex, long first, int sequence) {
        var topic = cluster.latestImage().topic(cluster.topicOf(logIndex));
        var origin = new Origin(transaction, producer, logIndex, topic.id(), first);
        int count = SimBatches.recordCountFor(first);
        for (int i = 0; i < count; i++) {
            sent.put(new SentRecord(logIndex, first + i), origin);
        }
        if (inKeptEpoch.contains(transaction)) {
            batches.put(new BatchId(logIndex, producer, sequence + count - 1), origin);
        }
    }

    /// Called when a node passes a verified batch to its partition.
    void onAppending(int nodeId, int logIndex, long first) {
        var origin = sent.get(new SentRecord(logIndex, first));
        if (origin != null
                && isDecided(origin.transaction())
                && cluster.partition(logIndex).leader() == nodeId) {
            lateBatches.add(origin);
        }
    }

    /// Called when the quorum has ended a transaction as its producer has requested, without an
    /// epoch bump.
    void onDecided(int transaction, boolean isCommit) {
        decisions.putIfAbsent(
                transaction, new Decision(cluster.metadata().latestIndex(), isCommit));
    }

    boolean isDecided(int transaction) {
        return decisions.containsKey(transaction);
    }

    /// A leader recognizes a late batch by the producer's state, which it loses with the records.
    private boolean isExempt(Origin batch) {
        var model = cluster.replicationChecker();
        return lateBatches.contains(batch)
                && (model.hadUncleanElection(batch.logIndex())
                        || (model.isAcknowledged(batch.logIndex(), batch.first())
                                && !model.mustHave(batch.logIndex(), batch.first())));
    }

    /// Returns true if the transaction had ended, and was open in the log of an uncleanly elected
    /// leader.
    private boolean hasLostMarker(Origin batch) {
        var decision = decisions.get(batch.transaction());
        return decision != null
                && openAtUncleanElections(batch.logIndex(), batch.producer(), decision.index())
                        .anyMatch(
                                last -> last != null && last.transaction() == batch.transaction());
    }

    /// A log that has just been opened has not loaded its producers, and one whose records were
    /// deleted has only their state, so this reads both.
    private Stream<@Nullable Origin> openAtUncleanElections(
            int logIndex, ProducerEpoch producer, int fromIndex) {
        var model = cluster.replicationChecker();
        return Stream.concat(
                model.lastSequencesAtUncleanElections(logIndex, producer, fromIndex)
                        .mapToObj(last -> batches.get(new BatchId(logIndex, producer, last))),
                model.unmarkedRecordsAtUncleanElections(logIndex, producer, fromIndex)
                        .map(record -> sent.get(new SentRecord(logIndex, record))));
    }

    /// Returns whether the batch is from a producer that keeps its epoch.
    public boolean isInKeptEpoch(int logIndex, ProducerEpoch producer, int lastSequence) {
        return batches.containsKey(new BatchId(logIndex, producer, lastSequence));
    }

    /// Returns whether the quorum had committed the transaction of such a batch at an index of the
    /// metadata log, or empty if the batch is exempt.
    public Optional<Boolean> wasCommittedAt(
            int index, int logIndex, ProducerEpoch producer, int lastSequence) {
        var batch = batches.get(new BatchId(logIndex, producer, lastSequence));
        var decision = decisions.get(batch.transaction());
        return isExempt(batch) || hasLostMarker(batch) // A backup may precede the new marker.
                ? Optional.empty()
                : Optional.of(decision != null && decision.isCommit() && decision.index() <= index);
    }

    /// Returns true if the record's transaction may be aborted, and its marker may be lost.
    public boolean mayHaveLostAbort(int logIndex, long record) {
        var origin = sent.get(new SentRecord(logIndex, record));
        return origin != null
                && cluster.replicationChecker().hadUncleanElection(logIndex)
                && (states.get(origin.transaction()) != State.COMMITTED
                        || isExempt(origin)
                        || hasLostMarker(origin)
                        || mayHaveLostCommitOf(origin));
    }

    private boolean mayHaveLostCommitOf(Origin batch) {
        return !inKeptEpoch.contains(batch.transaction())
                && cluster.replicationChecker()
                        .mayHaveLostCommitOf(batch.logIndex(), batch.producer());
    }

    /// Called when a `read_committed` consumer has received a record, from any replica.
    public void onVisible(int logIndex, long record) {
        var origin = sent.get(new SentRecord(logIndex, record));
        if (origin != null && !isExempt(origin)) {
            require(
                    mayBeCommitted(origin.transaction()),
                    "transaction %s was never committed, but its records are visible",
                    origin.transaction());
            readAsCommitted.add(origin.transaction());
        }
    }

    /// Called when a `read_committed` consumer has skipped a record of a replica that has the
    /// current records.
    void onAborted(int partition, long record) {
        var origin = sent.get(new SentRecord(partition, record));
        if (!isExempt(origin)) {
            readAsAborted.add(origin.transaction());
        }
    }

    void onAbandoned(int transaction) {
        states.set(transaction, State.ABORTED);
    }

    void onEndRequested(int transaction, boolean commits) {
        states.set(transaction, commits ? State.IN_DOUBT : State.ABORTED);
    }

    void onEnded(int transaction, boolean commits) {
        states.set(transaction, commits ? State.COMMITTED : State.ABORTED);
    }

    boolean mayBeCommitted(int transaction) {
        var state = states.get(transaction);
        return state == State.IN_DOUBT || state == State.COMMITTED;
    }

    /// Describes a transaction that is open or lacks markers, or returns null if there is none.
    public @Nullable String unmetCondition() {
        var transactions = cluster.latestImage().transactions();
        if (!transactions.decided().isEmpty()) {
            return "transaction markers are missing: " + transactions.decided().iterator().next();
        }
        for (int partition = 0; partition < cluster.scenario().partitions(); partition++) {
            var log = cluster.leaderOf(partition).log();
            if (log == null || log.lastStableOffset(log.logEndOffset()) < log.logEndOffset()) {
                return "a transaction is open in partition " + partition;
            }
        }
        return null;
    }

    /// Checks all transactions. Must be called after the cluster has recovered.
    ///
    /// @param replays by partition, the consumers that have read it from start to end
    public void check(List<SimReplayConsumer> replays) {
        for (int transaction : readAsAborted) {
            require(
                    states.get(transaction) != State.COMMITTED
                            && !readAsCommitted.contains(transaction),
                    "transaction %s was committed, but a consumer has skipped its records as aborted",
                    transaction);
        }
        var withVisibleRecords = new HashSet<Integer>();
        var invisible = new LinkedHashMap<SentRecord, Origin>();
        sent.forEach((record, origin) -> {
            cluster.context().mark(Mark.KEPT_EPOCH_LOSES_MARKER, hasLostMarker(origin));
            if (record.logIndex() < replays.size() && !isExempt(origin)) {
                if (replays.get(record.logIndex()).isVisible(record.value())) {
                    withVisibleRecords.add(origin.transaction());
                    cluster.context().mark(Mark.COMMIT_LOSES_MARKER, mayHaveLostCommitOf(origin));
                } else {
                    invisible.put(record, origin);
                }
            }
        });
        invisible.forEach((record, origin) -> {
            int transaction = origin.transaction();
            boolean isPartlyVisible = withVisibleRecords.contains(transaction);
            if (isPartlyVisible || states.get(transaction) == State.COMMITTED) {
                var reason = reasonForAbsence(record, origin, replays.get(record.logIndex()));
                require(
                        reason != null,
                        "transaction %s of %s %s, but its record %x is missing in partition %s",
                        transaction,
                        origin.producer(),
                        isPartlyVisible ? "is partially visible" : "was committed",
                        record.value(),
                        record.logIndex());
                cluster.context().mark(reason, isPartlyVisible);
            }
        });
    }

    /// Returns why a record of a committed transaction is not visible, or null if it must be.
    private @Nullable Mark reasonForAbsence(
            SentRecord record, Origin origin, SimReplayConsumer replay) {
        var model = cluster.replicationChecker();
        int partition = record.logIndex();
        if (replay.isAborted(record.value())) {
            return null;
        }
        if (cluster.latestImage().topic(origin.topicId()) == null) {
            return Mark.COMMIT_SPANS_RECREATION;
        }
        if (model.isAcknowledged(partition, record.value())) {
            return model.mustHave(partition, record.value()) ? null : Mark.COMMIT_IS_PARTLY_DELETED;
        }
        return model.hadUncleanElection(partition) ? Mark.COMMIT_LOSES_RECORDS : null;
    }
}
