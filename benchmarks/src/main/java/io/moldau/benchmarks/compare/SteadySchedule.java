package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Decides which system runs the next round: warms up one after the other, warms up again those
/// that waited, and then alternates.
final class SteadySchedule {
    /// @param seconds the time of the round, without the start of the cluster and the removal of
    ///   files
    record Round(Result result, double seconds) {}

    interface Systems {
        Round runRound(BrokerType system) throws IOException, InterruptedException;
    }

    private SteadySchedule() {}

    /// Ends at the first failure, because the state of that cluster is unknown afterwards.
    static Comparison run(Options options, Workload workload, Systems systems)
            throws IOException, InterruptedException {
        var started = new ArrayList<SystemRounds>();
        var results = runRounds(options, workload, systems, started);
        return new Comparison(
                workload, started.stream().map(SystemRounds::warmup).toList(), results);
    }

    /// @param started receives each system when its warm-up begins
    private static List<Result> runRounds(
            Options options, Workload workload, Systems systems, List<SystemRounds> started)
            throws IOException, InterruptedException {
        for (var type : options.systems) {
            var system = new SystemRounds(type, workload, options.warmupLimitSeconds, systems);
            started.add(system);
            var last = system.warmUp();
            if (last.failed()) {
                return List.of(last);
            }
        }
        for (var system : started.subList(0, started.size() - 1)) {
            var last = system.warmUpAgain();
            if (last.failed()) {
                return List.of(last);
            }
        }
        var results = new ArrayList<Result>();
        for (int round = 0; round < options.measuredRounds(); round++) {
            for (var system : started) {
                results.add(system.measure());
                if (results.getLast().failed()) {
                    return results;
                }
            }
        }
        return results;
    }
}
