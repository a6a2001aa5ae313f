package io.moldau.metadata.balancer.command;

import io.moldau.metadata.BalancerCommand;
import io.moldau.metadata.BalancerCommand.CancelDrain;
import io.moldau.metadata.BalancerCommand.MoveReplicas;
import io.moldau.metadata.BalancerCommand.SetPaused;
import io.moldau.metadata.BalancerCommand.SetPinned;
import io.moldau.metadata.BalancerCommand.SetReplicationFactor;
import io.moldau.metadata.BalancerCommand.StartDrain;
import io.moldau.metadata.BalancerImage;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.PartitionId;
import io.moldau.proto.balancer.BalancerChange;
import io.moldau.proto.balancer.BalancerSnapshot;
import io.moldau.proto.balancer.Drain;
import io.moldau.proto.balancer.Move;
import io.moldau.proto.balancer.Partitions;
import io.moldau.proto.balancer.Reason;
import io.moldau.proto.balancer.ReplicationFactor;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// Converts the balancer's commands and state to and from their protobuf messages.
public final class BalancerCodec {
    private BalancerCodec() {}

    public static BalancerChange encode(BalancerCommand command) {
        var proto = BalancerChange.newBuilder();
        switch (command) {
            case SetPaused(var paused) -> proto.setSetPaused(paused);
            case StartDrain(var drain) -> proto.setStartDrain(encode(drain));
            case CancelDrain(var nodeId) -> proto.setCancelDrain(nodeId);
            case SetPinned(var topicId, var partitions, var pinned) when pinned ->
                    proto.setPin(encode(topicId, partitions));
            case SetPinned(var topicId, var partitions, _) ->
                    proto.setUnpin(encode(topicId, partitions));
            case SetReplicationFactor(var topicId, var factor) ->
                    proto.setSetReplicationFactor(encode(topicId, factor));
            case MoveReplicas(var moves) ->
                    proto.setMoveReplicas(
                            BalancerChange.Moves.newBuilder()
                                    .addAllMoves(
                                            moves.stream().map(BalancerCodec::encode).toList()));
        }
        return proto.build();
    }

    /// @throws IllegalArgumentException if the message is invalid or of a newer version
    public static BalancerCommand decode(BalancerChange proto) {
        return switch (proto.getKindCase()) {
            case SET_PAUSED -> new SetPaused(proto.getSetPaused());
            case START_DRAIN -> new StartDrain(decode(proto.getStartDrain()));
            case CANCEL_DRAIN -> new CancelDrain(proto.getCancelDrain());
            case PIN -> decode(proto.getPin(), true);
            case UNPIN -> decode(proto.getUnpin(), false);
            case SET_REPLICATION_FACTOR ->
                    new SetReplicationFactor(
                            Uuid.fromString(proto.getSetReplicationFactor().getTopicId()),
                            proto.getSetReplicationFactor().getReplicationFactor());
            case MOVE_REPLICAS ->
                    new MoveReplicas(
                            proto.getMoveReplicas().getMovesList().stream()
                                    .map(BalancerCodec::decode)
                                    .toList());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "unknown balancer command: it was written by a newer version of"
                                    + " Moldau");
        };
    }

    public static BalancerSnapshot encode(BalancerImage state) {
        var proto =
                BalancerSnapshot.newBuilder()
                        .setEnabledByDefault(state.enabledByDefault())
                        .setPaused(state.paused());
        new TreeMap<>(state.drains()).values().forEach(drain -> proto.addDrains(encode(drain)));
        new TreeMap<>(state.pinned())
                .forEach((id, pinned) -> proto.addPinned(encode(id, new TreeSet<>(pinned))));
        new TreeMap<>(state.replicationFactors())
                .forEach((id, factor) -> proto.addReplicationFactors(encode(id, factor)));
        var moves =
                new TreeMap<PartitionId, MoveReason>(
                        Comparator.comparing(PartitionId::topicId)
                                .thenComparingInt(PartitionId::partition));
        moves.putAll(state.moves());
        moves.forEach((id, reason) ->
                proto.addMoves(encode(new BalancerCommand.Move(id, 0, List.of(), reason))));
        return proto.build();
    }

    public static BalancerImage decode(BalancerSnapshot proto) {
        var state = BalancerImage.EMPTY.withPaused(proto.getPaused());
        for (var drain : proto.getDrainsList()) {
            state = state.withDrains(state.drains().plus(drain.getNodeId(), decode(drain)));
        }
        for (var pinned : proto.getPinnedList()) {
            state =
                    state.withPinned(
                            Uuid.fromString(pinned.getTopicId()), pinned.getPartitionsList(), true);
        }
        for (var factor : proto.getReplicationFactorsList()) {
            var topicId = Uuid.fromString(factor.getTopicId());
            state =
                    state.withReplicationFactors(
                            state.replicationFactors()
                                    .plus(topicId, factor.getReplicationFactor()));
        }
        for (var encoded : proto.getMovesList()) {
            var move = decode(encoded);
            state = state.withMoves(state.moves().plus(move.id(), move.reason()));
        }
        return proto.getEnabledByDefault() ? state.withEnabledByDefault() : state;
    }

    public static Reason encode(MoveReason reason) {
        return Reason.valueOf(reason.name());
    }

    public static MoveReason decode(Reason reason) {
        return MoveReason.valueOf(reason.name());
    }

    private static Drain encode(BalancerImage.Drain drain) {
        return Drain.newBuilder()
                .setNodeId(drain.nodeId())
                .setReplacement(drain.replacement())
                .setForce(drain.force())
                .setAcceptDataLoss(drain.acceptDataLoss())
                .build();
    }

    private static BalancerImage.Drain decode(Drain proto) {
        return new BalancerImage.Drain(
                proto.getNodeId(),
                proto.getReplacement(),
                proto.getForce(),
                proto.getAcceptDataLoss());
    }

    private static Partitions encode(Uuid topicId, Collection<Integer> partitions) {
        return Partitions.newBuilder()
                .setTopicId(topicId.toString())
                .addAllPartitions(partitions)
                .build();
    }

    private static SetPinned decode(Partitions proto, boolean pinned) {
        return new SetPinned(
                Uuid.fromString(proto.getTopicId()),
                List.copyOf(proto.getPartitionsList()),
                pinned);
    }

    private static ReplicationFactor encode(Uuid topicId, int factor) {
        return ReplicationFactor.newBuilder()
                .setTopicId(topicId.toString())
                .setReplicationFactor(factor)
                .build();
    }

    private static Move encode(BalancerCommand.Move move) {
        return Move.newBuilder()
                .setTopicId(move.id().topicId().toString())
                .setPartition(move.id().partition())
                .setReason(encode(move.reason()))
                .setPartitionEpoch(move.partitionEpoch())
                .addAllTarget(move.target())
                .build();
    }

    private static BalancerCommand.Move decode(Move proto) {
        return new BalancerCommand.Move(
                new PartitionId(Uuid.fromString(proto.getTopicId()), proto.getPartition()),
                proto.getPartitionEpoch(),
                List.copyOf(proto.getTargetList()),
                decode(proto.getReason()));
    }
}
