package io.moldau.chaos.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Evaluates the alerts of a pair with promtool, because their causes take minutes.
@Tag(Tier.FULL)
class PairAlertsIT {
    private static final String TESTS =
            """
            rule_files: [alerts.yml]
            tests:
              - interval: 1m
                input_series:
                  - {series: 'moldau_pair_role{link="ok",pair_id="1",cluster_id="a",role="primary",instance="1"}', values: 1x5}
                  - {series: 'moldau_pair_role{link="ok",pair_id="1",cluster_id="a",role="primary",instance="2"}', values: 1x5}
                  - {series: 'moldau_pair_role{link="ok",pair_id="1",cluster_id="b",role="standby"}', values: 1x5}
                  - {series: 'moldau_pair_copy_age_seconds{link="ok",cluster_id="a"}', values: 40x5}
                  - {series: 'moldau_pair_copy_age_seconds{link="down",cluster_id="c"}', values: 0+60x5}
                  - {series: 'moldau_pair_role{link="lost",pair_id="2",cluster_id="d",role="fenced"}', values: 1x5}
                  - {series: 'moldau_pair_role{link="split",pair_id="3",cluster_id="e",role="primary"}', values: 1x5}
                  - {series: 'moldau_pair_role{link="split",pair_id="3",cluster_id="f",role="primary"}', values: 1x5}
                promql_expr_test:
                  - expr: count by (alertname, link) (ALERTS{alertstate="firing",link!=""})
                    eval_time: 5m
                    exp_samples:
                      - {labels: '{alertname="MoldauStandbyStale",link="down"}', value: 1}
                      - {labels: '{alertname="MoldauClusterFenced",link="lost"}', value: 1}
                      - {labels: '{alertname="MoldauTwoPrimaries",link="split"}', value: 1}
            """;

    @Test
    void eachAlertFiresOnlyForItsCause(@TempDir Path directory) throws Exception {
        PrometheusProcess.assumeInstalled();
        Files.copy(
                AcceptanceSupport.checkout().resolve("deploy/monitoring/moldau-alerts.yml"),
                directory.resolve("alerts.yml"));
        Files.writeString(directory.resolve("tests.yml"), TESTS);

        var process =
                new ProcessBuilder("promtool", "test", "rules", "tests.yml")
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();

        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
