package io.moldau.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class DeletionThrottlerTest {
    private static final long GIGABYTE = 1L << 30;

    private final DeletionThrottler throttler = new DeletionThrottler();

    @Test
    void theFirstGigabyteIsSpreadOverSeconds() {
        assertThat(totalPause(GIGABYTE, GIGABYTE)).isBetween(seconds(10), seconds(20));
    }

    @Test
    void smallFilesAreThrottledLikeLargeOnes() {
        assertThat(totalPause(GIGABYTE, 64 << 10)).isBetween(seconds(10), seconds(20));
    }

    @Test
    void hundredGigabytesPauseLessThanTwoMinutes() {
        assertThat(totalPause(100 * GIGABYTE, GIGABYTE)).isLessThan(seconds(120));
    }

    @Test
    void slowChunkIsFollowedByEqualPause() {
        long elapsedNanos = Duration.ofMillis(40).toNanos();

        assertThat(throttler.pauseNanosAfter(throttler.chunkBytes(), elapsedNanos))
                .isEqualTo(elapsedNanos);
    }

    private Duration totalPause(long bytes, long fileBytes) {
        long nanos = 0;
        for (long remaining = bytes; remaining > 0; ) {
            long chunk = Math.min(throttler.chunkBytes(), fileBytes);
            nanos += throttler.pauseNanosAfter(chunk, 0);
            remaining -= chunk;
        }
        return Duration.ofNanos(nanos);
    }

    private static Duration seconds(int count) {
        return Duration.ofSeconds(count);
    }
}
