package io.moldau.quorum.balancer;

import static io.moldau.quorum.balancer.ModelCluster.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.moldau.metadata.BalancerCommand.StartDrain;
import io.moldau.metadata.BalancerImage.Drain;
import io.moldau.metadata.balancer.BalancerStatus.Load;
import io.moldau.quorum.balancer.plan.Plan;
import io.moldau.quorum.balancer.plan.PlanRequest;
import io.moldau.quorum.balancer.plan.Planner;
import io.moldau.testing.Tier;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs only in the nightly tier, which has the optimizing compiler and one test at a time.
@Tag(Tier.NIGHT)
class PlannerScaleTest {
    /// Measures the thread's CPU time, which depends less on other processes than the elapsed time.
    @Test
    void plansForFiftyNodesAndAHundredThousandReplicas() {
        // given
        var random = new Random(1);
        var racks = new String[40];
        Arrays.setAll(racks, i -> "rack" + i % 5);
        var cluster = new ModelCluster(racks);
        for (int topic = 0; topic < 334; topic++) {
            long size = (1L << random.nextInt(12)) * MIB;
            cluster.create("t" + topic, 100, 3, _ -> size / 2 + random.nextLong(size));
        }
        for (int i = 0; i < 10; i++) {
            cluster.join("rack" + i % 5);
        }
        cluster.request(new StartDrain(Drain.of(1)));
        var request =
                new PlanRequest(
                        cluster.image,
                        cluster.loads(),
                        ModelCluster.THRESHOLDS,
                        /* automatic= */ true,
                        /* movesLeaders= */ true,
                        /* stable= */ true,
                        /* overdueNodes= */ Set.of(),
                        /* unregisteredOverdue= */ false,
                        /* overdueReplicas= */ Map.of(),
                        /* recentlyMoved= */ Set.of());
        var threads = ManagementFactory.getThreadMXBean();

        // when
        long startNanos = threads.getCurrentThreadCpuTime();
        Plan plan = Planner.plan(request);
        var took = Duration.ofNanos(threads.getCurrentThreadCpuTime() - startNanos);

        // then
        System.out.println(
                "planned %s steps in %s ms".formatted(plan.steps().size(), took.toMillis()));
        assertThat(plan.imbalances()).isEmpty();
        long mean = plan.loads().values().stream().mapToLong(Load::bytes).sum() / 49;
        plan.loads()
                .forEach((nodeId, load) ->
                        assertThat(load.bytes())
                                .isCloseTo(nodeId == 1 ? 0 : mean, withinPercentage(10)));
    }
}
