package io.moldau.chaos.kubernetes;

import static io.moldau.chaos.kubernetes.ProcessPods.addressOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.NetworkNamespace;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Starts processes from the pod templates of the chart's example `secured.yaml`, and uses the
/// cluster with kcat. The pods' addresses stand in for those of the load balancers.
@Tag(Tier.FULL)
@Timeout(900)
class ChartPodsIT {
    private static final String CHECK = "moldau-check-scale-down";
    private static final int NOT_REMOVABLE = 12;
    private static final String STORE =
            "objectStore.region=us-east-1,objectStore.endpoint=http://"
                    + ProcessPods.OUTSIDE
                    + ":9000,";
    private static final String HOSTS =
            "external.host=,external.hosts={%s,%s,%s,%s},"
                    .formatted(addressOf(0), addressOf(1), addressOf(2), addressOf(3));

    private Path directory;
    private ProcessPods pods;
    private Path trusted;
    private final List<ProcessPod> nodes = new ArrayList<>();

    @BeforeEach
    void startTheNetworkAndTheStore() throws Exception {
        var minio = AcceptanceSupport.client("minio").resolve("bin/minio");
        Prerequisites.require(
                Files.isExecutable(minio), "MinIO is missing; run .ci/install -Pfull");
        directory =
                Files.createDirectories(
                        AcceptanceSupport.cleanDirectory(
                                AcceptanceSupport.workDirectory().resolve("chart-pods")));
        pods = new ProcessPods(directory);
        var store = Files.createDirectories(directory.resolve("store/my-bucket")).getParent();
        pods.startOutside(
                Map.of(
                        "MINIO_ROOT_USER",
                        "moldau",
                        "MINIO_ROOT_PASSWORD",
                        "store-secret",
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off",
                        "HOME",
                        directory.toString()),
                minio.toString(),
                "server",
                store.toString());
    }

    @AfterEach
    void stop() {
        if (pods != null) {
            pods.close();
        }
    }

    private RenderedChart render(String values) throws Exception {
        return RenderedChart.of(
                directory,
                Tool.example("secured"),
                STORE + HOSTS + "settings.log\\.retention\\.check\\.interval\\.ms=1000," + values);
    }

    @Test
    void theRenderedPodsFormASecuredClusterThatScalesAndIsRestored() throws Exception {
        var three = render("replicas=3");
        // Argo CD runs this hook before the first installation, and before any secret exists.
        assertThat(pods.startJob(three, CHECK).awaitExit(0)).contains("not a scale-down");
        createSecrets();
        var scraper = three.find("Secret", "moldau-metrics").path("stringData");
        pods.putSecret("moldau-metrics", Map.of("password", scraper.path("password").asText()));

        var apply = pods.startJob(three, "moldau-apply");
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            nodes.add(pods.startNode(three, ordinal));
        }
        nodes.forEach(ProcessPod::awaitProbes);
        assertThat(apply.awaitExit(0))
                .contains("Created the topic orders", "Added the ACL that allows");

        useTheClusterFromOutside();
        tierAndBackUp(
                "%s:%s@"
                        .formatted(
                                scraper.path("username").asText(),
                                scraper.path("password").asText()));
        addAndRemoveANode(three);

