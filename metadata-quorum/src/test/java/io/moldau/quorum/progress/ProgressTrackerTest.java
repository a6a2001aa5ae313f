package io.moldau.quorum.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.quorum.progress.ProgressTracker.Sample;
import org.junit.jupiter.api.Test;

class ProgressTrackerTest {
    private static final Sample IDLE = new Sample(1, 3, true, 5, 5, 5, 5, false);
    private static final Sample UNSYNCED = new Sample(1, 3, true, 6, 5, 5, 5, false);
    private static final Sample UNCOMMITTED = new Sample(1, 3, true, 6, 6, 5, 5, false);
    private static final Sample UNAPPLIED = new Sample(1, 3, true, 6, 6, 6, 5, false);

    private final ProgressTracker tracker = new ProgressTracker();
    private long nowMs = -50_000;

    private void hold(Sample sample, long durationMs) {
        for (long ms = 0; ms <= durationMs; ms += ProgressTracker.SAMPLE_INTERVAL_MS) {
            nowMs += ProgressTracker.SAMPLE_INTERVAL_MS;
            tracker.onSample(sample, nowMs);
        }
    }

    @Test
    void idleTimeIsNotPartOfAStall() {
        hold(IDLE, 5_000);
        hold(UNSYNCED, 700);

        assertThat(tracker.stalledMs()).isEqualTo(700);
        assertThat(tracker.leaderWaitMs()).isZero();
    }

    @Test
    void committedEntryThatIsNotAppliedIsAStall() {
        hold(UNAPPLIED, 700);

        assertThat(tracker.stalledMs()).isEqualTo(700);
    }

    @Test
    void backlogThatAdvancesIsNotAStall() {
        for (long index = 0; index < 50; index++) {
            hold(new Sample(1, 3, true, 100, index + 2, index + 1, index, true), 0);
        }

        assertThat(tracker.longestStallMs()).isZero();
        assertThat(tracker.leaderWaitMs()).isZero();
    }

    @Test
    void commandsWaitForTheLeaderOnlyAfterTheLogIsReplayed() {
        for (long applied = 0; applied < 50; applied++) {
            hold(new Sample(1, 3, true, 50, 50, 50, applied, true), 0);
        }
        assertThat(tracker.leaderWaitMs()).isZero();

        hold(new Sample(1, 3, true, 50, 50, 50, 50, true), 700);
        assertThat(tracker.leaderWaitMs()).isEqualTo(700);
    }

    @Test
    void pauseOfTheProcessIsNotAStall() {
        hold(UNSYNCED, 0);
        nowMs += 60_000;
        hold(UNSYNCED, 0);

        assertThat(tracker.stalledMs()).isLessThan(500);
    }

    @Test
    void syncedEntryThatIsNotCommittedIsAWaitForTheLeader() {
        hold(IDLE, 0);
        hold(UNCOMMITTED, 700);

        assertThat(tracker.leaderWaitMs()).isEqualTo(700);
        assertThat(tracker.stalledMs()).isZero();
    }

    @Test
    void newLeaderDoesNotInheritTheWait() {
        hold(UNCOMMITTED, 5_000);
        hold(new Sample(2, 3, true, 6, 6, 5, 5, false), 0);

        assertThat(tracker.leaderWaitMs()).isZero();
    }

    @Test
    void stallIsRememberedForALimitedTime() {
        hold(UNSYNCED, 700);
        hold(IDLE, ProgressTracker.HISTORY_MS - 200);
        assertThat(tracker.longestStallMs()).isEqualTo(700);

        hold(IDLE, 200);
        assertThat(tracker.longestStallMs()).isZero();
    }
}
