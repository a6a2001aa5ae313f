package io.moldau.benchmarks.compare;

import java.util.List;
import java.util.Map;

/// The outcome of one run of a workload.
///
/// @param metrics the measured values in display order; empty if the run failed
/// @param error the reason for the failure; empty if the run succeeded
public record Result(String system, String workload, Map<String, Double> metrics, String error) {
    static Result success(BrokerType system, Workload workload, Map<String, Double> metrics) {
        return new Result(system.toString(), workload.toString(), metrics, "");
    }

    static Result failure(BrokerType system, Workload workload, String error) {
        return new Result(system.toString(), workload.toString(), Map.of(), error);
    }

    /// Returns the values of a metric in the order of the rounds.
    public static double[] values(
            List<Result> rounds, String system, String workload, String metric) {
        return rounds.stream()
                .filter(round -> round.system.equals(system) && round.workload.equals(workload))
                .filter(round -> round.metrics.containsKey(metric))
                .mapToDouble(round -> round.metrics.get(metric))
                .toArray();
    }

    boolean failed() {
        return !error.isEmpty();
    }
}
