package io.moldau.chaos.sim.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.GroupCoordinatorSettings;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataCommand.FenceNode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SimGroupCoordinatorTest {
    private static final String GROUP = "group0";

    /// Regression test for seed 6004338. A node resumed and rejected a member whose session had
    /// expired during the pause. In the same millisecond, it became the coordinator in a newer
    /// epoch. The checker attributed the response to the new epoch.
    @Test
    void responseCarriesTheEpochInWhichItWasProduced() {
        // given
        var scenario = faultFreeScenarioWithGroups();
        var cluster = new SimCluster(scenario, MutationHooks.PRODUCTION, false);
        var checker = new GroupInvariantChecker(cluster, List.of(GROUP, "group1"));
        var settings =
                new GroupCoordinatorSettings(
                        1,
                        60_000,
                        0,
                        Integer.MAX_VALUE,
                        4_096,
                        60_000,
                        true,
                        60_000,
                        ConsumerGroupSettings.defaults(),
                        GroupCoordinatorSettings.defaults().maxBytes());
        var coordinators = SimGroupCoordinator.of(cluster, settings, checker);
        cluster.controller().start();
        cluster.scheduler().runUntil(500);
        var coordinatorPartition =
                CoordinatorPartition.of(GROUP, cluster.metadata().latestImage()).orElseThrow();
        var coordinator = coordinators.get(coordinatorPartition.node() - 1);
        var epochs = new ArrayList<Integer>();

        // when
        coordinator.call(
                GROUP,
                _ -> CompletableFuture.completedFuture("response"),
                (_, epochState) -> epochs.add(epochState.epoch),
                _ -> epochs.add(-1));
        var node = cluster.node(coordinatorPartition.node());
        cluster.metadata().commit(new FenceNode(node.id(), node.nodeEpoch()));
        node.apply(cluster.metadata().latestIndex());
        cluster.scheduler().runUntil(cluster.scheduler().nowMs());

        // then
        assertThat(coordinator.epochState(GROUP)).isNull();
        assertThat(epochs).containsExactly(coordinatorPartition.epoch());
    }

    private static Scenario faultFreeScenarioWithGroups() {
        long seed = 1;
        while (Scenario.of(seed, EnumSet.allOf(SimFault.class)).groups() < 2) {
            seed++;
        }
        return Scenario.of(seed, EnumSet.allOf(SimFault.class));
    }
}
