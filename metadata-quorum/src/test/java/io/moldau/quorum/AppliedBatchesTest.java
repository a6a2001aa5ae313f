package io.moldau.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AppliedBatchesTest {
    private static final int SUBMITTERS_MAX = 1000;

    private final AppliedBatches ledger = new AppliedBatches();

    @Test
    void onlyTheNextEntryOfASubmitterCounts() {
        assertThat(ledger.take(7, 2)).isFalse();
        assertThat(ledger.take(7, 1)).isTrue();
        assertThat(ledger.take(7, 1)).isFalse();
        assertThat(ledger.take(7, 2)).isTrue();
    }

    /// Each node has its own copy, and the copies must evict the same submitters.
    @Test
    void lookingAtASubmitterDoesNotKeepItLonger() {
        // given
        for (long submitter = 1; submitter <= SUBMITTERS_MAX; submitter++) {
            ledger.take(submitter, 1);
        }
        assertThat(ledger.lastOf(1)).isOne();

        // when
        ledger.take(SUBMITTERS_MAX + 1, 1);

        // then
        assertThat(ledger.lastOf(1)).isZero();
        assertThat(ledger.lastOf(2)).isOne();
    }
}
