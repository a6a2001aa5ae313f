package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import org.junit.jupiter.api.Test;

class CleanerThrottlerTest {
    private static final long MS = 1_000_000;

    private long nowNanos;

    /// Advances with each reading, so that a pause ends.
    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return 0;
                }

                @Override
                public long monotonicNanos() {
                    return nowNanos += MS / 10;
                }
            };

    private final CleanerThrottler throttler = new CleanerThrottler(clock, () -> 1_000_000);

    private long msFor(int steps, long workMsPerStep) {
        long startNanos = nowNanos;
        for (int i = 0; i < steps; i++) {
            nowNanos += workMsPerStep * MS;
            throttler.maybeThrottle(2_000);
        }
        return (nowNanos - startNanos) / MS;
    }

    @Test
    void aCleanerThatIsSlowerThanTheLimitDoesNotPause() {
        assertThat(msFor(50, 3)).isLessThan(50 * 3 + 20);
    }

    @Test
    void aLongIdleTimeAllowsOnlyAShortBurst() {
        nowNanos += 60_000 * MS;

        assertThat(msFor(25, 0)).isGreaterThanOrEqualTo(30);
    }
}
