package io.moldau.chaos.kubernetes;

import static io.moldau.chaos.kubernetes.Tool.CHART;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Renders the chart without an API server.
class HelmChartTest {
    private static final String TWO_PRIMARIES =
            "count by (link, pair_id) (max by (link, pair_id, cluster_id) (moldau_pair_role{role=\"primary\"})) > 1 and on (pair_id) moldau_pair_role{job=\"prod/moldau\"}";

    private static final String HEADER =
            """
            # Generated from deploy/helm/moldau; CONTRIBUTING.md has the command. See docs/operate/kubernetes.md.
            #
            # Three nodes without TLS or users. Clients use moldau:9092, or moldau.NAMESPACE.svc:9092 from other namespaces.
            # Set `image`, and create the secret before the first start, so that no other pod can join the cluster:
            #   kubectl create secret generic moldau --from-literal=cluster-secret=$(openssl rand -hex 32)
            #   kubectl apply -f deploy/kubernetes/moldau.yaml
            # Increase `replicas` to add nodes. Drain the nodes before you lower it: nothing in this file checks that.
            """;

    private Tool helm;

    @BeforeEach
    void findHelm(@TempDir Path directory) {
        helm = Tool.helm(directory);
    }

    private Tool.Result secured(String options) throws Exception {
        return helm.run(
                "template moldau",
                CHART,
                "-f",
                Tool.example("secured"),
                "--set image=moldau " + options);
    }

    @Test
    void theChartPassesLint() throws Exception {
        for (var values :
                new Path[] {
                    CHART.resolve("values.yaml"),
                    Tool.example("secured"),
                    Tool.example("single-node")
                }) {
            var result =
                    helm.run(
                            "lint --strict --kube-version 1.35.0 --set image=moldau",
                            CHART,
                            "-f",
                            values);

            // Lint only logs a failed check of the templates.
            assertThat(result.assertSuccess() + result.err())
                    .doesNotContainIgnoringCase("fail:")
                    .doesNotContain("WARN", "funcMap");
        }
    }

    /// The secret stays optional in the manifest, because clusters of its earlier versions may have
    /// none. `-Dmoldau.docs.write` regenerates it.
    @Test
    void thePlainManifestIsCurrent() throws Exception {
        var rendered =
                helm.run(
                                "template moldau --no-hooks --set image=moldau,cluster.secretOptional=true",
                                CHART)
                        .assertSuccess();
        var expected = HEADER + rendered.replaceAll("(?m)^(# Source: .*)?\n", "");
        var manifest = AcceptanceSupport.checkout().resolve("deploy/kubernetes/moldau.yaml");
        if (System.getProperty("moldau.docs.write") != null) {
            Files.writeString(manifest, expected);
        }

        assertThat(manifest).content().isEqualTo(expected);
    }

    /// `moldau` cannot reach the cluster in any of these cases.
    @ParameterizedTest
    @CsvSource({"kubernetes.default.svc, 0", "'*', 1", "nothing, 1"})
    void theScaleDownCheckPassesOnlyIfDnsReportsThatThePodDoesNotExist(
            String knownNames, int status) throws Exception {
        var script =
                "moldau() { return 1; }; getent() { case $2 in %s) ;; *) return 2 ;; esac; }\n"
                                .formatted(knownNames)
                        + Files.readString(CHART.resolve("files/check-scale-down.sh"));

        var process =
                new ProcessBuilder("sh", "-c", script, "check", "moldau-3.moldau-nodes").start();

        assertThat(process.waitFor()).isEqualTo(status);
    }

