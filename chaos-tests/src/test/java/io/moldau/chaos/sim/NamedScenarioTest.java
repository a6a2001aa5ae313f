package io.moldau.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.replication.ReplicationMutant;
import io.moldau.chaos.sim.world.Mark;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.testing.Tier;
import java.util.EnumSet;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks that the simulation still reaches each rare case, and that no invariant is violated
/// there.
class NamedScenarioTest {
    /// Many times as many as any case needs on average.
    private static final int RUNS_MAX = 500;

    @ParameterizedTest
    @EnumSource
    void reachesItsCasesWithoutAViolation(NamedScenario named) {
        var missing = EnumSet.copyOf(named.marks());

        for (var runs = named.runs().limit(RUNS_MAX).iterator();
                runs.hasNext() && !missing.isEmpty(); ) {
            var result = Simulation.run(runs.next(), MutationHooks.PRODUCTION, false);
            assertThat(result.failure()).as("%s", result.scenario()).isNull();
            missing.removeAll(result.marks());
        }

        assertThat(missing).as("cases that %s runs did not reach", RUNS_MAX).isEmpty();
    }

    @ParameterizedTest
    @Tag(Tier.FULL)
    @CsvSource({
        "TRANSACTIONS_WITH_DELETE_RECORDS, FORGETS_PARTLY_DELETED_ABORTS, was never committed",
        "TRANSACTIONS_WITH_RETENTION, FORGETS_PARTLY_DELETED_ABORTS, was never committed",
        "TRANSACTIONS_WITH_DELETE_RECORDS, ABORTS_PARTLY_DELETED_TRANSACTIONS, was committed",
        "TRANSACTIONS_WITH_UNCLEAN_ELECTIONS, COMMITS_ORPHANED_TRANSACTIONS, was never committed"
    })
    void detectsAPlantedBug(NamedScenario named, RecordRemovalMutant mutant, String violation) {
        assertThat(firstFailure(named, mutant)).get().asString().contains(violation);
    }

    @ParameterizedTest
    @Tag(Tier.FULL)
    @EnumSource(names = {"SERVES_REPLACED_CONNECTIONS", "TRUSTS_OPEN_CONNECTIONS"})
    void detectsALateRequestInALaterTransaction(TransactionMutant mutant) {
        var failure = firstFailure(NamedScenario.KEPT_EPOCHS_WITH_DELAYED_REQUESTS, mutant);

        assertThat(failure).get().asString().contains("delayed");
    }

    @Test
    @Tag(Tier.FULL)
    void detectsAnElectionThatDoesNotCompareLogs() {
        var mutant = ReplicationMutant.ELECTS_THE_LAST_KNOWN_LEADER;

        var failure = firstFailure(NamedScenario.POWER_CUTS_WITH_DELETE_RECORDS, mutant);

        assertThat(failure).get().asString().contains("acknowledged record missing", "is elected");
    }

    @ParameterizedTest
    @Tag(Tier.FULL)
    @CsvSource({
        "SYNCED_POWER_CUTS_WITH_LOST_DISKS, ACKNOWLEDGES_BEFORE_THE_SYNC",
        "SYNCED_POWER_CUTS_WITH_LOST_DISKS, FOLLOWERS_ACKNOWLEDGE_BEFORE_THE_SYNC",
        "SYNCED_POWER_CUTS_WITH_TWO_REPLICAS, COMMITS_ON_AN_UNCONFIRMED_ISR"
    })
    void detectsALossInASyncedTopic(NamedScenario named, ReplicationMutant mutant) {
        assertThat(firstFailure(named, mutant)).get().asString().contains("committed");
    }

    @Test
    @Tag(Tier.FULL)
    void detectsALeaderThatIgnoresARestartOfItsFollower() {
        var mutant = ReplicationMutant.IGNORES_NODE_EPOCHS;

        var failure = firstFailure(NamedScenario.POWER_LOSSES_WITH_PARTITIONS, mutant);

        assertThat(failure).get().asString().contains("is eligible to lead");
    }

    @Test
    @Tag(Tier.FULL)
    void detectsTheDeletionOfASegmentThatABackupNeeds() {
        var mutant = BackupMutant.IGNORES_PINS;

        var failure = firstFailure(NamedScenario.BACKUPS_WHILE_TIERING_IS_DISABLED, mutant);

        assertThat(failure).get().asString().contains(mutant.violation());
    }

    private static Optional<String> firstFailure(NamedScenario named, MutationHooks mutant) {
        return named.runs()
                .limit(RUNS_MAX)
                .map(scenario -> Simulation.run(scenario, mutant, false))
                .filter(SeedResult::failed)
                .map(SeedResult::failure)
                .findFirst();
    }

    @Test
    void everyCaseHasAScenario() {
        var covered = Stream.of(NamedScenario.values()).flatMap(named -> named.marks().stream());

        assertThat(covered).contains(Mark.values());
    }
}
