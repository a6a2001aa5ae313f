package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    private static final double RATE = 1000;
    private static final long BURST_MS = 10_000;

    /// The origin of the monotonic time is arbitrary, so the test lets it overflow.
    private static final long ORIGIN_NANOS = Long.MAX_VALUE;

    private final RateLimit limit = new RateLimit(RATE, BURST_MS, ORIGIN_NANOS);
    private long elapsedMs;

    private long nowNanos() {
        return ORIGIN_NANOS + TimeUnit.MILLISECONDS.toNanos(elapsedMs);
    }

    @Test
    void unusedQuotaIsAvailableAsABurst() {
        assertThat(limit.record(10_000, nowNanos())).isZero();
        assertThat(limit.record(500, nowNanos())).isCloseTo(500, within(1L));
    }

    @Test
    void waitingForTheThrottleTimeRestoresTheRate() {
        long throttleMs = limit.record(13_000, nowNanos());

        elapsedMs += throttleMs;

        assertThat(limit.throttleMs(nowNanos())).isZero();
        assertThat(limit.record(1000, nowNanos())).isCloseTo(1000, within(2L));
    }

    @Test
    void tryRecordRecordsNothingWhileThrottled() {
        limit.record(11_000, nowNanos());

        assertThat(limit.tryRecord(5000, nowNanos())).isCloseTo(1000, within(1L));
        assertThat(limit.throttleMs(nowNanos())).isCloseTo(1000, within(1L));
    }

    @Test
    void throttleTimeIsCapped() {
        assertThat(limit.record(1e18, nowNanos())).isLessThanOrEqualTo(3_600_001);
    }

    /// Total usage, including the last request, never exceeds the rate plus the initial burst.
    @Property(tries = 100)
    void aClientThatHonorsThrottleTimesStaysWithinTheRate(
            @ForAll @Size(min = 1, max = 50) List<@IntRange(max = 50_000) Integer> requests) {
        long startMs = elapsedMs;
        double used = 0;
        for (int bytes : requests) {
            used += bytes;
            elapsedMs += limit.record(bytes, nowNanos());
        }

        double allowed = RATE * (elapsedMs - startMs + BURST_MS) / 1000;

        assertThat(used).isLessThanOrEqualTo(allowed + 1);
    }
}
