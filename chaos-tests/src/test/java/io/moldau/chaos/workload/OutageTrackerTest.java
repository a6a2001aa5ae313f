package io.moldau.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.timeline.Outage;
import io.moldau.chaos.timeline.Outage.Service;
import org.junit.jupiter.api.Test;

class OutageTrackerTest {
    private static final long SECOND = 1_000_000_000L;

    private final OutageTracker tracker = new OutageTracker(Service.WRITES);

    @Test
    void anOutageLastsFromTheFirstAttemptToTheNextSuccess() {
        tracker.onAttempt("a", SECOND);
        tracker.onAttempt("a", 4 * SECOND);
        tracker.onSuccess("a", 5 * SECOND);

        assertThat(tracker.all(9 * SECOND))
                .containsExactly(new Outage(Service.WRITES, "a", SECOND, 5 * SECOND));
        assertThat(tracker.open(9 * SECOND)).isEmpty();
    }

    @Test
    void reportsAnOpenOutageButNotTheLatencyOfARequest() {
        tracker.onAttempt("a", 0);
        tracker.onAttempt("b", 0);
        tracker.onSuccess("b", SECOND / 10);

        assertThat(tracker.all(3 * SECOND))
                .containsExactly(new Outage(Service.WRITES, "a", 0, 3 * SECOND));
    }
}
