package io.moldau.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.sim.world.BackupCounts;
import io.moldau.chaos.sim.world.BackupStep;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.testing.Tier;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the simulation's seeds that have backups.
class BackupSimulationTest {
    private static final int COVERAGE_SEEDS_MAX = 1_000;

    @Test
    void everyListedBackupIsRestored() {
        List<Predicate<Scenario>> kinds =
                List.of(
                        Scenario::hasTiering,
                        Scenario::hasCompaction,
                        scenario -> scenario.transactionalProducers() > 0);

        var results =
                kinds.stream()
                        .map(kind -> run(scenarios().filter(kind).findFirst().orElseThrow()))
                        .toList();

        assertThat(results).allMatch(result -> result.backupCounts().restores() >= 2);
    }

    @Test
    @Tag(Tier.FULL)
    void nodesAreKilledAndTheStoreFailsAtEveryStep() {
        var counts = new BackupCounts();
        var steps = List.of(BackupStep.values());
        var requests = steps.stream().filter(BackupStep::isStoreRequest).toList();

        scenarios()
                .limit(COVERAGE_SEEDS_MAX)
                .takeWhile(_ ->
                        counts.kills().size() < steps.size()
                                || counts.storeFailures().size() < requests.size())
                .forEach(scenario -> counts.add(run(scenario).backupCounts()));

        assertThat(counts.kills()).containsOnlyKeys(steps);
        assertThat(counts.storeFailures()).containsOnlyKeys(requests);
    }

    @Test
    @Tag(Tier.FULL)
    void findsANewReplicaThatKnowsTheProducersOfRestoredBatches() {
        var mutant = BackupMutant.REBUILDS_FOREIGN_PRODUCERS;

        var failure =
                scenarios()
                        .limit(COVERAGE_SEEDS_MAX)
                        .map(scenario -> Simulation.run(scenario, mutant, false))
                        .filter(SeedResult::failed)
                        .map(SeedResult::failure)
                        .findFirst();

        assertThat(failure).get().asString().contains(mutant.violation());
    }

    private static Stream<Scenario> scenarios() {
        return LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> Scenario.of(seed, Set.of()))
                .filter(Scenario::hasBackups);
    }

    private static SeedResult run(Scenario scenario) {
        var result = Simulation.run(scenario, MutationHooks.PRODUCTION, false);
        assertThat(result.failure()).as("seed %s", scenario.seed()).isNull();
        return result;
    }
}
