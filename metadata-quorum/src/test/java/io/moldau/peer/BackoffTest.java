package io.moldau.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private long nowMs;
    private final Backoff backoff = new Backoff(25, 5_000, () -> nowMs);

    private int attemptsUntil(long endMs) {
        int attempts = 0;
        for (; nowMs < endMs; nowMs += backoff.nextDelayMs()) {
            attempts++;
        }
        return attempts;
    }

    @Test
    void aShortFailureIsRetriedAtTheMinimumDelay() {
        while (nowMs < 200) {
            long delayMs = backoff.nextDelayMs();
            assertThat(delayMs).isBetween(13L, 25L);
            nowMs += delayMs;
        }
    }

    @Test
    void aLongFailureCausesFewAttempts() {
        assertThat(attemptsUntil(25_000)).isLessThan(100);
    }

    @Test
    void theLongestDelaysAreBoundedAndDiffer() {
        attemptsUntil(100_000);

        var delays = LongStream.generate(backoff::nextDelayMs).limit(100).distinct().boxed();

        assertThat(delays).hasSizeGreaterThan(1).allMatch(ms -> ms >= 2_500 && ms <= 5_000);
    }

    @Test
    void aResetRestoresTheMinimumDelay() {
        attemptsUntil(100_000);

        backoff.reset();

        assertThat(backoff.nextDelayMs()).isLessThanOrEqualTo(25);
    }
}
