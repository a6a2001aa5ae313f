package io.moldau.metadata.balancer.command;

import io.moldau.metadata.BalancerCommand.Move;
import io.moldau.metadata.BalancerImage;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.PartitionChange;
import io.moldau.metadata.decision.PartitionsEdit;
import io.moldau.metadata.decision.ReassignmentDecisions;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Applies the balancer's moves as reassignments.
///
/// The balancer plans from an image that may be stale, so each move is checked again here. A move
/// never replaces an operator's reassignment, and never overrides a pause that was committed before
/// it. Only urgent moves override a pin.
final class MoveDecisions {
    private final ClusterImage image;
    private final PartitionsEdit edit;
    private BalancerImage state;

    private MoveDecisions(ClusterImage image) {
        this.image = image;
        this.edit = new PartitionsEdit(image);
        this.state = image.balancer();
    }

    static Decision apply(List<Move> moves, ClusterImage image) {
        var decisions = new MoveDecisions(image);
        moves.forEach(decisions::apply);
        var moved = decisions.edit.build();
        return BalancerDecisions.put(withoutFinished(decisions.state, moved), moved);
    }

    private void apply(Move move) {
        var topic = image.topic(move.id().topicId());
        int index = move.id().partition();
        if (topic == null || !topic.hasPartition(index)) {
            return;
        }
        var before = edit.get(topic, index);
        if (before.partitionEpoch() != move.partitionEpoch()
                || move.reason() == MoveReason.MANUAL
                || state.moveOf(move.id(), before) == MoveReason.MANUAL) {
            return;
        }
        var change = new PartitionChange(topic, index, before, edit.rules(topic));
        if (move.target().isEmpty()
                ? cancel(topic, before, change)
                : mayStart(move, before) && start(move, topic, before, change)) {
            edit.set(topic, index, change.build());
            state = state.withMoves(state.moves().plus(move.id(), move.reason()));
        }
    }

    /// An added replica that is electable may be one of too few with the acknowledged records.
    private boolean cancel(TopicImage topic, PartitionImage before, PartitionChange change) {
        return Collections.disjoint(before.addingReplicas(), before.isr())
                && Collections.disjoint(before.addingReplicas(), before.elr())
                && ReassignmentDecisions.cancel(before, edit.rules(topic).minIsr(before), change)
                        == null;
    }

    private boolean mayStart(Move move, PartitionImage before) {
        boolean isPinned = state.isPinned(move.id().topicId(), move.id().partition());
        if (state.paused() || (isPinned && !move.reason().overridesPin(image.featureLevel()))) {
            return false;
        }
        if (move.reason().isForEvenLoad() && !before.isr().containsAll(before.replicas())) {
            return false;
        }
        return new HashSet<>(move.target()).size() == move.target().size()
                && move.target().stream()
                        .allMatch(id -> before.replicas().contains(id) || mayReceive(id));
    }

    private boolean mayReceive(int nodeId) {
        var node = image.node(nodeId);
        return node != null && node.isBroker() && node.eligible() && !state.isDraining(nodeId);
    }

    private boolean start(
            Move move, TopicImage topic, PartitionImage before, PartitionChange change) {
        var target = move.target();
        if (before.leader() != PartitionImage.NO_LEADER) {
            if (isRecreation(move, before) && !requestRegrowth(topic, before)) {
                return false;
            }
            ReassignmentDecisions.start(before, target, edit.rules(topic).minIsr(before), change);
            if (move.reason().isForEvenLoad()) {
                change.withPreferredLeader(target.getFirst());
            }
            return true;
        }
        if (state.mayRecreate(topic, before) && target.stream().anyMatch(this::mayReceive)) {
            change.reassign(target, List.of(), List.of()).allowUncleanElection();
            return true;
        }
        return false;
    }

    /// A restore removes a replica without a replacement so that its node can copy it again into
    /// another log directory.
    private boolean isRecreation(Move move, PartitionImage before) {
        return move.reason() == MoveReason.RESTORE
                && move.target().size() < before.targetReplicas().size()
                && image.supports(FeatureLevel.REPLICA_REPAIRS);
    }

    /// Stores the replication factor, so that any later controller adds the replica again.
    private boolean requestRegrowth(TopicImage topic, PartitionImage before) {
        if (!image.balancer().mayRegrow(topic, before)) {
            return false;
        }
        var factors = state.replicationFactors();
        if (!topic.internal() && !factors.containsKey(topic.id())) {
            state =
                    state.withReplicationFactors(
                            factors.plus(topic.id(), before.replicas().size()));
        }
        return true;
    }

    private static BalancerImage withoutFinished(BalancerImage state, ClusterImage image) {
        var finished = state.moves().keySet().stream().filter(id -> !isMoving(id, image)).toList();
        var factors = state.replicationFactors();
        var reached =
                factors.keySet().stream()
                        .filter(id -> hasReplicationFactor(id, factors.get(id), image))
                        .toList();
        return state.withMoves(state.moves().minusAll(finished))
                .withReplicationFactors(factors.minusAll(reached));
    }

    private static boolean isMoving(PartitionId id, ClusterImage image) {
        var topic = image.topic(id.topicId());
        return topic != null && topic.partitions().get(id.partition()).reassigning();
    }

    private static boolean hasReplicationFactor(Uuid topicId, int factor, ClusterImage image) {
        var topic = image.topic(topicId);
        return topic == null || topic.hasReplicationFactor(factor);
    }
}
