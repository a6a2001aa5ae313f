package io.moldau.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class RateLimitTest {
    private static final double RATE = 1000;
    private static final long SAVED_MS = 10_000;

    private final HandClock clock = new HandClock();
    private final RateLimit limit = new RateLimit(RATE, SAVED_MS, clock.monotonicNanos());

    @Test
    void whatWasNotUsedLatelyMayBeUsedAtOnce() {
        assertThat(limit.use(10_000, clock.monotonicNanos())).isZero();
        assertThat(limit.use(500, clock.monotonicNanos())).isCloseTo(500, within(1L));
    }

    @Test
    void aPauseOfTheLengthThatWasToldBringsTheRateBack() {
        long pauseMs = limit.use(13_000, clock.monotonicNanos());

        clock.pass(pauseMs);

        assertThat(limit.pauseMs(clock.monotonicNanos())).isZero();
        assertThat(limit.use(1000, clock.monotonicNanos())).isCloseTo(1000, within(2L));
    }

    @Test
    void whoAsksFirstUsesNothingWhileSomethingIsOwed() {
        limit.use(11_000, clock.monotonicNanos());

        assertThat(limit.tryUse(5000, clock.monotonicNanos())).isCloseTo(1000, within(1L));
        assertThat(limit.pauseMs(clock.monotonicNanos())).isCloseTo(1000, within(1L));
    }

    @Test
    void nobodyIsShutOutForGood() {
        assertThat(limit.use(1e18, clock.monotonicNanos())).isLessThanOrEqualTo(3_600_001);
    }

    /// Total usage, including the last request, never exceeds the rate plus the initial burst.
    @Property(tries = 100)
    void whoPausesAsToldKeepsTheRate(
            @ForAll @Size(min = 1, max = 50) List<@IntRange(max = 50_000) Integer> requests) {
        long begunMs = clock.wallMs();
        double used = 0;
        for (int bytes : requests) {
            used += bytes;
            clock.pass(limit.use(bytes, clock.monotonicNanos()));
        }

        double allowed = RATE * (clock.wallMs() - begunMs + SAVED_MS) / 1000;

        assertThat(used).isLessThanOrEqualTo(allowed + 1);
    }
}
