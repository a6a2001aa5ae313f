package io.moldau.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.Mutant;
import io.moldau.chaos.sim.world.Fault;
import io.moldau.chaos.sim.world.Mix;
import io.moldau.chaos.sim.world.Rules;
import java.util.EnumSet;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Verifies that the simulation detects each injected bug within a limited number of seeds.
class MutantTest {
    private static final int BUDGET = Integer.getInteger("moldau.mutant.seeds", 2000);

    @ParameterizedTest
    @EnumSource
    void isFoundWithinItsBudgetOfSeeds(Mutant mutant) {
        isFound(mutant, _ -> true);
    }

    @ParameterizedTest
    @EnumSource
    void isFoundInGroupsWithinItsBudgetOfSeeds(GroupMutant mutant) {
        isFound(mutant, Subject.GROUPS::isIn);
    }

    @ParameterizedTest
    @EnumSource
    void isFoundInGroupsOfConsumersWithinItsBudgetOfSeeds(ConsumerMutant mutant) {
        isFound(mutant, Subject.GROUPS::isIn);
    }

    @ParameterizedTest
    @EnumSource
    void isFoundInGroupsThatMoveWithinItsBudgetOfSeeds(MigrationMutant mutant) {
        isFound(mutant, Subject.GROUPS::isIn);
    }

    @ParameterizedTest
    @EnumSource
    void isFoundInTransactionsWithinItsBudgetOfSeeds(TransactionMutant mutant) {
        isFound(mutant, Subject.TRANSACTIONS::isIn);
    }

    /// @param mayShow selects the scenarios that can expose the bug; other seeds are skipped, but
    ///     count toward the budget
    private static void isFound(Rules mutant, Predicate<Mix> mayShow) {
        for (int seed = 1; seed <= BUDGET; seed++) {
            var mix = Mix.of(seed, EnumSet.noneOf(Fault.class));
            if (!mayShow.test(mix)) {
                continue;
            }
            var verdict = Simulation.run(mix, mutant, false);
            if (verdict.failed()) {
                System.out.printf("%-40s %5d seeds: %s%n", mutant, seed, verdict.failure());
                return;
            }
        }
        assertThat(BUDGET).as("number of seeds that did not detect %s", mutant).isZero();
    }
}
