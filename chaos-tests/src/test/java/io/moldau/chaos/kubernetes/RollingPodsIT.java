package io.moldau.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Restarts processes from the chart's pod template, and checks the probes, hooks and jobs by which
/// Kubernetes and Helm decide on the next step.
@Tag(Tier.FULL)
@Timeout(900)
class RollingPodsIT {
    private static final String CHECK = "moldau-check-restart";
    private static final int REFUSED = 12;
    private static final int BAD_SETTING = 3;
    private static final String SECRET = "the secret of the cluster";

    private final List<ProcessPod> nodes = new ArrayList<>();
    private ProcessPods pods;
    private RenderedChart chart;

    @AfterEach
    void stop() {
        if (pods != null) {
            pods.close();
        }
    }

    @Test
    void eachStepOfARestartWaitsOnlyForWhatItNeeds() throws Exception {
        var directory =
                Files.createDirectories(
                        AcceptanceSupport.cleanDirectory(
                                AcceptanceSupport.workDirectory().resolve("rolling-pods")));
        chart = RenderedChart.of(directory, Tool.CHART.resolve("values.yaml"), "rack.enabled=true");
        pods = new ProcessPods(directory);
        pods.putSecret("moldau", Map.of("cluster-secret", SECRET));
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            nodes.add(pods.startNode(chart, ordinal));
        }
        nodes.forEach(ProcessPod::awaitProbes);
        moldau("topics create orders -p 1 -r 3");
        moldau("topics create pairs -p 3 -r 2 -c min.insync.replicas=2");

        theHookDoesNotWaitForATopicWithTwoReplicas();
        onlyThePodThatRestartsFirstMayBeDown();
        aPodIsReadyOnlyWhenItHasCaughtUp();
        allPodsBecomeReadyAfterAFullRestart();
        assertThat(pods.startNode(chart, 3, "").awaitExit(BAD_SETTING))
                .contains("broker.rack is empty");
    }

    private String moldau(String arguments) throws Exception {
        return nodes.getFirst().exec("moldau " + arguments);
    }

    private void theHookDoesNotWaitForATopicWithTwoReplicas() throws Exception {
        assertThat(nodes.get(2).get("admin", "/safe-to-stop").output()).contains("pairs-");
        assertThat(nodes.get(2).startPreStopHook().waitFor(1, TimeUnit.MINUTES)).isTrue();
    }

    /// The pod returns without its zone, and in the first round of a rotation of the secret.
    private void onlyThePodThatRestartsFirstMayBeDown() throws Exception {
        nodes.get(2).terminate();
        assertThat(pods.startJob(chart, CHECK).awaitExit(0)).contains("can be restarted");
        var hook = nodes.get(1).startPreStopHook();
        assertThat(hook.waitFor(3, TimeUnit.SECONDS)).isFalse();

        pods.putSecret(
                "moldau",
                Map.of(
                        "cluster-secret",
                        "the next secret of the cluster",
                        "previous-cluster-secret",
                        SECRET));
        nodes.set(2, nodes.get(2).startAgain(Map.of(ProcessPods.ZONE, "")));
        nodes.get(2).awaitProbes();
        assertThat(nodes.get(2).log()).contains("this node has no rack");
        assertThat(hook.waitFor(1, TimeUnit.MINUTES)).isTrue();

        nodes.get(1).terminate();
        assertThat(pods.startJob(chart, CHECK).awaitExit(REFUSED))
                .contains("moldau-1", "It is offline");
    }

    private void aPodIsReadyOnlyWhenItHasCaughtUp() throws Exception {
        moldau("configs set topic orders 'leader.replication.throttled.replicas=*'");
        moldau("configs set brokers leader.replication.throttled.rate=1000");
        nodes.getFirst().exec("seq -f %01000g 30000 | moldau produce orders");

        var pod = nodes.get(1).startAgain(Map.of());
        nodes.set(1, pod);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> pod.get("admin", "/readyz").status() == 0);
        assertThat(pods.startJob(chart, CHECK).awaitExit(REFUSED)).contains("out of sync");
        assertThat(pod.probe("readinessProbe").output()).contains("is catching up");

        moldau("configs set brokers leader.replication.throttled.rate=1000000000");
        pod.awaitProbes();
    }

    private void allPodsBecomeReadyAfterAFullRestart() throws Exception {
        for (var node : nodes) {
            node.kill();
        }
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            nodes.set(ordinal, nodes.get(ordinal).startAgain(Map.of()));
        }
        nodes.forEach(ProcessPod::awaitProbes);
    }
}
