package io.moldau.metadata.codec;

import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import io.moldau.proto.metadata.Command;
import org.jspecify.annotations.NullMarked;

/// Converts a command with its role to and from the message in the metadata log.
@NullMarked
public final class RoleCodec {
    private RoleCodec() {}

    public static Command encode(SubmittedCommand submitted) {
        var proto = CommandCodec.toBuilder(submitted.command());
        switch (submitted.role()) {
            case Role.None _ -> {}
            case Role.TransactionCoordinator(int nodeId, int partition, int epoch) ->
                    proto.getRoleBuilder()
                            .getTransactionCoordinatorBuilder()
                            .setNodeId(nodeId)
                            .setPartition(partition)
                            .setEpoch(epoch);
        }
        return proto.build();
    }

    /// @throws IllegalArgumentException if this version does not know the command or the role
    public static SubmittedCommand decode(Command proto) {
        return new SubmittedCommand(
                proto.hasRole() ? decode(proto.getRole()) : Role.NONE, CommandCodec.decode(proto));
    }

    private static Role decode(io.moldau.proto.metadata.Role proto) {
        return switch (proto.getKindCase()) {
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
}
