package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.check.HistoryCheckFormatter;
import io.moldau.chaos.check.HistoryFileChecker;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.RunClock;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the default workloads against three nodes, kills one node, and expects a history without
/// anomalies.
///
/// System properties: `moldau.workload.seconds` (20), `moldau.workload.rate` (500).
@Tag(Tier.NIGHT)
class WorkloadIT {
    private static final int SECONDS = Integer.getInteger("moldau.workload.seconds", 20);
    private static final int RATE = Integer.getInteger("moldau.workload.rate", 500);

    @Test
    void historyHasNoAnomaliesAfterANodeIsKilled() throws IOException {
        // given
        var directory =
                Files.createDirectories(
                        AcceptanceSupport.workDirectory().resolve("workload-history"));
        WorkloadResult result;
        var faults = new ArrayList<FaultSpan>();
        try (var cluster =
                AcceptanceSupport.startCluster(
                        "workload", 3, "group.initial.rebalance.delay.ms=0")) {
            var clock = RunClock.start();
            try (var workload = Workload.start(config(cluster.bootstrap(), directory), clock)) {
                // when
                Threads.pause(Duration.ofSeconds(SECONDS / 3));
                assertThat(workload.crashOne(7)).isNotEmpty();
                long startNanos = clock.nanos();
                cluster.node(2).kill();
                Threads.pause(Duration.ofSeconds(SECONDS / 3));
                cluster.node(2).start();
                faults.add(new FaultSpan("kill", "node 2", startNanos, clock.nanos(), ""));
                workload.recordFault(faults.getFirst());
                Threads.pause(Duration.ofSeconds(SECONDS / 3));
                result = workload.finish(Duration.ofSeconds(90));
            }
        }

        // then
        var checkResult =
                HistoryFileChecker.check(result.history(), result.metadataHistory(), faults);
        HistoryCheckFormatter.of(checkResult).forEach(System.out::println);
        result.skipped().forEach(System.out::println);
        assertThat(checkResult.anomalies()).isEmpty();
        assertThat(result.finalReadComplete()).isTrue();
        assertThat(checkResult.acknowledgedRecords()).isGreaterThan((long) RATE * SECONDS / 10);
        assertThat(checkResult.operations()).containsKeys("send", "poll", "assign", "subscribe");
        assertThat(checkResult.operations()).containsKeys("create-topic", "describe-topic");
    }

    private static WorkloadConfig config(String bootstrap, Path directory) {
        return new WorkloadConfig(
                bootstrap,
                directory,
                7,
                RATE,
                1,
                6,
                (short) 3,
                Map.of("min.insync.replicas", "2"),
                WorkloadKind.defaults(),
                Map.of(),
                false);
    }
}