        // The single replicas of the topic `wide` do not delay the hook, but a stopped node does.
        nodes.get(2).terminate();
        var hook = nodes.get(1).startPreStopHook();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> nodes.get(1).hookLog().contains("Waiting"));
        assertThat(hook.waitFor(3, TimeUnit.SECONDS)).isFalse();

        pods.killNodes();
        assertThat(pods.startJob(three, CHECK).awaitExit(1))
                .contains("could not be asked whether it is drained");
        restoreToOneNodeWithANodePort();
    }

    /// The certificates have the names that docs/operate/kubernetes.md lists.
    private void createSecrets() throws Exception {
        var clients = new TestCertificateAuthority(directory.resolve("clients"));
        var external =
                ",IP:%s,IP:%s,IP:%s,IP:%s"
                        .formatted(addressOf(0), addressOf(1), addressOf(2), addressOf(3));
        clients.issueFor("moldau.prod.svc,DNS:*.moldau-nodes.prod.svc" + external);
        trusted = clients.trusted();
        pods.putSecret("moldau-tls", filesOf(clients));
        var peers = new TestCertificateAuthority(directory.resolve("peers"));
        peers.issueFor("*.moldau-nodes,DNS:*.moldau-nodes.prod.svc");
        pods.putSecret("moldau-cluster-tls", filesOf(peers));
        pods.putSecret("moldau", Map.of("cluster-secret", "the secret of the cluster"));
        pods.putSecret("moldau-admin", Map.of("password", "admin-secret"));
        pods.putSecret("shop-password", Map.of("password", "shop-secret"));
        pods.putSecret("moldau-backup", Map.of("keys", "k".repeat(32)));
        pods.putSecret(
                "moldau-store",
                Map.of(
                        "credentials",
                        "[default]\naws_access_key_id=moldau\naws_secret_access_key=store-secret\n"));
    }

    private static Map<String, String> filesOf(TestCertificateAuthority authority)
            throws Exception {
        var ca = authority.trusted();
        return Map.of(
                "ca.crt", Files.readString(ca),
                "tls.crt", Files.readString(ca.resolveSibling("node.crt")),
                "tls.key", Files.readString(ca.resolveSibling("node.key")));
    }

    private NetworkNamespace.Result kcat(String password, String arguments) throws Exception {
        var line =
                "echo hello | kcat -b %s:9095 -X security.protocol=SASL_SSL -X ssl.ca.location='%s' -X sasl.mechanism=SCRAM-SHA-512 -X sasl.username=shop -X sasl.password=%s %s"
                        .formatted(addressOf(0), trusted, password, arguments);
        return pods.run("sh", "-c", line);
    }

    private void useTheClusterFromOutside() throws Exception {
        assertThat(kcat("shop-secret", "-P -t orders -p 0").status()).isZero();
        assertThat(
                        kcat(
                                        "shop-secret",
                                        "-G shop-1 -X auto.offset.reset=earliest -c 1 -q orders")
                                .output())
                .isEqualTo("hello\n");
        assertThat(kcat("shop-secret", "-L").output())
                .contains(addressOf(1) + ":9095", addressOf(2) + ":9095")
                .doesNotContain("payroll");
        assertThat(kcat("shop-secret", "-P -t payroll").output())
                .contains("Topic authorization failed");
        assertThat(kcat("wrong", "-L -m 2").output()).contains("Authentication failed");
    }

    private void tierAndBackUp(String scraperLogin) throws Exception {
        nodes.getFirst().exec("moldau configs set topic orders local.retention.ms=1000");
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    var metrics = new StringBuilder();
                    for (var node : nodes) {
                        metrics.append(node.get("admin", "/metrics", scraperLogin).output());
                        assertThat(node.get("admin", "/metrics").output())
                                .contains("moldau_disk_full")
                                .doesNotContain("orders");
                    }
                    assertThat(
                                    metrics.toString()
                                            .lines()
                                            .filter(line -> line.contains("remotecopybytes")))
                            .anyMatch(line -> line.matches("kafka.* [1-9][.\\d]*"));
                });
        var tiers =
                nodes.getFirst()
                        .exec(
                                "moldau backup create && moldau topics describe orders --format json");
        assertThat(tiers).contains("\"tiers\"");
    }

    private void addAndRemoveANode(RenderedChart three) throws Exception {
        var first = nodes.getFirst();
        var fourth = pods.startNode(render("replicas=4"), 3);
        fourth.awaitProbes();
        assertThat(first.exec("moldau topics create wide -p 4 -r 1 && moldau nodes list"))
                .containsPattern("4 +moldau-3.moldau-nodes.prod.svc +9092 +zone-3");

        assertThat(pods.startJob(three, CHECK).awaitExit(NOT_REMOVABLE))
                .contains("It holds", "moldau nodes drain 4");
        first.exec("moldau nodes drain 4");
        assertThat(pods.startJob(render("replicas=3,scaleDown.from=4"), CHECK).awaitExit(0))
                .contains("[4] can be stopped");
        fourth.terminate();
        first.exec("moldau nodes remove 4 && moldau cluster health --wait 60");
    }

    private void restoreToOneNodeWithANodePort() throws Exception {
        var chart =
                RenderedChart.of(
                        directory,
                        Tool.example("single-node"),
                        STORE
                                + "objectStore.credentialsSecret=moldau-store,backup.keySecret=moldau-backup,backup.restore.from=s3://my-bucket/prod,"
                                + "backup.restore.options={--allow-unenforced-acls},"
                                + "external.type=NodePort,external.allowInsecure=true");
        var node = pods.startNode(chart, 0);
        node.awaitProbes();

        assertThat(node.exec("moldau consume orders -e")).contains("hello");
        assertThat(pods.run("kcat", "-L", "-b", node.address() + ":9095").output())
                .contains("at 10.77.0.100:30092");
        assertThat(chart.find("Service", "moldau-0-external").at("/spec/ports/0/nodePort").asInt())
                .isEqualTo(30092);
        node.terminate();
    }
}
