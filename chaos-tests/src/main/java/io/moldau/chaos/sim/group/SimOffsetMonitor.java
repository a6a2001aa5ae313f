package io.moldau.chaos.sim.group;

import io.moldau.broker.coordinator.CoordinatorPartition;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.SimRandom;

/// A client outside the group that fetches its committed offsets repeatedly, as an admin tool does.
/// It uses the coordinator that a random node reports, which may be a deposed one.
final class SimOffsetMonitor {
    private final SimGroup<?> group;
    private final SimCluster cluster;
    private final SimRandom random;

    SimOffsetMonitor(SimGroup<?> group, SimRandom random) {
        this.group = group;
        this.cluster = group.cluster();
        this.random = random;
    }

    /// Fetches the offsets at random intervals, without waiting for the responses.
    void scheduleFetch() {
        cluster.scheduler()
                .schedule(
                        random.between(20, 200),
                        () -> {
                            fetchOffsets();
                            scheduleFetch();
                        });
    }

    private void fetchOffsets() {
        var bootstrapNode = cluster.node(1 + random.below(cluster.scenario().nodes()));
        var coordinatorPartition =
                CoordinatorPartition.of(group.name(), bootstrapNode.image()).orElseThrow();
        if (!bootstrapNode.isAlive()
                || coordinatorPartition.node() < 1
                || !cluster.node(coordinatorPartition.node()).isAlive()) {
            return;
        }
        var node = cluster.node(coordinatorPartition.node());
        var minOrders = group.checker().acknowledgedOrders(group.name());
        new SimClientConnection(cluster, node)
                .sendRequest(() ->
                        group.coordinator(node)
                                .fetchOffsets(
                                        group.name(),
                                        offsets -> {
                                            if (offsets != null) {
                                                group.checkFetchedOffsets(offsets, minOrders);
                                            }
                                        }));
    }
}
