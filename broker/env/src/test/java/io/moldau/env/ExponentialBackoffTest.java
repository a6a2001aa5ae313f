package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ExponentialBackoffTest {
    private final ExponentialBackoff backoff = new ExponentialBackoff(50, 300);

    @Test
    void theDelayDoublesUpToTheMaximum() {
        assertThat(LongStream.generate(backoff::nextDelayMs).limit(5))
                .containsExactly(50L, 100L, 200L, 300L, 300L);
    }

    @Test
    void aResetRestoresTheMinimum() {
        backoff.nextDelayMs();

        backoff.reset();

        assertThat(backoff.delayMs()).isEqualTo(50);
    }

    @Test
    void doublingSaturatesInsteadOfOverflowing() {
        var max = BigInteger.valueOf(Long.MAX_VALUE);
        for (long delay : new long[] {0, 1, 3, Integer.MAX_VALUE, Long.MAX_VALUE}) {
            for (int doublings = 0; doublings < 130; doublings++) {
                assertThat(ExponentialBackoff.doubled(delay, doublings))
                        .isEqualTo(
                                BigInteger.valueOf(delay)
                                        .shiftLeft(doublings)
                                        .min(max)
                                        .longValue());
            }
        }
    }
}
