package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Runs the rounds of one system under one workload, and decides which of them are warm-up.
@NullMarked
final class SystemRounds {
    private final BrokerType system;
    private final Workload workload;
    private final int limitSeconds;
    private final SteadySchedule.Systems systems;
    private final List<Result> warmupRounds = new ArrayList<>();
    private double warmupSeconds;
    private int firstMinuteRounds;
    private boolean steady;

    SystemRounds(
            BrokerType system,
            Workload workload,
            int limitSeconds,
            SteadySchedule.Systems systems) {
        this.system = system;
        this.workload = workload;
        this.limitSeconds = limitSeconds;
        this.systems = systems;
    }

    /// Returns the last round, which may have failed.
    Result warmUp() throws IOException, InterruptedException {
        return warmUp(1);
    }

    /// A system that was idle during the warm-up of another can be slower and compile again. Only
    /// new rounds can show that it is still steady.
    ///
    /// @return the last round, which may have failed
    Result warmUpAgain() throws IOException, InterruptedException {
        return steady ? warmUp(2) : warmupRounds.getLast();
    }

    private Result warmUp(int roundsMin) throws IOException, InterruptedException {
        for (int rounds = 1; ; rounds++) {
            addToWarmup(systems.runRound(system));
            steady = Warmup.whyNotSteady(warmupRounds).isEmpty();
            boolean isDone = (steady && warmupSeconds >= Warmup.FIRST_MINUTE_S) || !hasTimeLeft();
            if ((isDone && rounds >= roundsMin) || warmupRounds.getLast().failed()) {
                System.err.println(warmup().summary());
                return warmupRounds.getLast();
            }
        }
    }

    /// Within the time limit, a round in which the compilers resume is warm-up, and is repeated.
    Result measure() throws IOException, InterruptedException {
        var round = systems.runRound(system);
        while (Warmup.isCompiling(round.result()) && hasTimeLeft()) {
            addToWarmup(round);
            round = systems.runRound(system);
        }
        return round.result();
    }

    private boolean hasTimeLeft() {
        return warmupSeconds < limitSeconds;
    }

    private void addToWarmup(SteadySchedule.Round round) {
        if (warmupSeconds < Warmup.FIRST_MINUTE_S) {
            firstMinuteRounds++;
        }
        warmupRounds.add(round.result());
        warmupSeconds += round.seconds();
    }

    Warmup warmup() {
        return new Warmup(
                system.toString(),
                workload.toString(),
                steady,
                warmupSeconds,
                firstMinuteRounds,
                List.copyOf(warmupRounds));
    }
}
