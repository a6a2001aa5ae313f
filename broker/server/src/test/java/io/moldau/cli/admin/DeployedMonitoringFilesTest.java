package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.TestCommands;
import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The files in `deploy/monitoring`, and their copies in the Helm chart, match the output of
/// `moldau generate`.
class DeployedMonitoringFilesTest {
    private static final Path DIRECTORY = Checkout.path("deploy", "monitoring");
    private static final String RULES =
            """
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata:
              name: moldau
            spec:
            """;

    /// `-Dmoldau.docs.write` regenerates the file.
    private static void assertDeployed(String file, String printed) throws IOException {
        var path = DIRECTORY.resolve(file);
        if (System.getProperty("moldau.docs.write") != null) {
            Files.writeString(path, printed);
        }
        assertThat(path).content().isEqualTo(printed);
    }

    @Test
    void prometheusScrapesTheNodesOfTheComposeFile() throws IOException {
        assertDeployed(
                "prometheus.yml",
                TestCommands.outputOf(
                        "generate", "prometheus", "kafka1:9644", "kafka2:9644", "kafka3:9644"));
    }

    @Test
    void theAlertingRulesAreCurrent() throws IOException {
        assertDeployed("moldau-alerts.yml", TestCommands.outputOf("generate", "alerts"));
    }

    @Test
    void thePrometheusOperatorRulesAreCurrent() throws IOException {
        assertDeployed("rules.yaml", RULES + TestCommands.outputOf("generate", "alerts").indent(2));
    }

    @Test
    void theFilesOfTheHelmChartAreCurrent() throws IOException {
        assertDeployed(
                "../helm/moldau/files/alerts.yml", TestCommands.outputOf("generate", "alerts"));
        assertDeployed(
                "../helm/moldau/files/dashboard.json",
                TestCommands.outputOf("generate", "grafana"));
    }

    @Test
    void everyAlertIsDocumented() throws IOException {
        var alerts =
                Pattern.compile("alert: (\\w+)")
                        .matcher(TestCommands.outputOf("generate", "alerts"))
                        .results()
                        .map(found -> "| " + found.group(1) + " |")
                        .toList();

        assertThat(Checkout.path("docs", "operate", "monitoring.md")).content().contains(alerts);
    }

    @Test
    void theGrafanaDashboardIsCurrent() throws IOException {
        assertDeployed("moldau.json", TestCommands.outputOf("generate", "grafana"));
    }
}
