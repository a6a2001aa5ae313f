package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The files in `deploy/monitoring` match the output of `moldau generate`.
class DeployedBoardsTest {
    private static final Path FOLDER = Path.of("..", "deploy", "monitoring");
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
        var path = FOLDER.resolve(file);
        if (System.getProperty("moldau.docs.write") != null) {
            Files.writeString(path, printed);
        }
        assertThat(path).content().isEqualTo(printed);
    }

    @Test
    void prometheusScrapesTheNodesOfTheComposeFile() throws IOException {
        assertDeployed(
                "prometheus.yml",
                MeasuredNode.printed(
                        "generate", "prometheus", "kafka1:9644", "kafka2:9644", "kafka3:9644"));
    }

    @Test
    void prometheusHasTheRules() throws IOException {
        assertDeployed("moldau-alerts.yml", MeasuredNode.printed("generate", "alerts"));
    }

    @Test
    void theOperatorOfPrometheusHasTheRules() throws IOException {
        assertDeployed("rules.yaml", RULES + MeasuredNode.printed("generate", "alerts").indent(2));
    }

    @Test
    void theManualSaysWhatEachAlertMeans() throws IOException {
        var alerts =
                Pattern.compile("alert: (\\w+)")
                        .matcher(MeasuredNode.printed("generate", "alerts"))
                        .results()
                        .map(found -> "| " + found.group(1) + " |")
                        .toList();

        assertThat(Path.of("..", "docs", "operations.md")).content().contains(alerts);
    }

    @Test
    void grafanaHasTheBoard() throws IOException {
        assertDeployed("moldau.json", MeasuredNode.printed("generate", "grafana"));
    }
}
