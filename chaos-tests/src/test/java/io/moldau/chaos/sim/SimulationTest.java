package io.moldau.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.ReplicationMutant;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.env.Invariant;
import io.moldau.testing.Tier;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the production code violates no invariant in the simulation, and that the simulation
/// is deterministic and exercises its workloads.
class SimulationTest {
    private static final long FROM = Long.getLong("moldau.sim.from", 1_000_000);
    private static final long SEEDS = Long.getLong("moldau.sim.seeds", 100);

    /// Only the search through new seeds has a time limit.
    private static final long SECONDS = Long.getLong("moldau.sim.seconds", Integer.MAX_VALUE);

    @Test
    void losesNoDataAndRecoversForEverySeed() {
        // given
        var runner = new SeedRunner(MutationHooks.PRODUCTION);
        long deadline = System.nanoTime() + SECONDS * 1_000_000_000;

        // when
        var failure = runner.run(FROM, SEEDS, deadline);

        // then
        assertThat(failure.map(result -> result.failure() + "\n" + result.scenario())).isEmpty();
        assertThat(runner.acknowledgedRecords()).isGreaterThan(runner.seeds() * 10);
        assertThat(runner.leaderEpochs()).isGreaterThan(runner.seeds() * 2);
        assertThat(runner.acknowledgedCommits())
                .isGreaterThan(runner.seedsWith(OptionalWorkload.GROUPS) * 5);
        assertThat(runner.balancerMoves())
                .isGreaterThan(runner.seedsWith(OptionalWorkload.BALANCER));
        assertThat(runner.uploads()).isGreaterThan(runner.seedsWith(OptionalWorkload.TIERING) * 5);
        assertThat(runner.takeovers()).isGreaterThan(runner.seedsWith(OptionalWorkload.GROUPS));
    }

    @Test
    void reportsAViolationThatACheckerThrowsInTheCallbackOfAFuture() {
        var runner = new SeedRunner(TransactionMutant.ACCEPTS_ANY_FIRST_SEQUENCE);

        var failure = runner.run(1, 300, System.nanoTime() + SECONDS * 1_000_000_000);

        assertThat(failure.orElseThrow().failure()).contains("before the batch with sequence 0");
    }

    /// In this seed, a follower joins the ISR before it has fetched the marker.
    @Test
    void newLeadersMarkerIsNotTakenForTheLostRecordAtItsOffset() {
        var scenario = Scenario.of(720_270_110_007_342L, Set.of());

        assertThat(Simulation.run(scenario, MutationHooks.PRODUCTION, false).failure()).isNull();
    }

    @Test
    void sameSeedProducesSameHistory() {
        for (int seed = 1; seed <= 40; seed++) {
            var scenario = Scenario.of(seed, EnumSet.noneOf(SimFault.class));

            var once = Simulation.run(scenario, MutationHooks.PRODUCTION, false);
            var again = Simulation.run(scenario, MutationHooks.PRODUCTION, true);

            assertThat(again.traceHash()).isEqualTo(once.traceHash());
            assertThat(again.events()).isEqualTo(once.events());
            assertThat(again.trace()).isNotEmpty();
        }
    }

    @Test
    void everyFaultIsDrawnAndCanBeExcluded() {
        var drawn = EnumSet.noneOf(SimFault.class);
        for (int seed = 1; seed <= 200; seed++) {
            drawn.addAll(Scenario.of(seed, EnumSet.noneOf(SimFault.class)).faults());
        }
        assertThat(drawn).isEqualTo(EnumSet.allOf(SimFault.class));
        assertThat(Scenario.of(1, EnumSet.allOf(SimFault.class)).faults()).isEmpty();
    }

    @Test
    void reportsInvariantErrorEvenIfItIsSwallowed() {
        // given
        var faultyHooks =
                new MutationHooks() {
                    @Override
                    public boolean acknowledgesBeforeCommit() {
                        return CompletableFuture.runAsync(
                                        () -> Invariant.check(false, "term fell to %s", 3),
                                        Runnable::run)
                                .isDone();
                    }
                };

        // when
        var result =
                Simulation.run(Scenario.of(1, EnumSet.noneOf(SimFault.class)), faultyHooks, false);

        // then
        assertThat(result.failure()).contains("InvariantError: term fell to 3 at ");
    }

    /// The seed must still fail with the remaining faults.
    @Test
    @Tag(Tier.FULL)
    void shrinksAFailureToTheFaultsThatItNeeds() {
        var mutant = ReplicationMutant.COMMITS_BELOW_MIN_ISR;
        var failure =
                LongStream.rangeClosed(1, 200)
                        .mapToObj(seed -> Scenario.of(seed, EnumSet.noneOf(SimFault.class)))
                        .map(scenario -> Simulation.run(scenario, mutant, false))
                        .filter(SeedResult::failed)
                        .filter(result -> result.scenario().faults().size() > 4)
                        .findFirst()
                        .orElseThrow();

        var shrunk = SeedRunner.shrink(failure, mutant);

        assertThat(shrunk.failed()).isTrue();
        assertThat(failure.scenario().faults()).containsAll(shrunk.scenario().faults());
        assertThat(shrunk.scenario().faults().size())
                .isLessThan(failure.scenario().faults().size());
    }

    @Test
    void keepGoingListsEveryFailedSeed() {
        // given
        var mutant = ReplicationMutant.ACKNOWLEDGES_BEFORE_COMMIT;
        var failing =
                LongStream.rangeClosed(1, 6)
                        .boxed()
                        .filter(seed ->
                                Simulation.run(Scenario.of(seed, Set.of()), mutant, false).failed())
                        .toList();
        var runner = new SeedRunner(mutant, Set.of(), Set.of(), true);

        // when
        runner.run(1, 6, System.nanoTime() + 600_000_000_000L);

        // then
        assertThat(runner.failedSeeds()).hasSizeGreaterThan(1).isEqualTo(failing);
    }
}
