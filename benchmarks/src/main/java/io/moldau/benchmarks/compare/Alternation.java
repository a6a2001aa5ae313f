package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/// Runs trials in cycles, each of which has one round of every trial. Every other cycle has the
/// reverse order, so that a drift of the machine's speed favors no trial.
///
/// The first cycles are warm-up. They mostly skip the trials that are warm, which leaves the time
/// to those whose code is still being compiled.
///
/// @param warmupSecondsMax the time after which no round of the warm-up starts
/// @param cyclesMax the limit on the measured cycles
/// @param measuredSecondsMax no cycle but the first starts if it would probably end later
/// @param clockSeconds a monotonic clock
@NullMarked
record Alternation(
        double warmupSecondsMax,
        int cyclesMax,
        double measuredSecondsMax,
        DoubleSupplier clockSeconds) {
    /// A trial is warm after this many successive rounds with little compilation.
    private static final int WARM_ROUNDS = 3;

    /// A warm trial runs in one of this many cycles, because other loads can deoptimize its code.
    private static final int WARM_TRIAL_PERIOD = 4;

    private static final String PROGRESS_METRICS =
            ".*_per_s|broker_cpu_.*|end_to_end.*_p(50|99)_ms|quiet_ack_p99_ms|"
                    + Measurement.JIT_PERCENT;

    /// One load on one system.
    interface Trial {
        Result runRound() throws IOException, InterruptedException;
    }

    interface Action {
        void run() throws IOException, InterruptedException;
    }

    Alternation(double warmupSecondsMax, int cyclesMax, double measuredSecondsMax) {
        this(warmupSecondsMax, cyclesMax, measuredSecondsMax, () -> System.nanoTime() / 1e9);
    }

    /// Ends at the first failure, because the state of that cluster is unknown afterwards.
    ///
    /// @param trials those that are compared with each other should be adjacent
    Rounds run(List<Trial> trials, Action afterWarmup) throws IOException, InterruptedException {
        var warmups = warmUp(trials);
        if (!warmups.isEmpty() && warmups.getLast().failed()) {
            return new Rounds(List.of(warmups.getLast()), warmups);
        }
        afterWarmup.run();
        return new Rounds(measure(trials), warmups);
    }

    private List<Result> warmUp(List<Trial> trials) throws IOException, InterruptedException {
        double start = clockSeconds.getAsDouble();
        var rounds = new ArrayList<Result>();
        var warmRounds = new HashMap<Trial, Integer>();
        Predicate<Trial> isWarm = trial -> warmRounds.getOrDefault(trial, 0) >= WARM_ROUNDS;
        for (int cycle = 0; !trials.stream().allMatch(isWarm); cycle++) {
            for (var trial : inOrder(trials, cycle)) {
                if (secondsSince(start) >= warmupSecondsMax) {
                    return rounds;
                }
                if (isWarm.test(trial) && cycle % WARM_TRIAL_PERIOD != 0) {
                    continue;
                }
                var round = runRound(trial, "warm-up", start);
                rounds.add(round);
                if (round.failed()) {
                    return rounds;
                }
                warmRounds.put(
                        trial, compiledLittle(round) ? warmRounds.getOrDefault(trial, 0) + 1 : 0);
            }
        }
        return rounds;
    }

    private static boolean compiledLittle(Result round) {
        return round.metrics().getOrDefault(Measurement.JIT_PERCENT, Double.NaN)
                < Measurement.WARM_JIT_PERCENT;
    }

    private List<Result> measure(List<Trial> trials) throws IOException, InterruptedException {
        double start = clockSeconds.getAsDouble();
        var rounds = new ArrayList<Result>();
        for (int cycle = 0; cycle < cyclesMax; cycle++) {
            if (cycle > 0 && secondsSince(start) / cycle * (cycle + 1) > measuredSecondsMax) {
                break;
            }
            for (var trial : inOrder(trials, cycle)) {
                rounds.add(runRound(trial, "round " + (cycle + 1), start));
                if (rounds.getLast().failed()) {
                    return rounds;
                }
            }
        }
        return rounds;
    }

    private static List<Trial> inOrder(List<Trial> trials, int cycle) {
        return cycle % 2 == 0 ? trials : trials.reversed();
    }

    private Result runRound(Trial trial, String phase, double start)
            throws IOException, InterruptedException {
        var round = trial.runRound();
        var line =
                new StringBuilder(
                        String.format(
                                Locale.ROOT,
                                "[%s, %.0f s] %s %s:",
                                phase,
                                secondsSince(start),
                                round.system(),
                                round.workload()));
        round.metrics()
                .forEach((name, value) -> {
                    if (name.matches(PROGRESS_METRICS)) {
                        line.append(' ').append(name).append('=').append(Report.number(value));
                    }
                });
        System.err.println(line);
        return round;
    }

    private double secondsSince(double start) {
        return clockSeconds.getAsDouble() - start;
    }
}
