package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.cluster.ClusterView;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.timeline.Outage;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.ElectionType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Pauses the controller of three nodes, which then neither responds nor resets a connection. It
/// reports the nodes' delays beside those of the [AvailabilityProbe], whose clients wait three
/// seconds for a response.
///
/// System property: `moldau.failover.rounds` (default 1).
@Tag(Tier.FULL)
class SilentControllerIT {
    private static final int ROUNDS = Integer.getInteger("moldau.failover.rounds", 1);
    private static final int NODES = 3;
    private static final long SESSION_TIMEOUT_MS = 2_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ELECTED = "this node is the controller";
    private static final String FENCED = "node fenced";

    private final RunClock clock = RunClock.start();

    @Test
    void theNewControllerDoesNotWaitForAnotherSessionTimeout() {
        try (var cluster = AcceptanceSupport.startCluster("silent-controller", NODES);
                var view = new ClusterView(cluster.bootstrap())) {
            view.awaitNodes(NODES);
            var config =
                    new WorkloadConfig(
                            cluster.bootstrap(),
                            AcceptanceSupport.workDirectory(),
                            0,
                            0,
                            0,
                            0,
                            (short) NODES,
                            Map.of("min.insync.replicas", "2"),
                            Set.of(),
                            Map.of(),
                            false);
            try (var probe =
                    AvailabilityProbe.start(config, NODES, clock, SilentControllerIT::print)) {
                long longestMs = 0;
                for (int round = 0; round < ROUNDS; round++) {
                    restoreLeaders(view);
                    awaitAvailable(probe);
                    longestMs = Math.max(longestMs, pause(cluster, view.controller(), probe));
                }
                assertThat(longestMs)
                        .as("delay of the fencing after the election and the session timeout")
                        .isLessThan(SESSION_TIMEOUT_MS / 2);
            }
        }
    }

    private static void print(String failure) {
        System.out.println(failure);
    }

    private static void restoreLeaders(ClusterView view) {
        view.awaitNodes(NODES);
        view.awaitFullIsr(AvailabilityProbe.TOPIC);
        view.awaitFullIsr("__consumer_offsets");
        TestClients.get(view.admin().electLeaders(ElectionType.PREFERRED, null).partitions());
    }

    /// Returns by how much the fencing followed both the election and the session timeout.
    private long pause(ClusterProcess cluster, int controllerId, AvailabilityProbe probe) {
        var controller = cluster.node(controllerId);
        var others = cluster.nodes().stream().filter(node -> !node.equals(controller)).toList();
        long elections = count(others, ELECTED);
        long fencings = count(others, FENCED);
        controller.pause();
        try {
            long startNanos = clock.nanos();
            long electedMs = awaitMore(others, ELECTED, elections, startNanos);
            long fencedMs = awaitMore(others, FENCED, fencings, startNanos);
            awaitAvailable(probe);
            System.out.printf(
                    "elected after %s ms, fenced after %s ms; no writes for %s ms, no commits for"
                            + " %s ms%n",
                    electedMs,
                    fencedMs,
                    longestMs(probe, Outage.Service.WRITES, startNanos),
                    longestMs(probe, Outage.Service.COMMITS, startNanos));
            return fencedMs - Math.max(electedMs, SESSION_TIMEOUT_MS);
        } finally {
            controller.resume();
        }
    }

    private static long count(List<BrokerProcess> nodes, String message) {
        return nodes.stream()
                .flatMap(node -> node.logText().lines())
                .filter(line -> line.contains(message))
                .count();
    }

    private long awaitMore(
            List<BrokerProcess> nodes, String message, long before, long sinceNanos) {
        await(message)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> count(nodes, message) > before);
        return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - sinceNanos);
    }

    private static void awaitAvailable(AvailabilityProbe probe) {
        await("writes and commits")
                .atMost(TIMEOUT)
                .during(Duration.ofSeconds(1))
                .until(() ->
                        probe.openOutages().stream()
                                .allMatch(open -> open.nanos() < Duration.ofMillis(500).toNanos()));
    }

    private static long longestMs(
            AvailabilityProbe probe, Outage.Service service, long sinceNanos) {
        return probe.outages().stream()
                .filter(outage -> outage.service() == service && outage.toNanos() > sinceNanos)
                .mapToLong(outage -> TimeUnit.NANOSECONDS.toMillis(outage.nanos()))
                .max()
                .orElse(0);
    }
}
