package io.moldau.chaos.sim.client;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.invariant.CommittedFetcher;
import io.moldau.chaos.sim.world.InvariantViolation;
import io.moldau.log.PartitionLog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tracks the records of each transaction. At the end of the run, it reads the logs as a
/// `read_committed` consumer does, and checks that either all or none of a transaction's records
/// are visible.
public final class TransactionAtomicityChecker {

    private enum State {
        /// The producer has not requested a commit.
        OPEN,
        /// The producer has requested a commit, and the outcome is unknown.
        IN_DOUBT,
        COMMITTED,
        ABORTED
    }

    private record SentRecord(int transaction, int partition, long record) {}

    private final SimCluster cluster;
    private final List<State> states = new ArrayList<>();
    private final List<SentRecord> sent = new ArrayList<>();

    public TransactionAtomicityChecker(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Registers a new transaction and returns its number.
    int onBegin() {
        states.add(State.OPEN);
        return states.size() - 1;
    }

    void onSent(int transaction, int partition, long record) {
        sent.add(new SentRecord(transaction, partition, record));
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
    /// @param replays the consumers that have read the partitions of a tiered topic, or none
    public void check(List<SimReplayConsumer> replays) {
        var visible = new ArrayList<Set<Long>>();
        for (int partition = 0; partition < cluster.scenario().partitions(); partition++) {
            visible.add(
                    replays.isEmpty()
                            ? readCommitted(cluster.leaderOf(partition).log())
                            : replays.get(partition).visibleRecords());
        }
        var withVisibleRecords = new HashSet<Integer>();
        var withMissingRecords = new HashSet<Integer>();
        for (var sentRecord : sent) {
            boolean isVisible = visible.get(sentRecord.partition()).contains(sentRecord.record());
            (isVisible ? withVisibleRecords : withMissingRecords).add(sentRecord.transaction());
        }
        for (int transaction = 0; transaction < states.size(); transaction++) {
            var state = states.get(transaction);
            if (state == State.COMMITTED && withMissingRecords.contains(transaction)) {
                throw new InvariantViolation(
                        "transaction %s was committed, but some of its records are missing"
                                .formatted(transaction));
            }
            if ((state == State.ABORTED || state == State.OPEN)
                    && withVisibleRecords.contains(transaction)) {
                throw new InvariantViolation(
                        "transaction %s was never committed, but its records are visible"
                                .formatted(transaction));
            }
            if (withVisibleRecords.contains(transaction)
                    && withMissingRecords.contains(transaction)) {
                throw new InvariantViolation(
                        "transaction %s is only partially visible".formatted(transaction));
            }
        }
    }

    private static Set<Long> readCommitted(PartitionLog log) {
        var visible = new HashSet<Long>();
        long end = log.lastStableOffset(log.logEndOffset());
        long at = log.logStartOffset();
        while (at < end) {
            at =
                    CommittedFetcher.fetch(
                            log, at, end, record -> visible.add(record.value().getLong()));
        }
        return visible;
    }
}
