package io.moldau.chaos.sim;

import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.quorum.balancer.plan.Thresholds;

/// Bugs in the balancer that the simulation must detect.
enum BalancerMutant implements MutationHooks {
    /// While a node is offline and no move is requested, a replica needs only free space.
    RESTORES_UNTIL_THE_DISKS_ARE_FULL {
        @Override
        public Thresholds balancerThresholds(Thresholds configured, ClusterImage image) {
            boolean isOutage = image.nodes().values().stream().anyMatch(NodeImage::fenced);
            var state = image.balancer();
            return isOutage && state.drains().isEmpty() && state.replicationFactors().isEmpty()
                    ? new Thresholds(
                            configured.tolerancePercent(), configured.toleranceBytes(), 100)
                    : configured;
        }
    }
}
