package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.check.HistoryCheckResult;
import io.moldau.chaos.check.HistoryCheckResult.Recovery;
import io.moldau.chaos.check.HistoryCheckResult.UnavailableInterval;
import io.moldau.chaos.report.MemberTotals;
import io.moldau.chaos.report.RunReport;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.Outage;
import io.moldau.chaos.timeline.Outage.Service;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ChaosRunJsonTest {
    private static final long SECOND = 1_000_000_000L;

    private static RunReport report(Map<String, Long> anomalies, List<String> problems) {
        return report(anomalies, problems, Optional.empty());
    }

    private static RunReport report(
            Map<String, Long> anomalies, List<String> problems, Optional<MemberTotals> members) {
        var checkResult =
                new HistoryCheckResult(
                        List.of(),
                        anomalies,
                        Map.of("send", Map.of("ok", 41L, "info", 2L), "poll", Map.of("ok", 7L)),
                        300,
                        299,
                        1,
                        List.of(new UnavailableInterval(4, SECOND, 3 * SECOND + SECOND / 4)),
                        List.of(new Recovery(0, SECOND), new Recovery(1, 2 * SECOND)));
        var info =
                new RunReport.RunInfo(
                        "Moldau 0.1.0",
                        42,
                        3,
                        Instant.EPOCH,
                        Duration.ofSeconds(61),
                        "moldau chaos run --target-name 'a \"good\" one'",
                        List.of("assign"),
                        List.of("Java 4.4.0 with idempotence"),
                        List.of("disk-full: no\nreason"),
                        Optional.empty(),
                        Optional.empty(),
                        members);
        var faults =
                List.of(
                        new FaultSpan("partition", "node 1", SECOND, 2 * SECOND, ""),
                        new FaultSpan("kill", "node 1", SECOND, 2 * SECOND, ""),
                        new FaultSpan("kill", "node 2", SECOND, 2 * SECOND, ""));
        var outages =
                List.of(
                        new Outage(Service.WRITES, "probe-0", 0, 4 * SECOND),
                        new Outage(Service.WRITES, "probe-1", 3 * SECOND, 9 * SECOND),
                        new Outage(Service.COMMITS, "chaos-probe-0", SECOND, 2 * SECOND));
        return new RunReport(info, faults, List.of(), List.of(), outages, checkResult, problems);
    }

    @Test
    void formatsTheReportAsOneLine() {
        // given
        var result =
                new ChaosRun.Result(
                        report(Map.of("lost-write", 1L), List.of("x")), "never", 3 * SECOND);

        // when
        var line = ChaosRunJson.of(result);

        // then
        assertThat(line)
                .isEqualTo(
                        "{\"broker\":\"Moldau 0.1.0\",\"seed\":42,\"nodes\":3,\"seconds\":61,"
                                + "\"passed\":false,\"faultCounts\":{\"kill\":2,\"partition\":1},"
                                + "\"operations\":{\"poll\":{\"ok\":7},\"send\":{\"info\":2,\"ok\":41}},"
                                + "\"acknowledged\":300,\"read\":299,\"unseen\":1,"
                                + "\"anomalies\":{\"lost-write\":1},"
                                + "\"worstUnavailabilityS\":2.250,"
                                + "\"writeUnavailabilityS\":{\"kill\":3.000,\"partition\":3.000},"
                                + "\"commitUnavailabilityS\":{\"kill\":1.000,\"partition\":1.000},"
                                + "\"recoveryP50S\":1.000,"
                                + "\"recoveryP99S\":2.000,\"recoveryMaxS\":2.000,"
                                + "\"longestStallS\":3.000,"
                                + "\"isrRecovery\":\"never\",\"clients\":[\"Java 4.4.0 with idempotence\"],\"problems\":[\"x\"],"
                                + "\"skipped\":[\"disk-full: no\\nreason\"],"
                                + "\"replay\":\"moldau chaos run --target-name 'a \\\"good\\\" one'\"}");
    }

    @Test
    void includesTheMemberChanges() {
        var totals =
                new MemberTotals(new TreeMap<>(Map.of("join", 2)), 5, List.of(1, 2, 4), List.of(3));
        var report = report(Map.of(), List.of(), Optional.of(totals));

        assertThat(ChaosRunJson.of(new ChaosRun.Result(report, "", 0)))
                .contains(
                        "\"memberChanges\":{\"completed\":{\"join\":2},\"failedAttempts\":5,"
                                + "\"voters\":[1,2,4],\"observers\":[3]}");
    }

    @Test
    void aRunWithoutAnomaliesOrProblemsPasses() {
        assertThat(ChaosRunJson.of(new ChaosRun.Result(report(Map.of(), List.of()), "", 0)))
                .contains("\"passed\":true")
                .contains("\"anomalies\":{}")
                .contains("\"problems\":[]");
    }
}
