package io.moldau.chaos.sim.client;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.metadata.SimMetadataQuorum.Submission;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.EndTransaction;
import io.moldau.metadata.MetadataCommand.TxnMarker;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Checks that no request of a producer that keeps its epoch takes effect in a later transaction
/// than its own (KAFKA-17754).
///
/// Below [FeatureLevel#ROLE_EPOCHS], the quorum cannot check the role. The transaction coordinator
/// must then hold it in metadata that is at least as new as the request, and may lose it
/// afterwards. Only what such a request has changed is exempt from the other checks.
@NullMarked
final class LateRequestChecker {
    private final String transactionalId;
    private final SimCluster cluster;
    private final TransactionAtomicityChecker atomicityChecker;
    private final TransactionalOffsetChecker offsetChecker;

    /// The last index of the metadata log when a node began to handle an EndTxn request.
    private final Map<Arrival, Integer> indexAtArrival = new HashMap<>();

    private final Map<ProducerEpoch, Integer> lastDecided = new HashMap<>();

    private int transaction = -1;
    private @Nullable ProducerEpoch producer;

    /// Whether the producer has requested a commit or an abort; null if it has requested neither.
    private @Nullable Boolean requestedCommit;

    /// @param nodeMs the time on the node's clock, which the command carries too
    private record Arrival(int nodeId, long nodeMs) {}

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
        indexAtArrival.putIfAbsent(
                new Arrival(nodeId, cluster.node(nodeId).nowMs()),
                cluster.metadata().latestIndex());
        var latest = cluster.latestImage();
        cluster.context()
                .mark(
                        Mark.FORMER_COORDINATOR_GETS_END_BEFORE_UPGRADE,
                        !latest.supports(FeatureLevel.ROLE_EPOCHS)
                                && coordinatorIn(cluster.node(nodeId).image()).nodeId() == nodeId
                                && coordinatorIn(latest).nodeId() != nodeId);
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
            case ConfirmTxnMarkers(var markers)
                    when outcome instanceof Outcome.Accepted
                            && !submission.image().supports(FeatureLevel.ROLE_EPOCHS) ->
                    markers.forEach(marker -> onReportWithoutRole(marker, submission, before));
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
            lastDecided.put(end.producer(), transaction);
        } else if (!holdsRole && wasCheckedByNode(end, submission, handledAs)) {
            atomicityChecker.exempt(transaction);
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
            require(
                    !submission.image().supports(FeatureLevel.ROLE_EPOCHS),
                    "node %s %s transaction %s of %s with the delayed EndTxn request of an earlier one",
                    submission.nodeId(),
                    action,
                    transaction,
                    transactionalId);
            atomicityChecker.exempt(transaction);
        }
    }

    /// Returns true if the command has no role epoch, and its node has checked the role after it
    /// had caught up. A command whose time is not that of an arrival has waited for a read barrier.
    private boolean wasCheckedByNode(
            EndTransaction end, Submission submission, Role.TransactionCoordinator handledAs) {
        var image = submission.image();
        return !image.supports(FeatureLevel.ROLE_EPOCHS)
                && handledAs.nodeId() == submission.nodeId()
                && image.appliedIndex()
                        >= indexAtArrival.getOrDefault(
                                new Arrival(submission.nodeId(), end.nowMs()), 0);
    }

    /// A leader that loses its role after it has checked it can report the marker of an earlier
    /// transaction, so that the last one gets none.
    private void onReportWithoutRole(TxnMarker marker, Submission submission, ClusterImage before) {
        var decided = before.transactions().decided(marker.producer());
        var last = lastDecided.get(marker.producer());
        var id = marker.partition();
        if (last != null && decided != null && decided.pendingMarkers().contains(id)) {
            var reportedAs = submission.image().partition(id);
            var current = before.partition(id);
            if (reportedAs != null
                    && current != null
                    && reportedAs.leader() == submission.nodeId()
                    && reportedAs.leaderEpoch() < current.leaderEpoch()
                    && !atomicityChecker.wasDecidedAt(last, submission.image().appliedIndex())) {
                atomicityChecker.exempt(last);
            }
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
        require(
                atomicityChecker.isExempt(transaction)
                        || atomicityChecker.isExempt(offsetChecker.transactionOf(offset)),
                "node %s added the delayed offset %s of an earlier transaction to transaction %s of %s",
                submission.nodeId(),
                offset,
                transaction,
                transactionalId);
        offsetChecker.exempt(offset);
    }
}
