package io.moldau.broker.link.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.Progress;
import org.junit.jupiter.api.Test;

class ProgressTrackerTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long RETENTION_MS = 24 * HOUR_MS;

    private ProgressTracker tracker = new ProgressTracker(Progress.getDefaultInstance(), 0);

    private void update(int hour, long copied, long end) {
        tracker.update(0, copied, end, 0, hour * HOUR_MS, hour * HOUR_MS);
    }

    private boolean missesTombstonesAt(int hour) {
        tracker.onCompactedBatches(RETENTION_MS, hour * HOUR_MS);
        return tracker.current().getMissedTombstones();
    }

    @Test
    void firstCopyMustReachTheEndWithinTheRetention() {
        update(100, 10, 1_000);
        update(120, 900, 1_000);

        assertThat(missesTombstonesAt(123)).isFalse();
        assertThat(missesTombstonesAt(125)).isTrue();
    }

    @Test
    void steadyLagBelowTheRetentionMissesNothing() {
        for (int hour = 1; hour < 100; hour++) {
            update(hour, 10L * hour, 10L * hour + 30);
        }

        assertThat(missesTombstonesAt(100)).isFalse();
    }

    @Test
    void nextLeaderKnowsHowLongTheSourceWasUnreachable() {
        update(1, 10, 10);

        tracker = new ProgressTracker(tracker.current(), 0);

        assertThat(missesTombstonesAt(26)).isTrue();
    }

    @Test
    void reportChangesOnlyWhenTheEndOffsetIsNoLongerRead() {
        update(1, 10, 10);
        var stored = tracker.report(Progress.getDefaultInstance(), 7, HOUR_MS);
        tracker.update(0, 10, 10, 0, HOUR_MS + 9_000, HOUR_MS + 9_000);

        assertThat(tracker.report(stored, 7, HOUR_MS + 10_000)).isEqualTo(stored);
        var late = tracker.report(stored, 7, HOUR_MS + 20_000);
        assertThat(late.getOutdated()).isTrue();
        assertThat(late.getObservedMs()).isEqualTo(HOUR_MS + 9_000);
    }

    @Test
    void laterOffsetsWithoutLagAreNewsOnlyForThoseWhoWaitForThem() {
        update(1, 5, 10);
        var behind = tracker.current();
        assertThat(tracker.hasCaughtUp(HOUR_MS)).isFalse();
        update(1, 10, 10);
        var caughtUp = tracker.current();

        update(1, 20, 20);

        assertThat(tracker.hasCaughtUp(HOUR_MS)).isTrue();
        assertThat(tracker.isAheadOf(behind, false)).isTrue();
        assertThat(tracker.isAheadOf(caughtUp, false)).isFalse();
        assertThat(tracker.isAheadOf(caughtUp, true)).isTrue();
        assertThat(tracker.isAheadOf(tracker.current(), true)).isFalse();
    }

    @Test
    void partitionThatWaitsForFollowersKeepsItsProblemAndKnowsItsLag() {
        update(1, 10, 10);
        tracker.onWaiting("followers", 2 * HOUR_MS);

        tracker.updateEnd(510, 2 * HOUR_MS, 2 * HOUR_MS);

        assertThat(tracker.isLagKnown(2 * HOUR_MS)).isTrue();
        assertThat(tracker.current().getEndOffset()).isEqualTo(510);
        assertThat(tracker.current().getProblem()).isEqualTo("followers");
    }

    @Test
    void idlePartitionHasNothingNewToReport() {
        update(1, 10, 10);
        var reported = tracker.current();

        tracker.update(0, 10, 10, 0, HOUR_MS + 5_000, HOUR_MS + 5_000);

        assertThat(tracker.current()).isEqualTo(reported);
    }
}
