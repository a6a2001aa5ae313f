package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Decides which system runs the next round: warms up one after the other, then alternates.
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
        var warmups = new ArrayList<Warmup>();
        for (var system : options.systems) {
            var warmup = warmUp(options.warmupLimitSeconds, workload, systems, system);
            System.err.println(warmup.summary());
            warmups.add(warmup);
            if (warmup.rounds().getLast().failed()) {
                return new Comparison(workload, warmups, List.of(warmup.rounds().getLast()));
            }
        }
        var results = new ArrayList<Result>();
        for (int round = 0; round < options.measuredRounds(); round++) {
            for (var system : options.systems) {
                results.add(systems.runRound(system).result());
                if (results.getLast().failed()) {
                    return new Comparison(workload, warmups, results);
                }
            }
        }
        return new Comparison(workload, warmups, results);
    }

    private static Warmup warmUp(
            int limitSeconds, Workload workload, Systems systems, BrokerType system)
            throws IOException, InterruptedException {
        var rounds = new ArrayList<Result>();
        double seconds = 0;
        int firstMinuteRounds = 0;
        while (true) {
            if (seconds < Warmup.FIRST_MINUTE_S) {
                firstMinuteRounds++;
            }
            var round = systems.runRound(system);
            rounds.add(round.result());
            seconds += round.seconds();
            boolean steady = Warmup.whyNotSteady(rounds).isEmpty();
            if ((steady && seconds >= Warmup.FIRST_MINUTE_S)
                    || seconds >= limitSeconds
                    || round.result().failed()) {
                return new Warmup(
                        system.toString(),
                        workload.toString(),
                        steady,
                        seconds,
                        firstMinuteRounds,
                        rounds);
            }
        }
    }
}
