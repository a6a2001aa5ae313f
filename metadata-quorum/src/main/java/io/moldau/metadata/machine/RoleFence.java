package io.moldau.metadata.machine;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.GroupCommand;
import io.moldau.metadata.Outcome.Rejected;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Rejects the commands of a node that has lost the role in which it submitted them. Each method
/// returns null if the command may be decided.
@NullMarked
public final class RoleFence {
    private RoleFence() {}

    /// Checks that a command of the log has the role that it [requires][RequiredRole], that the
    /// role has not ended, and that the cluster's [role in a pair][PairFence] allows the command.
    ///
    /// @param term the Raft term of the command's log entry
    public static @Nullable Rejected check(
            SubmittedCommand submitted, ClusterImage image, long term) {
        var command = submitted.command();
        if (image.supports(FeatureLevel.ROLE_EPOCHS)
                && !RequiredRole.of(command).accepts(submitted.role())) {
            return new Rejected(
                    Errors.INVALID_REQUEST,
                    "%s requires the role %s, but was submitted with %s."
                            .formatted(
                                    command.getClass().getSimpleName(),
                                    RequiredRole.of(command),
                                    submitted.role()));
        }
        var rejection = check(submitted.role(), image, term);
        var pairLink = image.links().pairLink();
        return rejection != null || pairLink == null
                ? rejection
                : PairFence.check(pairLink, submitted.role(), command, image);
    }

    /// Checks the role that is part of the command itself, at every feature level.
    static @Nullable Rejected checkOwnRole(MetadataCommand command, ClusterImage image) {
        return command instanceof GroupCommand group ? check(group.coordinator(), image) : null;
    }

    /// Checks that the role is still held in its epoch.
    static @Nullable Rejected check(Role role, ClusterImage image, long term) {
        return switch (role) {
            case Role.None _ -> null;
            case Role.Controller controller ->
                    unless(
                            controller.term() == term,
                            Errors.NOT_CONTROLLER,
                            "The controller has changed.");
            case Role.LinkController controller ->
                    unless(
                            isHeld(controller, image, term),
                            Errors.NOT_CONTROLLER,
                            "The controller has changed, or the link was promoted or deleted.");
            case Role.FirstBroker broker ->
                    unless(
                            broker.equals(Role.FirstBroker.of(image)),
                            Errors.NOT_COORDINATOR,
                            "The live broker with the lowest ID has changed.");
            case Role.BackupCoordinator(long attempt) ->
                    unless(
                            attempt == image.backups().attemptNumber(),
                            Errors.NOT_COORDINATOR,
                            "The attempt of the backup has ended.");
            case Role.PartitionLeader(var partitions) ->
                    unless(
                            partitions.stream().allMatch(each -> each.isCurrentIn(image)),
                            Errors.NOT_LEADER_OR_FOLLOWER,
                            "The leader epoch of a partition has changed.");
            case Role.GroupCoordinator coordinator -> check(coordinator, image);
            case Role.TransactionCoordinator coordinator ->
                    unless(
                            isHeld(coordinator, image),
                            Errors.NOT_COORDINATOR,
                            "The coordinator of the transactional ID has changed.");
        };
    }

    private static @Nullable Rejected unless(boolean isHeld, Errors error, String message) {
        return isHeld ? null : new Rejected(error, message);
    }

    private static boolean isHeld(Role.LinkController role, ClusterImage image, long term) {
        var link = image.links().link(role.link());
        return link != null && role.equals(Role.LinkController.of(term, link));
    }

    private static @Nullable Rejected check(Role.GroupCoordinator role, ClusterImage image) {
        if (role.epoch() == MetadataCommand.ANY_COORDINATOR) {
            return null;
        }
        var current = CoordinatorPartition.of(role.groupId(), image).orElse(null);
        if (current == null) {
            return new Rejected(
                    Errors.NOT_COORDINATOR,
                    "No coordinator is available because the topic %s does not exist."
                            .formatted(Topic.GROUP_METADATA_TOPIC_NAME));
        }
        return current.epoch() == role.epoch()
                ? null
                : new Rejected(
                        Errors.NOT_COORDINATOR,
                        "The coordinator epoch of group %s is %s (the leader epoch of %s-%s), not %s."
                                .formatted(
                                        role.groupId(),
                                        current.epoch(),
                                        Topic.GROUP_METADATA_TOPIC_NAME,
                                        current.partition(),
                                        role.epoch()));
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
