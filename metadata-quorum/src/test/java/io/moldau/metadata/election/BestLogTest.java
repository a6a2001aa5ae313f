package io.moldau.metadata.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BestLogTest {
    /// @param epochsAndOffsets each epoch, followed by its first offset
    private static LogReport log(int node, long end, int... epochsAndOffsets) {
        var epochs = new ArrayList<LogRange.Epoch>();
        for (int i = 0; i < epochsAndOffsets.length; i += 2) {
            epochs.add(new LogRange.Epoch(epochsAndOffsets[i], epochsAndOffsets[i + 1]));
        }
        long start = epochs.isEmpty() ? end : epochs.getFirst().firstOffset();
        return new LogReport(node, new LogRange(start, start, end, epochs), null, 0);
    }

    @Test
    void theWarningIncludesATransactionWhoseMarkerMayBeLost() {
        var log = new LogRange(0, 11, 9, 11, List.of(new LogRange.Epoch(0, 0)));

        assertThat(best(List.of(1), new LogReport(1, log, null, 0)).firstUncertainOffset())
                .isEqualTo(9);
    }

    private static BestLog best(List<Integer> lastInSync, LogReport... logs) {
        return BestLog.of(List.of(logs), lastInSync, List.of());
    }

    @Test
    void theLongestLogOfOneEpochWins() {
        assertThat(best(List.of(1, 2, 3), log(1, 10, 0, 0), log(2, 20, 0, 0), log(3, 20, 0, 0)))
                .isEqualTo(new BestLog(List.of(2, 3), 20, 0, 20));
    }

    @Test
    void anotherReplicaWinsIfItContainsTheLogsOfTheLastInSyncReplicas() {
        assertThat(best(List.of(2, 3), log(1, 20, 0, 0), log(2, 0), log(3, 10, 0, 0)))
                .isEqualTo(new BestLog(List.of(1), 10, 0, 20));
    }

    @Test
    void theLongerTailOfAnEarlierLeaderLoses() {
        assertThat(best(List.of(2), log(1, 100, 0, 0), log(2, 60, 0, 0, 1, 50)).owners())
                .containsExactly(2);
    }

    /// Node 1 wrote alone in epoch 1. A later leader then committed the rest of epoch 0.
    @Test
    void theTailOfADeposedLeaderLosesAlsoInALaterEpoch() {
        assertThat(best(List.of(2), log(1, 120, 0, 0, 1, 50), log(2, 100, 0, 0)).owners())
                .containsExactly(2);
    }

    @Test
    void theFormerIsrDecidesIfTheLastInSyncReplicasHaveLostTheDivergingRecords() {
        var logs = List.of(log(1, 120, 0, 0, 1, 50), log(2, 40, 0, 0), log(3, 100, 0, 0));

        assertThat(BestLog.of(logs, List.of(2), List.of(2, 3)).owners()).containsExactly(3);
    }

    @Test
    void deletedRecordsStayDeleted() {
        assertThat(best(List.of(2), log(1, 20, 0, 0), log(2, 15, 0, 12)))
                .isEqualTo(new BestLog(List.of(1), 15, 12, 20));
        assertThat(best(List.of(2), log(1, 20, 0, 0), log(2, 30)))
                .isEqualTo(new BestLog(List.of(2), 30, 30, 30));
    }

    /// Node 1 has missed an earlier election, after which its offsets were used again.
    @Test
    void theStartOffsetOfAnUnrelatedLogDeletesNothing() {
        assertThat(best(List.of(2), log(1, 1000), log(2, 500, 7, 0), log(3, 900, 3, 800)))
                .isEqualTo(new BestLog(List.of(2), 500, 0, 500));
    }
}
