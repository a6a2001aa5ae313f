package io.moldau.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OpenTransactionsTest {
    /// The oldest entries are merged, which may hold the last stable offset back but never advance
    /// it.
    @Test
    void noTransactionIsStableBeforeItsMarkerIsCommittedHoweverManyHaveEnded() {
        // given: pairs of nested transactions, of which the inner one ends first
        var transactions = new OpenTransactions();
        long end = 8_000;
        for (long first = 0; first < end; first += 4) {
            transactions.begin(first);
            transactions.begin(first + 1);
            transactions.end(first + 1, first + 2);
            transactions.end(first, first + 3);
        }

        // then
        for (long highWatermark = 0; highWatermark < end; highWatermark++) {
            long exact = highWatermark / 4 * 4;
            assertThat(transactions.firstUnstable(highWatermark))
                    .isBetween(highWatermark < end - 2_000 ? 0 : exact, exact);
        }
        assertThat(transactions.firstUnstable(end)).isEqualTo(Long.MAX_VALUE);
    }
}
