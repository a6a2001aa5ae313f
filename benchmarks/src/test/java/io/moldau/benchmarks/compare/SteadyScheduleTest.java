package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class SteadyScheduleTest {
    private static final int ROUND_SECONDS = 25;

    private final Options options = new Options();
    private final List<BrokerType> order = new ArrayList<>();

    private static Map<String, Double> round(double rate, double jitPercent) {
        return Map.of("records_per_s", rate, Measurement.JIT_PERCENT, jitPercent);
    }

    private static List<Map<String, Double>> afterSteadyRounds(
            int count, List<Map<String, Double>> later) {
        var rounds = new ArrayList<>(Collections.nCopies(count, round(100, 1)));
        rounds.addAll(later);
        return rounds;
    }

    private String initials() {
        return order.stream()
                .map(system -> system.name().substring(0, 1))
                .collect(Collectors.joining());
    }

    private Comparison run(List<Map<String, Double>> rounds) throws Exception {
        return run(rounds, rounds);
    }

    /// Each system returns its rounds in order and then repeats the last. An empty one fails.
    private Comparison run(List<Map<String, Double>> kafka, List<Map<String, Double>> moldau)
            throws Exception {
        new CommandLine(options)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs("--steady", "--rounds=2", "--warmup-limit=300");
        return SteadySchedule.run(
                options,
                Workload.PRODUCE,
                system -> {
                    var rounds = system == BrokerType.KAFKA ? kafka : moldau;
                    var metrics =
                            rounds.get(
                                    Math.min(
                                            Collections.frequency(order, system),
                                            rounds.size() - 1));
                    order.add(system);
                    return new SteadySchedule.Round(
                            metrics.isEmpty()
                                    ? Result.failure(system, Workload.PRODUCE, "disk full")
                                    : Result.success(system, Workload.PRODUCE, metrics),
                            ROUND_SECONDS);
                });
    }

    @Test
    void systemsAlternateAfterEachHasRunForAMinute() throws Exception {
        var comparison = run(List.of(round(100, 1)));

        assertThat(initials()).isEqualTo("KKK" + "MMM" + "KK" + "KMKM");
        assertThat(comparison.results()).hasSize(4);
    }

    @Test
    void systemThatSlowedDownWhileItWaitedWarmsUpAgain() throws Exception {
        var kafka =
                afterSteadyRounds(
                        3, List.of(round(55, 17), round(75, 5), round(60, 2), round(100, 1)));

        var comparison = run(kafka, List.of(round(200, 1)));

        var measured = comparison.phases().getFirst();
        assertThat(measured.spread(BrokerType.KAFKA, "records_per_s").format()).isEqualTo("100");
        assertThat(measured.label()).isEqualTo("Steady state");
    }

    @Test
    void roundInWhichTheCompilersResumeIsRepeated() throws Exception {
        var comparison =
                run(
                        afterSteadyRounds(6, List.of(round(60, 3), round(100, 1))),
                        afterSteadyRounds(3, List.of(round(60, 20), round(100, 1))));

        assertThat(initials()).endsWith("KMM" + "KKM");
        assertThat(comparison.results())
                .extracting(result -> result.metrics().get("records_per_s"))
                .containsExactly(100.0, 100.0, 100.0, 100.0);
        assertThat(comparison.warmups())
                .extracting(Warmup::summary)
                .containsExactly("kafka was steady after 150 s", "moldau was steady after 100 s");
    }

    @Test
    void warmupNeedsTwoRoundsUnderThreePercentOfCompilation() throws Exception {
        var comparison =
                run(List.of(round(100, 40), round(100, 1), round(100, 3), round(100, 2.9)));

        assertThat(comparison.warmups().getLast().summary())
                .isEqualTo("moldau was steady after 125 s");
    }

    @Test
    void warmupNeedsTwoRoundsWithinTenPercent() throws Exception {
        var comparison =
                run(
                        List.of(
                                round(50, 1),
                                round(100, 1),
                                round(111, 1),
                                round(100, 1),
                                round(109, 1)));

        assertThat(comparison.warmups().getLast().rounds()).hasSize(5);
    }

    @Test
    void firstMinuteIsReportedSeparately() throws Exception {
        var comparison = run(List.of(round(100, 50), round(300, 30), round(200, 9), round(900, 1)));

        assertThat(
                        SteadyReport.render(comparison, "command", Map.of("commit", "abc123"))
                                .replaceAll(" +", " "))
                .contains(
                        "Commit abc123",
                        "| Steady state | `records_per_s` | 900 | 900 | 1.00 |",
                        "| First minute | `records_per_s` | 200 (100 to 300) |");
    }

    @Test
    void resultAfterTheTimeLimitIsNotCalledSteady() throws Exception {
        var comparison = run(List.of(round(100, 8)));

        assertThat(SteadyReport.render(comparison, "command", Map.of()))
                .contains(
                        "moldau did NOT reach a steady state in 300 s: the JIT compilers used 8.00%",
                        "| Not steady")
                .doesNotContain("Steady state");
    }

    @Test
    void resultIsNotCalledSteadyIfTheCompilersResume() throws Exception {
        var comparison = run(afterSteadyRounds(5, List.of(round(100, 8))), List.of(round(100, 1)));

        assertThat(comparison.warmups()).allMatch(Warmup::steady);
        assertThat(comparison.phases().getFirst().label()).isEqualTo("Not steady");
    }

    @Test
    void roundsWithoutCompilerTimeAreNotSteady() throws Exception {
        assertThat(run(List.of(Map.of("records_per_s", 100.0))).warmups())
                .noneMatch(Warmup::steady);
    }

    @Test
    void failedRoundEndsTheWorkload() throws Exception {
        var comparison = run(List.of(round(100, 1), Map.of()));

        assertThat(order).hasSize(2);
        assertThat(SteadyReport.render(comparison, "command", Map.of()))
                .contains("FAILED kafka produce: disk full");
    }

    @Test
    void failedRoundOfTheSecondWarmupEndsTheWorkload() throws Exception {
        var comparison = run(afterSteadyRounds(3, List.of(Map.of())), List.of(round(100, 1)));

        assertThat(initials()).isEqualTo("KKKMMMK");
        assertThat(SteadyReport.render(comparison, "command", Map.of()))
                .contains("FAILED kafka produce: disk full");
    }
}
