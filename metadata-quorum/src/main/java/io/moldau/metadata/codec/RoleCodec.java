package io.moldau.metadata.codec;

import io.moldau.metadata.PartitionId;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.proto.metadata.Command;
import io.moldau.proto.metadata.Role.PartitionLeader.Leadership;
import org.jspecify.annotations.NullMarked;

/// Converts a command with its role to and from the message in the metadata log.
@NullMarked
public final class RoleCodec {
    private RoleCodec() {}

    public static Command encode(SubmittedCommand submitted) {
        var proto = CommandCodec.toBuilder(submitted.command());
        switch (submitted.role()) {
            case Role.None _ -> {}
            case Role.Controller(long term) -> proto.getRoleBuilder().setController(term);
            case Role.LinkController(long term, var link, var source, int cutoverId) ->
                    proto.getRoleBuilder()
                            .getLinkControllerBuilder()
                            .setTerm(term)
                            .setLink(link)
                            .setSource(source)
                            .setCutoverId(cutoverId);
            case Role.FirstBroker(int nodeId, long epoch) ->
                    proto.getRoleBuilder()
                            .getFirstBrokerBuilder()
                            .setNodeId(nodeId)
                            .setEpoch(epoch);
            case Role.BackupCoordinator(long attempt) ->
                    proto.getRoleBuilder().setBackupCoordinator(attempt);
            case Role.PartitionLeader(var partitions) ->
                    proto.getRoleBuilder()
                            .getPartitionLeaderBuilder()
                            .addAllPartitions(partitions.stream().map(RoleCodec::encode).toList());
            case Role.GroupCoordinator(var groupId, int epoch) ->
                    proto.getRoleBuilder()
                            .getGroupCoordinatorBuilder()
                            .setGroup(groupId)
                            .setEpoch(epoch);
            case Role.TransactionCoordinator(int nodeId, int partition, int epoch) ->
                    proto.getRoleBuilder()
                            .getTransactionCoordinatorBuilder()
                            .setNodeId(nodeId)
                            .setPartition(partition)
                            .setEpoch(epoch);
        }
        return proto.build();
    }

    private static Leadership encode(Role.Leadership leadership) {
        return Leadership.newBuilder()
                .setTopicId(ProtoValues.toProto(leadership.partition().topicId()))
                .setPartition(leadership.partition().partition())
                .setLeaderEpoch(leadership.leaderEpoch())
                .build();
    }

    /// @throws IllegalArgumentException if this version does not know the command or the role
    public static SubmittedCommand decode(Command stored) {
        var proto = CommandCompression.decompress(stored);
        return new SubmittedCommand(
                proto.hasRole() ? decode(proto.getRole()) : Role.NONE, CommandCodec.decode(proto));
    }

    private static Role decode(io.moldau.proto.metadata.Role proto) {
        return switch (proto.getKindCase()) {
            case CONTROLLER -> new Role.Controller(proto.getController());
            case LINK_CONTROLLER -> {
                var controller = proto.getLinkController();
                yield new Role.LinkController(
                        controller.getTerm(),
                        controller.getLink(),
                        controller.getSource(),
                        controller.getCutoverId());
            }
            case FIRST_BROKER ->
                    new Role.FirstBroker(
                            proto.getFirstBroker().getNodeId(), proto.getFirstBroker().getEpoch());
            case BACKUP_COORDINATOR -> new Role.BackupCoordinator(proto.getBackupCoordinator());
            case PARTITION_LEADER ->
                    new Role.PartitionLeader(
                            proto.getPartitionLeader().getPartitionsList().stream()
                                    .map(RoleCodec::decode)
                                    .toList());
            case GROUP_COORDINATOR ->
                    new Role.GroupCoordinator(
                            proto.getGroupCoordinator().getGroup(),
                            proto.getGroupCoordinator().getEpoch());
            case TRANSACTION_COORDINATOR -> {
                var coordinator = proto.getTransactionCoordinator();
                yield new Role.TransactionCoordinator(
                        coordinator.getNodeId(),
                        coordinator.getPartition(),
                        coordinator.getEpoch());
            }
            case KIND_NOT_SET -> throw ProtoValues.unknown("role");
        };
    }

    private static Role.Leadership decode(Leadership proto) {
        return new Role.Leadership(
                new PartitionId(ProtoValues.fromProto(proto.getTopicId()), proto.getPartition()),
                proto.getLeaderEpoch());
    }
}
