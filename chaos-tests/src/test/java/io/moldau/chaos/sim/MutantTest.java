package io.moldau.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.CompactionMutant;
import io.moldau.broker.replication.ReplicationMutant;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.env.Disk;
import io.moldau.env.sim.SimDisk;
import io.moldau.testing.PlantedJournalBug;
import io.moldau.testing.Tier;
import java.util.EnumSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/// Verifies that the simulation detects each injected bug within a limited number of seeds.
@Tag(Tier.NIGHT)
class MutantTest {
    private static final int SEED_BUDGET = Integer.getInteger("moldau.mutant.seeds", 2000);

    @ParameterizedTest
    @EnumSource(
            mode = Mode.EXCLUDE,
            names = {
                "IGNORES_NODE_EPOCHS",
                "COMMITS_ON_AN_UNCONFIRMED_ISR"
            }) // In NamedScenarioTest.
    void detectsReplicationMutant(ReplicationMutant mutant) {
        assertDetected(mutant, _ -> true);
    }

    @ParameterizedTest
    @EnumSource
    void detectsJournalMutant(PlantedJournalBug bug) {
        var mutant =
                new MutationHooks() {
                    @Override
                    public Disk disk(SimDisk disk) {
                        return bug.plant(disk);
                    }

                    @Override
                    public String toString() {
                        return bug.name();
                    }
                };
        assertDetected(mutant, Scenario::flushesBeforeAck);
    }

    @ParameterizedTest
    @EnumSource
    void detectsClassicGroupMutant(ClassicGroupMutant mutant) {
        assertDetected(mutant, OptionalWorkload.GROUPS::isIn);
    }

    @ParameterizedTest
    @EnumSource
    void detectsConsumerGroupMutant(ConsumerGroupMutant mutant) {
        assertDetected(mutant, OptionalWorkload.GROUPS::isIn);
    }

    @ParameterizedTest
    @EnumSource
    void detectsStreamsGroupMutant(StreamsGroupMutant mutant) {
        assertDetected(mutant, OptionalWorkload.STREAMS_GROUPS::isIn);
    }

    @ParameterizedTest
    @EnumSource
    void detectsMigrationMutant(MigrationMutant mutant) {
        assertDetected(mutant, OptionalWorkload.GROUPS::isIn);
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "TRUSTS_OPEN_CONNECTIONS") // In NamedScenarioTest.
    void detectsTransactionMutant(TransactionMutant mutant) {
        assertDetected(mutant, OptionalWorkload.TRANSACTIONS::isIn);
    }

    @ParameterizedTest
    @EnumSource
    void detectsFenceMutant(FenceMutant mutant) {
        assertThat(assertDetected(mutant, mutant::canExpose)).contains(mutant.violation());
    }

    @ParameterizedTest
    @EnumSource(names = "FORGETS_PARTLY_DELETED_ABORTS") // NamedScenarioTest has the others.
    void detectsRecordRemovalMutant(RecordRemovalMutant mutant) {
        assertDetected(
                mutant,
                scenario -> scenario.transactionalProducers() > 0 && scenario.mayRemoveRecords());
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "SKIPS_MARKERS",
                "COMMITS_INSTEAD_OF_ABORTING",
                "LOSES_TRANSACTION_INDEXES",
                "DROPS_OFFSETS"
            })
    void detectsTransactionMutantDespiteRemovedRecords(TransactionMutant mutant) {
        assertDetected(
                mutant,
                scenario ->
                        scenario.transactionalProducers() > 0
                                && scenario.allowsUncleanElections()
                                && scenario.has(SimFault.DELETION));
    }

    @ParameterizedTest
    @EnumSource(names = "IGNORES_ABSENT_REPLICAS")
    void detectsCompactionMutantDespitePartialFailures(CompactionMutant mutant) {
        assertDetected(
                mutant, scenario -> scenario.hasCompaction() && scenario.hasPartialFailures());
    }

    @ParameterizedTest
    @EnumSource
    void detectsImpairmentMutant(ImpairmentMutant mutant) {
        assertDetected(mutant, OptionalWorkload.LASTING_FAULT::isIn);
    }

    @ParameterizedTest
    @EnumSource
    void detectsBalancerMutant(BalancerMutant mutant) {
        assertDetected(mutant, Scenario::hasNearlyFullDisks);
    }

    @ParameterizedTest
    @EnumSource
    void detectsCompactionMutant(CompactionMutant mutant) {
        assertDetected(mutant, OptionalWorkload.COMPACTION::isIn);
    }

    @ParameterizedTest
    @EnumSource
    void detectsTieringMutant(TieringMutant mutant) {
        assertThat(assertDetected(mutant, OptionalWorkload.TIERING::isIn))
                .contains(mutant.violation());
    }

    @ParameterizedTest
    @EnumSource(mode = Mode.EXCLUDE, names = "IGNORES_PINS") // In NamedScenarioTest.
    void detectsBackupMutant(BackupMutant mutant) {
        assertThat(assertDetected(mutant, OptionalWorkload.BACKUPS::isIn))
                .contains(mutant.violation());
    }

    @ParameterizedTest
    @EnumSource
    void detectsTimerMutant(TimerMutant mutant) {
        assertThat(assertDetected(mutant, _ -> true)).contains("has not responded to the");
    }

    /// Returns the first failure.
    ///
    /// @param canExpose selects the scenarios that can expose the bug; other seeds are skipped, but
    ///   count toward the budget
    private static String assertDetected(MutationHooks mutant, Predicate<Scenario> canExpose) {
        for (int seed = 1; seed <= SEED_BUDGET; seed++) {
            var scenario = Scenario.of(seed, EnumSet.noneOf(SimFault.class));
            if (!canExpose.test(scenario)) {
                continue;
            }
            var result = Simulation.run(scenario, mutant, false);
            if (result.failed()) {
                System.out.printf("%-40s %5d seeds: %s%n", mutant, seed, result.failure());
                return result.failure();
            }
        }
        throw new AssertionError("%s seeds did not detect %s".formatted(SEED_BUDGET, mutant));
    }
}
