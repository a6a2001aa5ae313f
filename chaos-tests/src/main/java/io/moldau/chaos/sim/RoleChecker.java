package io.moldau.chaos.sim;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.metadata.SimMetadataQuorum.Submission;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import org.jspecify.annotations.NullMarked;

/// Checks that a command with a role changes the metadata only while its node holds that role. It
/// compares the node that has submitted the command, where the production fence compares epochs.
///
/// A group command contains its own epoch, and the checkers of groups cover it.
@NullMarked
record RoleChecker(SimCluster cluster) {
    void start() {
        cluster.metadata().listenToSubmissions(this::onCommitted);
    }

    private void onCommitted(Submission submission, Outcome outcome, ClusterImage before) {
        var submitted = submission.submitted();
        require(
                cluster.latestImage().appliedIndex() == before.appliedIndex()
                        || holds(submission.nodeId(), submitted.role(), before),
                "node %s changed the metadata after it had lost the role %s: %s, %s",
                submission.nodeId(),
                submitted.role(),
                submitted.command(),
                outcome);
    }

    /// The simulated `__transaction_state` has one partition, so any ID has this coordinator.
    private static int transactionCoordinator(ClusterImage image) {
        return Role.TransactionCoordinator.of("any", image).nodeId();
    }

    private boolean holds(int nodeId, Role role, ClusterImage image) {
        return switch (role) {
            case Role.Controller _, Role.LinkController _ ->
                    cluster.controller().lastElected() == nodeId;
            case Role.FirstBroker _ -> image.firstLiveBroker() == nodeId;
            case Role.BackupCoordinator _ ->
                    image.backups().state().getAttempt().getCoordinator() == nodeId;
            case Role.PartitionLeader(var partitions) ->
                    partitions.stream()
                            .allMatch(each ->
                                    Role.Leadership.of(nodeId, each.partition(), image) != null);
            case Role.TransactionCoordinator coordinator ->
                    !coordinator.hasPartition() || transactionCoordinator(image) == nodeId;
            case Role.None _, Role.GroupCoordinator _ -> true;
        };
    }
}
