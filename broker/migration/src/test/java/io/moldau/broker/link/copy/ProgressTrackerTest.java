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
    void idlePartitionHasNothingNewToReport() {
        update(1, 10, 10);
        var reported = tracker.current();

        tracker.update(0, 10, 10, 0, HOUR_MS + 5_000, HOUR_MS + 5_000);

        assertThat(tracker.current()).isEqualTo(reported);
    }
}
