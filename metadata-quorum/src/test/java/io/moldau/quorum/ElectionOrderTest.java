package io.moldau.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ElectionOrderTest {
    private static final List<Integer> REMAINING_VOTERS = List.of(3, 1, 2);

    private static long delay(int rank, int lower) {
        return rank * ElectionOrder.DELAY_PER_RANK_MS + lower * ElectionOrder.TIE_BREAK_MS;
    }

    @Test
    void theLowestIdGoesFirstAmongEqualLogs() {
        var ends = Map.of(1, 7L, 2, 7L, 3, 7L);

        assertThat(ElectionOrder.delayMs(1, REMAINING_VOTERS, ends)).hasValue(0);
        assertThat(ElectionOrder.delayMs(2, REMAINING_VOTERS, ends)).hasValue(delay(1, 1));
        assertThat(ElectionOrder.delayMs(3, REMAINING_VOTERS, ends)).hasValue(delay(2, 2));
    }

    @Test
    void aVoterWithAShorterLogGoesLater() {
        var ends = Map.of(1, 7L, 2, 7L, 3, 8L);

        assertThat(ElectionOrder.delayMs(3, REMAINING_VOTERS, ends)).hasValue(delay(0, 2));
        assertThat(ElectionOrder.delayMs(1, REMAINING_VOTERS, ends)).hasValue(delay(1, 0));
        assertThat(ElectionOrder.delayMs(2, REMAINING_VOTERS, ends)).hasValue(delay(2, 1));
    }

    /// Entries from the failed leader may have arrived while the voters exchanged their log end
    /// offsets.
    @Test
    void twoVotersThatBothRankFirstStartAtDifferentTimes() {
        long first =
                ElectionOrder.delayMs(1, REMAINING_VOTERS, Map.of(1, 8L, 2, 7L, 3, 7L))
                        .orElseThrow();
        long second =
                ElectionOrder.delayMs(2, REMAINING_VOTERS, Map.of(1, 7L, 2, 8L, 3, 7L))
                        .orElseThrow();

        assertThat(second - first).isEqualTo(ElectionOrder.TIE_BREAK_MS);
    }

    @Test
    void anUnresponsiveVoterIsAssumedToHaveTheSameLogEnd() {
        assertThat(ElectionOrder.delayMs(2, REMAINING_VOTERS, Map.of(2, 7L))).hasValue(delay(1, 1));
        assertThat(ElectionOrder.delayMs(1, REMAINING_VOTERS, Map.of(1, 7L))).hasValue(0);
    }

    @Test
    void anObserverDoesNotStartAnElection() {
        assertThat(ElectionOrder.delayMs(4, REMAINING_VOTERS, Map.of(4, 7L))).isEmpty();
    }
}
