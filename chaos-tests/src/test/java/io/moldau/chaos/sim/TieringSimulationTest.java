package io.moldau.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Runs the simulation's seeds that have tiered storage.
class TieringSimulationTest {
    private static final int SEEDS = 30;

    @Test
    void losesNoRecordsAndEmptiesTheStore() {
        var results =
                LongStream.iterate(1, seed -> seed + 1)
                        .mapToObj(seed -> Scenario.of(seed, Set.of()))
                        .filter(Scenario::hasTiering)
                        .limit(SEEDS)
                        .map(scenario -> Simulation.run(scenario, MutationHooks.PRODUCTION, false))
                        .toList();

        assertThat(
                        results.stream()
                                .filter(SeedResult::failed)
                                .map(result ->
                                        "seed %s: %s"
                                                .formatted(
                                                        result.scenario().seed(),
                                                        result.failure())))
                .isEmpty();
        assertThat(results)
                .as("a partition whose index has more than one level")
                .anyMatch(result -> result.uploads() > 16 * result.scenario().partitions());
    }
}
