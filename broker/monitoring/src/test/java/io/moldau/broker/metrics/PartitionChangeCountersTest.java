package io.moldau.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.PossibleLoss;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionChangeCountersTest {
    private final PartitionChangeCounters changes = new PartitionChangeCounters(1);

    private static PartitionImage ledBy(int leader, Integer... isr) {
        return new PartitionImage(
                leader, 0, 0, List.of(1, 2, 3), List.of(isr), List.of(), List.of());
    }

    private void change(PartitionImage before, PartitionImage after, boolean isController) {
        changes.compare(List.of(before), List.of(after), isController, false);
    }

    @Test
    void theLeaderCountsIsrShrinksAndExpansions() {
        // when
        change(ledBy(1, 1, 2, 3), ledBy(1, 1), false);
        change(ledBy(1, 1), ledBy(1, 1, 2), false);
        change(ledBy(1, 1, 2), ledBy(1, 1, 2, 3), false);

        // then
        assertThat(changes.isrShrinks()).isEqualTo(1);
        assertThat(changes.isrExpands()).isEqualTo(2);
    }

    @Test
    void aFollowerDoesNotCountIsrChanges() {
        // when
        change(ledBy(2, 1, 2, 3), ledBy(2, 1, 2), false);

        // then
        assertThat(changes.isrShrinks()).isZero();
    }

    @Test
    void theControllerCountsLeaderChangesAndUncleanElections() {
        // when
        change(ledBy(2, 2, 3), ledBy(3, 3), true);
        change(ledBy(3, 3), ledBy(PartitionImage.NO_LEADER, 3), true);
        change(ledBy(PartitionImage.NO_LEADER, 3), ledBy(2, 2), true);

        // then
        assertThat(changes.leaderChanges()).isEqualTo(2);
        assertThat(changes.uncleanElections()).isEqualTo(1);
    }

    @Test
    void anElectionThatComparesLogsIsUncleanOnlyIfItMayHaveLostRecords() {
        var offline = ledBy(PartitionImage.NO_LEADER);
        var ruledOut = new PossibleLoss(10, 10, 2, 0, 1_000, true);
        var lost = new PossibleLoss(20, 20, 4, 0, 2_000, false);
        var ruledOutWhileWarning = new PossibleLoss(20, 30, 6, 0, 2_000, false);

        change(offline, ledBy(1, 1).withPossibleLoss(ruledOut), true);
        assertThat(changes.uncleanElections()).isZero();
        change(offline.withPossibleLoss(ruledOut), ledBy(1, 1).withPossibleLoss(lost), true);
        assertThat(changes.uncleanElections()).isOne();
        change(
                offline.withPossibleLoss(lost),
                ledBy(1, 1).withPossibleLoss(ruledOutWhileWarning),
                true);
        assertThat(changes.uncleanElections()).isOne();
    }

    @Test
    void anElectionInAnInternalTopicIsNotCountedAsUnclean() {
        // when
        changes.compare(List.of(ledBy(3, 3)), List.of(ledBy(2, 2)), true, true);

        // then
        assertThat(changes.leaderChanges()).isEqualTo(1);
        assertThat(changes.uncleanElections()).isZero();
    }

    @Test
    void otherNodesDoNotCountLeaderChanges() {
        // when
        change(ledBy(2, 2, 3), ledBy(3, 3), false);

        // then
        assertThat(changes.leaderChanges()).isZero();
    }
}
