package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.metadata.SimMetadataQuorum.Submission;
import io.moldau.chaos.sim.world.InvariantViolation;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.Role;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Checks that no request of a producer that keeps its epoch takes effect in a later transaction
/// than its own (KAFKA-17754).
@NullMarked
final class LateRequestChecker {
    private final String transactionalId;
    private final SimCluster cluster;
    private final TransactionAtomicityChecker atomicityChecker;
    private final TransactionalOffsetChecker offsetChecker;

    private int transaction = -1;
    private @Nullable ProducerEpoch producer;

    /// Whether the producer has requested a commit or an abort; null if it has requested neither.
    private @Nullable Boolean requestedCommit;

    LateRequestChecker(
            String transactionalId,
            SimCluster cluster,
            TransactionAtomicityChecker atomicityChecker,
            TransactionalOffsetChecker offsetChecker) {
        this.transactionalId = transactionalId;
        this.cluster = cluster;
        this.atomicityChecker = atomicityChecker;
        this.offsetChecker = offsetChecker;
        cluster.metadata().listenToSubmissions(this::onCommitted);
    }

    void onBegin(int newTransaction, ProducerEpoch newProducer) {
        transaction = newTransaction;
        producer = newProducer;
        requestedCommit = null;
    }

    void onEndRequested(boolean commits) {
        requestedCommit = commits;
    }

    /// Called when a node begins to handle an EndTxn request of the given transaction.
    void onEndArrived(int nodeId, int ofTransaction) {
        var latest = cluster.latestImage();
        cluster.context()
                .mark(
                        Mark.DELAYED_END_REACHES_COORDINATOR,
                        ofTransaction != transaction && coordinatorIn(latest).nodeId() == nodeId);
    }

    private Role.TransactionCoordinator coordinatorIn(ClusterImage image) {
        return Role.TransactionCoordinator.of(transactionalId, image);
    }

    private void onCommitted(Submission submission, Outcome outcome, ClusterImage before) {
        switch (submission.submitted().command()) {
            case EndTransaction end when end.producer().equals(producer) && !end.bumpEpoch() ->
                    onEnd(end, submission, outcome, before);
            case TxnOffsetCommit commit
                    when commit.producer().equals(producer)
                            && commit.offsets().group().equals(offsetChecker.group())
                            && outcome instanceof Outcome.Accepted ->
                    commit.offsets().offsets().values().stream()
                            .distinct()
                            .forEach(offset -> onOffset(offset, submission, before));
            default -> {}
        }
    }

    private void onEnd(
            EndTransaction end, Submission submission, Outcome outcome, ClusterImage before) {
        if (!before.transactions().includes(end.producer(), List.of())) {
            return;
        }
        boolean isRequested = Boolean.valueOf(end.isCommit()).equals(requestedCommit);
        var handledAs = coordinatorIn(submission.image());
        var current = coordinatorIn(before);
        boolean holdsRole = handledAs.equals(current) && current.nodeId() == submission.nodeId();
        if (outcome instanceof Outcome.Rejected) {
            cluster.context().mark(Mark.FORMER_COORDINATOR_IS_FENCED, !isRequested && !holdsRole);
        } else if (isRequested) {
            atomicityChecker.onDecided(transaction, end.isCommit());
        } else {
            String action = end.isCommit() ? "committed" : "aborted";
            require(
                    holdsRole,
                    "node %s %s transaction %s of %s with the EndTxn request of an earlier one, although it had lost the coordinator's role: %s became %s",
                    submission.nodeId(),
                    action,
                    transaction,
                    transactionalId,
                    handledAs,
                    current);
            throw new InvariantViolation(
                    "node %s %s transaction %s of %s with the delayed EndTxn request of an earlier one"
                            .formatted(submission.nodeId(), action, transaction, transactionalId));
        }
    }

    private void onOffset(long offset, Submission submission, ClusterImage before) {
        if (offsetChecker.transactionOf(offset) == transaction
                && !atomicityChecker.isDecided(transaction)) {
            return;
        }
        var handledAs = CoordinatorPartition.of(offsetChecker.group(), submission.image());
        var current = CoordinatorPartition.of(offsetChecker.group(), before);
        // Without the offsets topic, the role never moves.
        require(
                handledAs.equals(current)
                        && current.stream().allMatch(role -> role.node() == submission.nodeId()),
                "node %s added offset %s of an earlier transaction to transaction %s of %s, although it had lost the group coordinator's role",
                submission.nodeId(),
                offset,
                transaction,
                transactionalId);
        throw new InvariantViolation(
                "node %s added the delayed offset %s of an earlier transaction to transaction %s of %s"
                        .formatted(submission.nodeId(), offset, transaction, transactionalId));
    }
}
