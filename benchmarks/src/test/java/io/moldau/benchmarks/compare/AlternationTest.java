package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AlternationTest {
    private static final double FAILS = -1;
    private static final double UNLIMITED = Double.POSITIVE_INFINITY;

    private int seconds;
    private int warmupEndSeconds;

    /// Each round takes 10 s and has the next of the JIT shares, the last of which repeats.
    private Alternation.Trial trial(String name, double... jitPercents) {
        var next = new AtomicInteger();
        return () -> {
            seconds += 10;
            double jit = jitPercents[Math.min(next.getAndIncrement(), jitPercents.length - 1)];
            return jit == FAILS
                    ? new Result(name, "produce", Map.of(), "disk full")
                    : new Result(name, "produce", Map.of(Measurement.JIT_PERCENT, jit), "");
        };
    }

    private Rounds run(double warmup, int cycles, double duration, Alternation.Trial... trials)
            throws Exception {
        return new Alternation(warmup, cycles, duration, () -> seconds)
                .run(List.of(trials), () -> warmupEndSeconds = seconds);
    }

    private static String order(List<Result> rounds) {
        return rounds.stream().map(Result::system).collect(Collectors.joining());
    }

    @Test
    void everyOtherCycleHasTheReverseOrder() throws Exception {
        var rounds = run(0, 4, UNLIMITED, trial("A", 1), trial("B", 1), trial("C", 1));

        assertThat(rounds.warmups()).isEmpty();
        assertThat(order(rounds.results())).isEqualTo("ABC" + "CBA" + "ABC" + "CBA");
    }

    @Test
    void warmupEndsAfterThreeSuccessiveRoundsUnderThreePercent() throws Exception {
        var rounds = run(UNLIMITED, 1, UNLIMITED, trial("A", 40, 1, 1, 3, 2.9));

        assertThat(rounds.warmups()).hasSize(7);
        assertThat(warmupEndSeconds).isEqualTo(70);
        assertThat(rounds.results()).hasSize(1);
    }

    @Test
    void warmTrialLeavesMostOfTheTimeToTheOther() throws Exception {
        var rounds = run(130, 1, UNLIMITED, trial("A", 1), trial("B", 9));

        assertThat(order(rounds.warmups())).isEqualTo("ABBAAB" + "B" + "AB" + "BBB" + "A");
    }

    @Test
    void trialWhoseCompilersResumeWarmsUpAgain() throws Exception {
        var rounds = run(UNLIMITED, 1, UNLIMITED, trial("A", 1, 1, 1, 9, 1), trial("B", 9, 9, 1));

        assertThat(order(rounds.warmups())).isEqualTo("ABBAAB" + "B" + "AB" + "AAA");
    }

    @Test
    void roundsWithoutAJitShareAreNotWarm() throws Exception {
        assertThat(run(100, 1, UNLIMITED, trial("A", Double.NaN)).warmups()).hasSize(10);
    }

    @Test
    void onlyTheFirstCycleMayExceedTheDuration() throws Exception {
        assertThat(run(0, 99, 79, trial("A", 1), trial("B", 1)).results()).hasSize(6);
        assertThat(run(0, 99, 1, trial("A", 1), trial("B", 1)).results()).hasSize(2);
    }

    @Test
    void failureInTheWarmupIsTheOnlyResult() throws Exception {
        var rounds = run(UNLIMITED, 4, UNLIMITED, trial("A", 9), trial("B", 9, FAILS));

        assertThat(order(rounds.warmups())).isEqualTo("ABB");
        assertThat(Report.failures(rounds.results())).isEqualTo("FAILED B produce: disk full\n");
        assertThat(rounds.results()).hasSize(1);
    }

    @Test
    void failureInAMeasuredRoundEndsTheRun() throws Exception {
        var rounds = run(0, 4, UNLIMITED, trial("A", 1), trial("B", 1, FAILS));

        assertThat(order(rounds.results())).isEqualTo("ABB");
        assertThat(rounds.failed()).isTrue();
    }
}
