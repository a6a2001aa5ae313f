package io.moldau.benchmarks.compare;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The rounds of a workload on one system that are not part of the measurement.
///
/// @param steady false if the time limit or a failure ended the warm-up
/// @param firstMinuteRounds how many of the rounds started in the first minute
public record Warmup(
        String system,
        String workload,
        boolean steady,
        double seconds,
        int firstMinuteRounds,
        List<Result> rounds) {
    static final int FIRST_MINUTE_S = 60;

    private static final double JIT_PERCENT_MAX = 3;
    private static final double RATIO_MAX = 1.1;

    /// Rates, broker CPU and median end-to-end latencies. Tail latencies vary on a warm system too.
    static final String COMPARED_METRICS = ".*_per_s|broker_cpu_.*|end_to_end.*_p50_ms";

    /// Returns true if the warm-up ended steady, and the compilers did not resume in these rounds.
    public boolean isSteadyIn(List<Result> measured) {
        var type = BrokerType.valueOf(system.toUpperCase(Locale.ROOT));
        return steady
                && Spread.of(measured, type, Measurement.JIT_PERCENT).median() < JIT_PERCENT_MAX;
    }

    static boolean isCompiling(Result round) {
        return round.metrics().getOrDefault(Measurement.JIT_PERCENT, 0.0) >= JIT_PERCENT_MAX;
    }

    public List<Result> firstMinute() {
        return rounds.subList(0, firstMinuteRounds);
    }

    /// Returns why the last two rounds do not show a steady state; empty if they do.
    static Optional<String> whyNotSteady(List<Result> rounds) {
        if (rounds.getLast().failed()) {
            return Optional.of("a round failed");
        }
        if (rounds.size() < 2) {
            return Optional.of("only one round ran");
        }
        var previous = rounds.get(rounds.size() - 2).metrics();
        var last = rounds.getLast().metrics();
        double jit =
                Math.max(
                        previous.getOrDefault(Measurement.JIT_PERCENT, Double.NaN),
                        last.getOrDefault(Measurement.JIT_PERCENT, Double.NaN));
        if (Double.isNaN(jit)) {
            return Optional.of("a round was too short to measure its CPU time");
        }
        if (jit >= JIT_PERCENT_MAX) {
            return Optional.of(
                    "the JIT compilers used " + Report.number(jit) + "% of the CPU time");
        }
        for (var metric : last.keySet()) {
            double before = previous.get(metric);
            double after = last.get(metric);
            if (metric.matches(COMPARED_METRICS)
                    && Math.max(before, after) > RATIO_MAX * Math.min(before, after)) {
                return Optional.of(
                        "%s changed from %s to %s"
                                .formatted(metric, Report.number(before), Report.number(after)));
            }
        }
        return Optional.empty();
    }

    String summary() {
        var time = Math.round(seconds) + " s";
        if (steady) {
            return system + " was steady after " + time;
        }
        return "%s did NOT reach a steady state in %s: %s"
                .formatted(system, time, whyNotSteady(rounds).orElseThrow());
    }
}
