package io.moldau.quorum.submit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AppliedBatchesTest {
    private static final int SUBMITTERS_MAX = 1000;

    private final AppliedBatches batches = new AppliedBatches();

    @Test
    void acceptsOnlyTheNextSequenceNumberOfASubmitter() {
        assertThat(batches.tryAdvance(7, 2)).isFalse();
        assertThat(batches.tryAdvance(7, 1)).isTrue();
        assertThat(batches.tryAdvance(7, 1)).isFalse();
        assertThat(batches.tryAdvance(7, 2)).isTrue();
    }

    /// Each node has its own copy, and the copies must evict the same submitters.
    @Test
    void readingASubmitterDoesNotDelayItsEviction() {
        // given
        for (long submitter = 1; submitter <= SUBMITTERS_MAX; submitter++) {
            batches.tryAdvance(submitter, 1);
        }
        assertThat(batches.lastSequence(1)).isOne();

        // when
        batches.tryAdvance(SUBMITTERS_MAX + 1, 1);

        // then
        assertThat(batches.lastSequence(1)).isZero();
        assertThat(batches.lastSequence(2)).isOne();
    }
}
