package io.moldau.metadata.machine;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.Role;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Rejects the commands of a node that has lost the role in which it submitted them.
@NullMarked
public final class RoleFence {
    private RoleFence() {}

    /// Returns null if the role is still held in its epoch.
    public static @Nullable Rejected check(Role role, ClusterImage image) {
        return switch (role) {
            case Role.None _ -> null;
            case Role.TransactionCoordinator coordinator ->
                    isHeld(coordinator, image)
                            ? null
                            : new Rejected(
                                    Errors.NOT_COORDINATOR,
                                    "The coordinator of the transactional ID has changed.");
        };
    }

    private static boolean isHeld(Role.TransactionCoordinator role, ClusterImage image) {
        if (!role.hasPartition()) {
            return image.topic(Topic.TRANSACTION_STATE_TOPIC_NAME) == null;
        }
        var partition = image.partition(Topic.TRANSACTION_STATE_TOPIC_NAME, role.partition());
        return partition != null
                && role.equals(
                        Role.TransactionCoordinator.of(
                                role.partition(),
                                partition.leader(),
                                partition.leaderEpoch(),
                                image));
    }
}
