package io.moldau.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.Mutant;
import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Rules;
import io.moldau.env.Invariant;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the production code violates no invariant in the simulation, and that the simulation
/// is deterministic and exercises its workloads.
class SimulationTest {
    private static final long FROM = Long.getLong("moldau.sim.from", 1_000_000);
    private static final long SEEDS = Long.getLong("moldau.sim.seeds", 2500);
    private static final long SECONDS = Long.getLong("moldau.sim.seconds", 20);

    @Test
    void losesNothingAndRecoversWhateverTheSeed() {
        // given
        var run = new SeedRun(Rules.PRODUCTION);
        long deadline = System.nanoTime() + SECONDS * 1_000_000_000;

        // when
        var failure = run.run(FROM, SEEDS, deadline);

        // then
        assertThat(failure.map(verdict -> verdict.failure() + "\n" + verdict.mix())).isEmpty();
        assertThat(run.acknowledgedRecords()).isGreaterThan(run.seeds() * 10);
        assertThat(run.leaderEpochs()).isGreaterThan(run.seeds() * 2);
        assertThat(run.acknowledgedCommits()).isGreaterThan(run.seedsWith(Subject.GROUPS) * 5);
        assertThat(run.takeovers()).isGreaterThan(run.seedsWith(Subject.GROUPS));
    }

    /// Each of these seeds once exposed a bug in the broker or in a checker.
    @ParameterizedTest
    @ValueSource(
            longs = {
                50002266, 51000550, 60000006, 60003464, 60011654, 73036412, 83147613, 84043892,
                90696365, 91072201, 91138364, 91378725, 95022500, 95255774, 102191072, 102242395
            })
    void keepsItsPromisesForSeedsThatFailedBefore(long seed) {
        var verdict =
                Simulation.run(Mix.of(seed, EnumSet.noneOf(Fault.class)), Rules.PRODUCTION, false);

        assertThat(verdict.failure()).isNull();
    }

    @Test
    void theSameSeedIsTheSameHistory() {
        for (int seed = 1; seed <= 40; seed++) {
            var mix = Mix.of(seed, EnumSet.noneOf(Fault.class));

            var once = Simulation.run(mix, Rules.PRODUCTION, false);
            var again = Simulation.run(mix, Rules.PRODUCTION, true);

            assertThat(again.traceHash()).isEqualTo(once.traceHash());
            assertThat(again.events()).isEqualTo(once.events());
            assertThat(again.trace()).isNotEmpty();
        }
    }

    @Test
    void everyFaultIsDrawnAndNoneIsForced() {
        var drawn = EnumSet.noneOf(Fault.class);
        for (int seed = 1; seed <= 200; seed++) {
            drawn.addAll(Mix.of(seed, EnumSet.noneOf(Fault.class)).faults());
        }
        assertThat(drawn).isEqualTo(EnumSet.allOf(Fault.class));
        assertThat(Mix.of(1, EnumSet.allOf(Fault.class)).faults()).isEmpty();
    }

    @Test
    void aBrokenInvariantIsAViolationEvenWhereItIsSwallowed() {
        // given
        var mistaken =
                new Rules() {
                    @Override
                    public boolean answersBeforeCommit() {
                        return CompletableFuture.runAsync(
                                        () -> Invariant.check(false, "term fell to %s", 3),
                                        Runnable::run)
                                .isDone();
                    }
                };

        // when
        var verdict = Simulation.run(Mix.of(1, EnumSet.noneOf(Fault.class)), mistaken, false);

        // then
        assertThat(verdict.failure()).contains("InvariantError: term fell to 3 at ");
    }

    /// The seed must still fail with the remaining faults.
    @Test
    void shrinksAFailureToTheFaultsThatItNeeds() {
        var mutant = Mutant.COMMITS_BELOW_MIN_ISR;
        var failure =
                LongStream.rangeClosed(1, 200)
                        .mapToObj(seed -> Mix.of(seed, EnumSet.noneOf(Fault.class)))
                        .map(mix -> Simulation.run(mix, mutant, false))
                        .filter(Verdict::failed)
                        .filter(verdict -> verdict.mix().faults().size() > 4)
                        .findFirst()
                        .orElseThrow();

        var shrunk = SeedRun.shrunk(failure, mutant);

        assertThat(shrunk.failed()).isTrue();
        assertThat(failure.mix().faults()).containsAll(shrunk.mix().faults());
        assertThat(shrunk.mix().faults().size()).isLessThan(failure.mix().faults().size());
    }

    @Test
    void aRunThatKeepsGoingNamesEverySeedThatFailed() {
        // given
        var mutant = Mutant.ANSWERS_BEFORE_COMMIT;
        var failing =
                LongStream.rangeClosed(1, 6)
                        .boxed()
                        .filter(seed ->
                                Simulation.run(Mix.of(seed, Set.of()), mutant, false).failed())
                        .toList();
        var run = new SeedRun(mutant, Set.of(), Set.of(), true);

        // when
        run.run(1, 6, System.nanoTime() + 600_000_000_000L);

        // then
        assertThat(run.failedSeeds()).hasSizeGreaterThan(1).isEqualTo(failing);
    }
}
