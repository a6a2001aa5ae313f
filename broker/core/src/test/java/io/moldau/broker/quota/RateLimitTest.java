package io.moldau.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.moldau.env.RateLimit;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    private static final double RATE = 1000;
    private static final long BURST_MS = 10_000;

    private final ManualClock clock = new ManualClock();
    private final RateLimit limit = new RateLimit(RATE, BURST_MS, clock.monotonicNanos());

    @Test
    void unusedQuotaIsAvailableAsABurst() {
        assertThat(limit.record(10_000, clock.monotonicNanos())).isZero();
        assertThat(limit.record(500, clock.monotonicNanos())).isCloseTo(500, within(1L));
    }

    @Test
    void waitingForTheThrottleTimeRestoresTheRate() {
        long throttleMs = limit.record(13_000, clock.monotonicNanos());

        clock.advance(throttleMs);

        assertThat(limit.throttleMs(clock.monotonicNanos())).isZero();
        assertThat(limit.record(1000, clock.monotonicNanos())).isCloseTo(1000, within(2L));
    }

    @Test
    void tryRecordRecordsNothingWhileThrottled() {
        limit.record(11_000, clock.monotonicNanos());

        assertThat(limit.tryRecord(5000, clock.monotonicNanos())).isCloseTo(1000, within(1L));
        assertThat(limit.throttleMs(clock.monotonicNanos())).isCloseTo(1000, within(1L));
    }

    @Test
    void throttleTimeIsCapped() {
        assertThat(limit.record(1e18, clock.monotonicNanos())).isLessThanOrEqualTo(3_600_001);
    }

    /// Total usage, including the last request, never exceeds the rate plus the initial burst.
    @Property(tries = 100)
    void aClientThatHonorsThrottleTimesStaysWithinTheRate(
            @ForAll @Size(min = 1, max = 50) List<@IntRange(max = 50_000) Integer> requests) {
        long startMs = clock.wallMs();
        double used = 0;
        for (int bytes : requests) {
            used += bytes;
            clock.advance(limit.record(bytes, clock.monotonicNanos()));
        }

        double allowed = RATE * (clock.wallMs() - startMs + BURST_MS) / 1000;

        assertThat(used).isLessThanOrEqualTo(allowed + 1);
    }
}
