package io.moldau.chaos.sim;

import static io.moldau.chaos.sim.world.InvariantViolation.require;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.SetImpairments;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.decision.PartitionRules;
import org.jspecify.annotations.Nullable;

/// Checks the impairments that the controller records.
///
/// - An impairment takes no ISR below `min.insync.replicas`, and leaves no partition leaderless.
/// - No impairment remains after the faults have ended.
///
/// From the start of a lasting fault, which is the only one:
///
/// - Only the faulty node is impaired. If all nodes are slow, none is.
/// - The node stays impaired until the fault ends, and is not impaired again afterwards.
final class ImpairmentChecker {
    private final SimCluster cluster;
    private @Nullable SimFault lastingFault;
    private int faultyNode;
    private long faultEndMs;
    private boolean hasRecovered;

    ImpairmentChecker(SimCluster cluster) {
        this.cluster = cluster;
        cluster.metadata().listen(this::onCommand);
    }

    void onLastingFault(SimFault fault, int nodeId, long endMs) {
        lastingFault = fault;
        faultyNode = nodeId;
        faultEndMs = endMs;
    }

    private void onCommand(MetadataCommand command, Outcome outcome, ClusterImage before) {
        if (command instanceof SetImpairments change && outcome instanceof Outcome.Accepted) {
            checkPartitions(change, before);
            if (lastingFault != null) {
                checkAgainstFault(change, before.node(change.nodeId()).isImpaired());
            }
        }
    }

    private void checkPartitions(SetImpairments change, ClusterImage before) {
        for (int logIndex = 0; logIndex < cluster.scenario().logCount(); logIndex++) {
            var topic = cluster.topicOf(logIndex);
            var old = before.partition(topic, cluster.partitionOf(logIndex));
            var now = cluster.partition(logIndex);
            int minIsr = PartitionRules.of(topic, before).minIsr(old);
            require(
                    now.isr().size() >= Math.min(old.isr().size(), effective(minIsr, now))
                            && (now.leader() != PartitionImage.NO_LEADER
                                    || old.leader() == PartitionImage.NO_LEADER),
                    "%s changed partition %s with min.insync.replicas %s from %s to %s",
                    change,
                    logIndex,
                    minIsr,
                    old,
                    now);
        }
    }

    /// The number of replicas caps the setting. Those that a reassignment adds do not count.
    static int effective(int minIsr, PartitionImage partition) {
        return Math.min(minIsr, partition.replicas().size() - partition.addingReplicas().size());
    }

    private void checkAgainstFault(SetImpairments change, boolean wasImpaired) {
        if (change.impairments().isEmpty()) {
            hasRecovered |= wasImpaired;
            require(
                    !wasImpaired || cluster.scheduler().nowMs() >= faultEndMs,
                    "the impairment of node %s was cleared during %s",
                    change.nodeId(),
                    lastingFault);
            return;
        }
        require(
                lastingFault != SimFault.SLOW_CLUSTER,
                "all nodes are equally slow, but the controller submitted %s",
                change);
        require(
                change.nodeId() == faultyNode,
                "only node %s has a fault (%s), but the controller submitted %s",
                faultyNode,
                lastingFault,
                change);
        require(
                !hasRecovered,
                "node %s has recovered, but is impaired again: %s",
                faultyNode,
                change);
    }

    /// Describes an impairment that remains, or returns null if there is none.
    @Nullable String unmetCondition() {
        var image = cluster.metadata().latestImage();
        for (var node : image.nodes().values()) {
            if (node.isImpaired()) {
                return "node %s is still impaired: %s".formatted(node.id(), node.impairments());
            }
        }
        return null;
    }
}
