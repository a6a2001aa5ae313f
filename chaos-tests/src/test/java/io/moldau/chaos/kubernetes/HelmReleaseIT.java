package io.moldau.chaos.kubernetes;

import static io.moldau.chaos.kubernetes.Tool.CHART;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.packages.Shell;
import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Installs and upgrades the chart against a real API server. No pod runs, so the test sets the
/// result of each job's pod; [ChartPodsIT] runs their commands.
@Tag(Tier.FULL)
@Timeout(600)
class HelmReleaseIT {
    /// The API server lacks the Prometheus Operator's resource types, and is older than 1.35.
    private static final String SECURED =
            "-n secured --set image=moldau,monitoring.podMonitor=false,monitoring.rules=false,rack.podLabel=topology.kubernetes.io/zone";

    private static final String UNCONFIRMED = "would stop nodes that can hold records";

    private static Path directory;
    private static Path releasedChart;
    private static ControlPlane controlPlane;
    private static Tool helm;
    private static Tool kubectl;

    private final List<String> jobs = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        directory =
                Files.createDirectories(
                        AcceptanceSupport.cleanDirectory(
                                AcceptanceSupport.workDirectory().resolve("helm-release")));
        Shell.in(AcceptanceSupport.checkout())
                .run(
                        "git archive \"$1\" deploy/helm deploy/kubernetes | tar -x -C \"$2\"",
                        ReleasedVersion.COMMIT,
                        directory);
        releasedChart = directory.resolve("deploy/helm/moldau");
        controlPlane = new ControlPlane(directory);
        helm = Tool.helm(directory);
        kubectl = Tool.kubernetes("kubectl", directory);
        controlPlane.start();
    }

    @AfterAll
    static void stop() {
        controlPlane.close();
    }

    @Test
    void aReleaseGrowsWithoutRestartsAndShrinksOnlyWhenConfirmedAndChecked() throws Exception {
        kubectl.run("create namespace secured").assertSuccess();
        kubectl.run("label namespace secured pod-security.kubernetes.io/enforce=restricted")
                .assertSuccess();
        eventually(() ->
                assertThat(kubectl.run("run plain --image=moldau -n secured").assertFailure())
                        .contains("violates PodSecurity"));

        assertThat(upgrade("replicas=3", "Succeeded").assertSuccess())
                .contains("security.protocol=SASL_SSL");
        assertThat(jobs).containsExactly("apply");
        awaitPods(3);
        var revision = statefulSet("secured", ".status.updateRevision");
        assertThatAPodGetsTheZoneOfItsMachine();

        upgrade("replicas=4", "Succeeded").assertSuccess();
        assertThat(jobs).containsExactly("check-scale-down", "apply");
        awaitPods(4);
        assertThat(statefulSet("secured", ".status.updateRevision")).isEqualTo(revision);

        // With lookup; without it; without Helm; and by the job.
        assertThat(upgrade("replicas=3", "Succeeded").assertFailure())
                .contains(UNCONFIRMED, "scaleDown.from=4");
        var rendered =
                helm.run(
                                "template moldau -s templates/statefulset.yaml",
                                CHART,
                                "-f",
                                Tool.example("secured"),
                                SECURED)
                        .assertSuccess();
        assertThat(
                        kubectl.run(
                                        "apply -n secured -f",
                                        Files.writeString(
                                                directory.resolve("three.yaml"), rendered))
                                .assertFailure())
                .contains(UNCONFIRMED);
        assertThat(kubectl.run("scale statefulset moldau -n secured --replicas=0").assertFailure())
                .contains(UNCONFIRMED);
        assertThat(upgrade("replicas=3,scaleDown.from=4", "Failed").assertFailure())
                .contains("check-scale-down");
        assertThat(finishJobs(helm.start("rollback moldau 1 -n secured"), "Failed").assertFailure())
                .contains("check-restart");
        assertThat(statefulSet("secured", ".spec.replicas")).isEqualTo("4");
        // Helm leaves a refused rollback pending, until a rollback to the running revision.
        finishJobs(helm.start("rollback moldau 2 -n secured"), "Succeeded").assertSuccess();

        upgrade("replicas=3,scaleDown.from=4,settings.num\\.partitions=2", "Succeeded")
                .assertSuccess();
        assertThat(jobs)
                .containsExactly("check-restart", "check-scale-down", "check-settings", "apply");
        awaitPods(3);
        assertThat(statefulSet("secured", ".status.updateRevision")).isNotEqualTo(revision);

        // The volume of the fourth pod outlasts the scale-down and the release.
        helm.run("uninstall moldau -n secured").assertSuccess();
        assertThat(upgrade("replicas=3", "Succeeded").assertFailure())
                .contains("the volume claim data-moldau-3");
    }

    @Test
    void theEarlierManifestIsReplacedByTheCurrentOneAndThenByTheChart() throws Exception {
        var earlier = directory.resolve("deploy/kubernetes/moldau.yaml");
        kubectl.run("create namespace plain").assertSuccess();
        kubectl.run("apply -n plain -f", earlier).assertSuccess();
        var removed = new ArrayList<>(variables());
        var identity = identity();

        kubectl.run("apply -n plain -f", CHART.resolve("../../kubernetes/moldau.yaml"))
                .assertSuccess();
        removed.removeAll(variables());
        assertThat(removed) // They only repeat the defaults for three nodes.
                .containsExactly(
                        "{\"name\":\"KAFKA_DEFAULT_REPLICATION_FACTOR\",\"value\":\"3\"}",
                        "{\"name\":\"KAFKA_MIN_INSYNC_REPLICAS\",\"value\":\"2\"}",
                        "{\"name\":\"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR\",\"value\":\"3\"}");
        assertThat(identity()).isEqualTo(identity);

        helm.run(
                        "install moldau -n plain --take-ownership --force-conflicts --set image=moldau",
                        CHART)
                .assertSuccess();
        assertThat(identity()).isEqualTo(identity);

        // The documented way to larger volumes keeps the pods.
        var enlarge = "upgrade moldau -n plain --no-hooks --set image=moldau,storage.size=20Gi";
        var pods = "get pods -n plain -o jsonpath={..metadata.uid}";
        eventually(() -> assertThat(kubectl.run(pods).out().split(" ", -1)).hasSize(3));
        assertThat(helm.run(enlarge, CHART).assertFailure()).contains("Forbidden");
        var before = kubectl.run(pods).assertSuccess();
        kubectl.run("delete statefulset moldau -n plain --cascade=orphan").assertSuccess();
        helm.run(enlarge, CHART).assertSuccess();
        assertThat(kubectl.run(pods).assertSuccess()).isEqualTo(before);
    }

    @Test
    void aReleaseOfTheEarlierChartIsUpgradedAndRestartsOnlySafely() throws Exception {
        kubectl.run("create namespace rolling").assertSuccess();
        var external =
                "image=moldau,replicas=4,external.type=LoadBalancer,external.allowInsecure=true,external.hosts={a,b,c,d}";
        helm.run("install moldau -n rolling --set " + external, releasedChart).assertSuccess();

        assertThat(change("image=next", "Failed").assertFailure()).contains("check-restart");
        change("image=next", "Succeeded").assertSuccess();
        change("image=repair,allowUnsafeRestart=true", "Succeeded").assertSuccess();
        assertThat(jobs).containsExactly("check-scale-down");

        // A new host restarts no pod, and a changed one does.
        change("allowUnsafeRestart=false,replicas=5,external.hosts={a,b,c,d,e}", "Succeeded")
                .assertSuccess();
        assertThat(jobs).containsExactly("check-scale-down");
        var template = statefulSet("rolling", ".spec.template");
        change("external.hosts={a,b,c,x,e}", "Succeeded").assertSuccess();
        assertThat(statefulSet("rolling", ".spec.template")).isNotEqualTo(template);

        assertThat(change("cluster.tlsSecret=peers", "Succeeded").assertFailure())
                .contains("cannot reach each other");
        change("cluster.tlsSecret=peers,cluster.tlsOptional=true", "Succeeded").assertSuccess();
        assertThat(change("cluster.tlsOptional=false", "Succeeded").assertFailure())
                .contains("not all pods run with");
        kubectl.run("delete pods -l app=moldau -n rolling").assertSuccess();
        eventually(
                () -> assertThat(statefulSet("rolling", ".status.updatedReplicas")).isEqualTo("5"));
        change("cluster.tlsOptional=false", "Succeeded").assertSuccess();
        assertThat(change("cluster.tlsSecret=", "Succeeded").assertFailure())
                .contains("cannot reach each other");

        assertThatARunningPodThatIsNotReadyCanBeEvicted();
    }

    /// With `--reuse-values`, the values that the earlier chart lacks have no defaults.
    @Test
    void anUpgradeGivesThePodMonitorALoginThatLaterUpgradesKeep() throws Exception {
        var type =
                """
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: podmonitors.monitoring.coreos.com}
                spec:
                  group: monitoring.coreos.com
                  scope: Namespaced
                  names: {plural: podmonitors, kind: PodMonitor}
                  versions:
                    - name: v1
                      served: true
                      storage: true
                      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                """;
        kubectl.run("apply -f", Files.writeString(directory.resolve("pod-monitor.yaml"), type))
                .assertSuccess();
        kubectl.run("wait --for condition=Established crd/podmonitors.monitoring.coreos.com")
                .assertSuccess();
        kubectl.run("create namespace scraped").assertSuccess();
        helm.run(
                        "install moldau -n scraped --set image=moldau,tls.secret=tls,auth.adminSecret=admin,monitoring.podMonitor=true",
                        releasedChart)
                .assertSuccess();
        var upgrade = "upgrade moldau -n scraped --reuse-values";
        var readPassword = "get secret moldau-metrics -n scraped -o jsonpath={.data.password}";

        finishJobs(helm.start(upgrade, CHART), "Succeeded").assertSuccess();
        assertThat(jobs).containsSubsequence("scraper-login", "apply");
        var password = kubectl.run(readPassword).assertSuccess();
        finishJobs(helm.start(upgrade, CHART), "Succeeded").assertSuccess();

        assertThat(jobs).doesNotContain("scraper-login");
        assertThat(kubectl.run(readPassword).assertSuccess()).isNotEmpty().isEqualTo(password);
        assertThat(kubectl.run("get podmonitor moldau -n scraped -o yaml").assertSuccess())
                .contains("scheme: https", "name: moldau-metrics");
    }

    @Test
    void aUserThatTheValuesNoLongerListLosesItsAllowAclsInTheNextSuccessfulJob() throws Exception {
        kubectl.run("create namespace users").assertSuccess();
        var release =
                "upgrade --install moldau -n users --set image=moldau,auth.adminSecret=admin,tls.secret=tls";
        var withShop =
                release
                        + ",users[0].name=shop,users[0].acls[0].topic=orders,users[0].acls[0].operations={Read},users[0].acls[1].topic=salaries,users[0].acls[1].operations={Read},users[0].acls[1].deny=true";
        var read =
                "get configmap moldau-apply -n users --ignore-not-found -o jsonpath={.data.resources\\.json}";
        finishJobs(helm.start(withShop, releasedChart), "Succeeded").assertSuccess();

        for (var phase : List.of("Failed", "Succeeded")) {
            finishJobs(
                    helm.start(release + ",allowUnsafeRestart=true", CHART),
                    job -> job.equals("apply") ? phase : "Succeeded");
            assertThat(kubectl.run(read).assertSuccess())
                    .contains("shop", "salaries")
                    .doesNotContain("orders");
        }
        assertThat(jobs).contains("apply");

        finishJobs(helm.start(release + ",allowUnsafeRestart=true", CHART), "Succeeded")
                .assertSuccess();
        assertThat(kubectl.run(read).assertSuccess()).isEmpty();
    }

    private Tool.Result change(String values, String phaseOfJobs) throws Exception {
        return finishJobs(
                helm.start("upgrade moldau -n rolling --reuse-values --set " + values, CHART),
                phaseOfJobs);
    }

    private static void assertThatARunningPodThatIsNotReadyCanBeEvicted() throws Exception {
        var eviction =
                """
                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "moldau-0"}}
                """;
        kubectl.run(
                        "patch pod moldau-0 -n rolling --subresource status --type merge -p {\"status\":{\"phase\":\"Running\"}}")
                .assertSuccess();
        kubectl.run(
                        "create --raw /api/v1/namespaces/rolling/pods/moldau-0/eviction -f",
                        Files.writeString(directory.resolve("eviction.json"), eviction))
                .assertSuccess();
    }

    private static List<String> variables() throws Exception {
        return List.of(
                statefulSet("plain", ".spec.template.spec.containers[0].env[*]").split(" ", -1));
    }

    private static String identity() throws Exception {
        return statefulSet(
                "plain",
                ".metadata.uid}{.spec.volumeClaimTemplates}{..volumeMounts[?(@.name==\"data\")]");
    }

    private static void assertThatAPodGetsTheZoneOfItsMachine() throws Exception {
        var node =
                """
                {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "machine", "labels": {"topology.kubernetes.io/zone": "north"}}}
                """;
        var binding =
                """
                {"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "moldau-0"}, "target": {"kind": "Node", "name": "machine"}}
                """;
        kubectl.run("create -f", Files.writeString(directory.resolve("node.json"), node))
                .assertSuccess();
        kubectl.run(
                        "create --raw /api/v1/namespaces/secured/pods/moldau-0/binding -f",
                        Files.writeString(directory.resolve("binding.json"), binding))
                .assertSuccess();
        assertThat(kubectl.run("get pod moldau-0 -n secured --show-labels").out())
                .contains("topology.kubernetes.io/zone=north");
    }

    private Tool.Result upgrade(String values, String phaseOfJobs) throws Exception {
        var started =
                helm.start(
                        "upgrade --install moldau",
                        CHART,
                        "-f",
                        Tool.example("secured"),
                        SECURED,
                        "--set " + values);
        return finishJobs(started, phaseOfJobs);
    }

    /// Gives the pods of the hooks a final phase until Helm exits, and lists them in [#jobs].
    private Tool.Result finishJobs(Tool.Started started, String phase) throws Exception {
        return finishJobs(started, _ -> phase);
    }

    private Tool.Result finishJobs(Tool.Started started, UnaryOperator<String> phaseOfJob)
            throws Exception {
        jobs.clear();
        eventually(() -> {
            var pending =
                    kubectl.run(
                            "get pods -l app=moldau-job --field-selector status.phase=Pending --no-headers -A -o custom-columns=:metadata.name,:metadata.namespace");
            for (var line : pending.assertSuccess().lines().toList()) {
                var pod = line.split(" +", -1);
                var job = pod[0].replaceAll("^moldau-|-\\w+$", "");
                kubectl.run(
                                "patch pod %s -n %s --subresource status --type merge -p {\"status\":{\"phase\":\"%s\"}}"
                                        .formatted(pod[0], pod[1], phaseOfJob.apply(job)))
                        .assertSuccess();
                jobs.add(job);
            }
            assertThat(started.process().isAlive()).as("Helm is running").isFalse();
        });
        return started.await();
    }

    private static void awaitPods(int count) {
        eventually(() ->
                assertThat(kubectl.run("get pods -l app=moldau -o name -n secured").out())
                        .hasLineCount(count));
    }

    private static String statefulSet(String namespace, String path) throws Exception {
        return kubectl.run(
                        "get statefulset moldau -n %s -o jsonpath={%s}".formatted(namespace, path))
                .assertSuccess();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }
}
