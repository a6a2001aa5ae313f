package io.moldau.chaos.sim.invariant;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.LeaveIsr;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import org.jspecify.annotations.NullMarked;

/// Checks that power failures and lost disks cause no warning of lost records if all topics are
/// synced. A partition with one replica does lose its records with that replica's disk.
///
/// The check ends when a replica reports a loss, or when a node loses power before it has listed
/// its synced topics for the first time.
@NullMarked
final class LossWarningChecker {
    private boolean mayWarn;

    LossWarningChecker(Scenario scenario) {
        mayWarn =
                !scenario.flushesBeforeAck()
                        || scenario.allowsUncleanElections()
                        || scenario.has(SimFault.TRUNCATION)
                        || scenario.has(SimFault.BIT_ROT);
    }

    void onImage(ClusterImage before, ClusterImage after, MetadataCommand command) {
        mayWarn |= command instanceof LeaveIsr leave && leave.recordsLost();
        mayWarn |= command instanceof RegisterNode register && isUnsynced(register, before);
        if (mayWarn) {
            return;
        }
        for (var topic : after.topics()) {
            for (var partition : topic.partitions()) {
                var loss = partition.possibleLoss();
                require(
                        loss == null || loss.isRuledOut() || partition.originalReplicaCount() == 1,
                        "the synced topic %s warns of lost records: %s",
                        topic.name(),
                        partition);
            }
        }
    }

    private static boolean isUnsynced(RegisterNode register, ClusterImage before) {
        var node = before.node(register.nodeId());
        return !register.clean()
                && node != null
                && node.directoryId().equals(register.directoryId())
                && !before.topics().stream()
                        .allMatch(topic -> register.synced().contains(topic.id()));
    }
}
