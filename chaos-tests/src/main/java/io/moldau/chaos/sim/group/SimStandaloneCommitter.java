package io.moldau.chaos.sim.group;

import static io.moldau.metadata.MetadataCommand.ANY_COORDINATOR;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.TopicCommits;
import java.util.List;
import java.util.Optional;

/// A client that commits offsets without joining a group, at a fixed interval. It asks the nodes in
/// turn for the coordinator.
public final class SimStandaloneCommitter {
    private static final long INTERVAL_MS = 100;

    private final SimCluster cluster;
    private final List<SimGroupCoordinator> coordinators;
    private final String group;
    private int attempts;
    private long acknowledgedAtMs;
    private boolean stopped;

    /// @param partition the partition of the offsets topic whose leader receives the commits
    SimStandaloneCommitter(
            SimCluster cluster, List<SimGroupCoordinator> coordinators, int partition) {
        this.cluster = cluster;
        this.coordinators = coordinators;
        group = groupOf(partition, cluster);
        commit();
    }

    private static String groupOf(int partition, SimCluster cluster) {
        var image = cluster.latestImage();
        for (int number = 0; ; number++) {
            var group = "standalone" + number;
            if (CoordinatorPartition.of(group, image).orElseThrow().partition() == partition) {
                return group;
            }
        }
    }

    /// Returns when the last commit was acknowledged, or 0 if none was.
    public long acknowledgedAtMs() {
        return acknowledgedAtMs;
    }

    public void stop() {
        stopped = true;
    }

    private void commit() {
        if (stopped) {
            return;
        }
        var bootstrapNode = cluster.node(1 + attempts++ % cluster.scenario().nodes());
        int nodeId = CoordinatorPartition.of(group, bootstrapNode.image()).orElseThrow().node();
        if (bootstrapNode.isAlive() && nodeId > 0) {
            var coordinator = coordinators.get(nodeId - 1);
            new SimClientConnection(cluster, coordinator.node())
                    .sendRequest(() -> onRequest(coordinator));
        }
        cluster.schedule(INTERVAL_MS, this::commit);
    }

    private void onRequest(SimGroupCoordinator coordinator) {
        var topicId = cluster.latestImage().topic(Scenario.TOPIC).id();
        var partitions = List.of(new PartitionCommit(0, attempts, Scenario.COUNTER_EPOCH, ""));
        var topics = List.of(new TopicCommits(topicId, Scenario.TOPIC, partitions));
        long nowMs = coordinator.node().nowMs();
        var command = new CommitOffsets(group, nowMs, -1, topics, ANY_COORDINATOR);
        coordinator.<Outcome>call(
                group,
                groupCoordinator ->
                        groupCoordinator.commit(command, "", Optional.empty(), -1, true),
                (outcome, _) -> {
                    if (outcome instanceof Outcome.Accepted) {
                        acknowledgedAtMs = cluster.scheduler().nowMs();
                    }
                },
                _ -> {});
    }
}