    @Test
    void theScaleDownCheckRefusesToRemoveAPodWithoutADnsName() throws Exception {
        var script =
                "moldau() { return 1; }; getent() { [ $2 = kubernetes.default.svc ] || return 2; }; RUNNING_REPLICAS=4 REPLICAS=3\n"
                        + Files.readString(CHART.resolve("files/check-scale-down.sh"));

        assertThat(
                        new ProcessBuilder("sh", "-c", script, "check", "moldau-3.moldau-nodes")
                                .start()
                                .waitFor())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "12, 12", "1, 0", "2, 0"})
    void theRestartCheckRefusesOnlyIfTheClusterReportsAnObstacle(int ofMoldau, int status)
            throws Exception {
        var script =
                "moldau() { return %s; }\n".formatted(ofMoldau)
                        + Files.readString(CHART.resolve("files/check-restart.sh"));

        assertThat(new ProcessBuilder("sh", "-c", script).start().waitFor()).isEqualTo(status);
    }

    @Test
    void theValuesForOpenShiftLeaveTheUserAndTheGroupsToTheCluster() throws Exception {
        var rendered =
                helm.run(
                        "template moldau --set image=moldau",
                        CHART,
                        "-f",
                        Tool.example("openshift"));

        assertThat(rendered.assertSuccess())
                .contains("runAsNonRoot: true")
                .doesNotContain("runAsUser", "runAsGroup", "fsGroup:");
    }

    @Test
    void anEarlierKubernetesDelaysTheReadinessInstead() throws Exception {
        assertThat(
                        helm.run("template moldau --kube-version 1.33.0 --set image=moldau", CHART)
                                .assertSuccess())
                .contains("initialDelaySeconds: 35");
    }

    @Test
    void thePodTemplateReplacesAVolumeWhole() throws Exception {
        var values =
                "--set podTemplate.spec.volumes[0].name=tmp,podTemplate.spec.volumes[0].hostPath.path=/scratch -s templates/statefulset.yaml";

        assertThat(secured(values).assertSuccess())
                .contains("path: /scratch")
                .doesNotContain("emptyDir");
    }

    @Test
    void probesAndScrapesFollowTheSecurityOfTheAdminEndpoint() throws Exception {
        assertThat(secured("--set monitoring.loginSecret=scraper").assertSuccess())
                .contains(
                        "scheme: https",
                        "serverName: moldau.default.svc",
                        "password: {name: \"scraper\"")
                .doesNotContain("scheme: HTTP}");
    }

    private String monitored(String values) throws Exception {
        return helm.run(
                        "template moldau --set image=moldau,auth.adminSecret=admin,monitoring.podMonitor=true,"
                                + values,
                        CHART)
                .assertSuccess();
    }

    @Test
    void thePodMonitorGetsALoginWithOneAclOverTls() throws Exception {
        var rendered = monitored("tls.secret=tls");

        assertThat(rendered)
                .contains(
                        "{name: KAFKA_ADMIN_TLS, value: \"true\"}",
                        "moldau/admin-tls: \"true\"",
                        "name: moldau-scraper-login",
                        "password: {name: \"moldau-metrics\"")
                .containsPattern("password: \"\\w{40}\"")
                .containsOnlyOnce("basicAuth:")
                .containsSubsequence(
                        "scheme: https",
                        "basicAuth:",
                        "action: keep",
                        "- port: admin",
                        "action: drop")
                .doesNotContain("scheme: HTTP}");
        assertThat(rendered.replaceAll("\\s", ""))
                .contains(
                        "\"users\":[{\"acls\":[{\"cluster\":true,\"operations\":[\"Describe\"]}],\"name\":\"moldau-metrics\",\"passwordFile\":\"password-0\"}]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tls.secret=", "tls.secret=tls,settings.admin\\.tls=false"})
    void thePodMonitorSendsNoPasswordWithoutTls(String values) throws Exception {
        assertThat(monitored(values)).doesNotContain("basicAuth", "moldau-metrics", "HTTPS");
    }

    @Test
    void withALoginSecretTheChartGeneratesNone() throws Exception {
        assertThat(monitored("tls.secret=tls,monitoring.loginSecret=own"))
                .contains("password: {name: \"own\"")
                .doesNotContain("kind: Secret", "moldau-metrics");
    }

    @Test
    void withoutLookupEveryExternalHostIsInThePodTemplate() throws Exception {
        var values =
                "-s templates/statefulset.yaml --set replicas=4,external.host=,external.hosts={a,b,c,d}";

        assertThat(secured(values).assertSuccess()).contains("a:9095,b:9095,c:9095,d:9095");
    }

    @Test
    void aSubchartDoesNotTakeTheNameOfItsParent(@TempDir Path parent) throws Exception {
        Files.writeString(
                parent.resolve("Chart.yaml"), "{apiVersion: v2, name: shop, version: 1.0.0}");
        Files.createSymbolicLink(
                Files.createDirectory(parent.resolve("charts")).resolve("moldau"), CHART);

        assertThat(helm.run("template shop --set moldau.image=moldau", parent).assertSuccess())
                .contains("name: shop-moldau\n")
                .doesNotContain("name: shop\n", "app: \"shop\"");
    }

    @Test
    void theChartHasTheVersionOfMoldau() throws Exception {
        var pom = Files.readString(AcceptanceSupport.checkout().resolve("pom.xml"));
        var version =
                Pattern.compile("<version>(.*)</version>")
                        .matcher(pom)
                        .results()
                        .findFirst()
                        .orElseThrow();

        assertThat(CHART.resolve("Chart.yaml"))
                .content()
                .contains("\nversion: " + version.group(1) + "\n");
    }

    private List<String> alertExpressions() throws Exception {
        var rules = secured("-n prod -s templates/monitoring.yaml").assertSuccess();
        return Pattern.compile("(?s)expr:(.*?)\n +(for|labels):")
                .matcher(rules)
                .results()
                .map(found -> found.group(1).strip().replaceAll("\\s+", " "))
                .toList();
    }

    @Test
    void twoPrimariesAreCountedInAllJobsButOnlyForThePairOfTheRelease() throws Exception {
        assertThat(alertExpressions()).contains(TWO_PRIMARIES);
    }

    @Test
    void everyOtherMetricOfTheRulesIsRestrictedToTheRelease() throws Exception {
        var expressions =
                alertExpressions().stream().filter(each -> !each.equals(TWO_PRIMARIES)).toList();

        assertThat(expressions)
                .hasSizeGreaterThan(20)
                .allSatisfy(expression -> {
                    assertThat(expression).contains("{job=\"prod/moldau\"").doesNotContain("}{");
                    var withoutLabels = expression.replaceAll("\\bby \\([\\w, ]+\\)", "");
                    assertThat(withoutLabels.replaceAll("\\w+\\{job=\"prod/moldau\"[^}]*}", ""))
                            .doesNotContain("_", "job=");
                });
    }

    @Tag(Tier.FULL)
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    image=                                                 | image is not set
                    replica=5                                              | replica
                    tls.secrets=x                                          | secrets
                    storage.size=10                                        | size
                    users[0].name=a,users[0].acls[0].group=g               | acls
                    podLabels.app=x                                        | invalid propertyName
                    nameOverride=A.b                                       | set nameOverride
                    nameOverride=on                                        | does not read the name
                    cluster.initialNodes=1                                 | a second cluster
                    settings.log\\.retention\\.ms=7d                       | use a plain number
                    replicas=2                                             | lower than cluster.initialNodes
                    scaleDown.from=3                                       | earlier scale-down
                    settings.listeners=x                                   | settings has listeners
                    tls.secret=,external.type=                             | admin.tls needs a certificate
                    cluster.tlsSecret=,cluster.tlsOptional=true            | tlsOptional would have no effect
                    monitoring.loginSecret=a,settings.admin\\.tls=false     | a password needs TLS
                    auth.adminSecret=                                      | without authentication
                    users[0].name=admin                                    | has the admin user
                    users[0].name=moldau-metrics                           | for the PodMonitor
                    topics[0].name=t,topics[0].replicationFactor=4         | more replicas than
                    objectStore.url=                                       | is tiered
                    tls.secret=                                            | open to anyone
                    external.host=kafka.example.com                        | its own advertised host
                    external.host=,external.hosts={a,b}                    | one host for each pod
                    external.type=NodePort,external.sourceRanges={10.0.0.0/8} | would not restrict
                    rack.topologyKey=example.com/row                       | would have no rack
                    backup.keySecret=                                      | need a key
                    backup.restore.id=x                                    | a restore needs
                    monitoring.podMonitor=false                            | set monitoring.podMonitor
                    networkPolicy.admin=null                               | would block Prometheus
                    """)
    void invalidValuesAreRejected(String values, String message) throws Exception {
        assertThat(secured("--set " + values).assertFailure()).contains(message);
    }
}
