package io.moldau.benchmarks.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("full")
@EnabledOnOs(OS.LINUX)
class LargeQuorumRunTest {
    private static final int NODES = 8;

    @Test
    void aSmallClusterPassesEveryPhaseAndNoHealthyNodeIsFenced(@TempDir Path home)
            throws Exception {
        var options = new LargeQuorumOptions();
        new CommandLine(options)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(
                        "--rates=50",
                        "--warmup=1",
                        "--duration=2",
                        "--topics=5",
                        "--pause=4",
                        "--voter-jvm=-XX:TieredStopAtLevel=1",
                        "--observer-jvm=-XX:TieredStopAtLevel=1");
        var metrics = new HashMap<String, Double>();

        try (var cluster = new HostedCluster(options, NODES, home)) {
            new LargeQuorumRun(options, NODES, cluster, System.err::println, metrics::put).run();
        }

        assertThat(metrics)
                .containsKeys("join_s", "topic_ms", "kill_fenced_s", "pause_resumed_s", "restart_s")
                .containsEntry("commit_at_50_failures", 0.0)
                .containsEntry("join_healthy_fenced", 0.0)
                .containsEntry("commits_healthy_fenced", 0.0)
                .containsEntry("topics_healthy_fenced", 0.0)
                .containsEntry("kill_healthy_fenced", 0.0)
                .containsEntry("pause_healthy_fenced", 0.0)
                .containsEntry("restart_healthy_fenced", 0.0);
        assertThat(metrics.get("commit_at_50_controller_sent_bytes")).isPositive();
    }
}
