package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RemovalPaceTest {
    private static final long GIGABYTE = 1L << 30;

    private final RemovalPace pace = new RemovalPace();

    @Test
    void theFirstGigabyteIsSpreadOverSeconds() {
        assertThat(restsFor(GIGABYTE, GIGABYTE)).isBetween(seconds(10), seconds(20));
    }

    @Test
    void smallFilesGoNoFasterThanLargeOnes() {
        assertThat(restsFor(GIGABYTE, 64 << 10)).isBetween(seconds(10), seconds(20));
    }

    @Test
    void aHundredGigabytesRestForLessThanTwoMinutes() {
        assertThat(restsFor(100 * GIGABYTE, GIGABYTE)).isLessThan(seconds(120));
    }

    @Test
    void aSlowPieceIsFollowedByAsLongARest() {
        long tookNanos = Duration.ofMillis(40).toNanos();

        assertThat(pace.restNanosAfter(pace.pieceBytes(), tookNanos)).isEqualTo(tookNanos);
    }

    private Duration restsFor(long bytes, long fileBytes) {
        long nanos = 0;
        for (long left = bytes; left > 0; ) {
            long piece = Math.min(pace.pieceBytes(), fileBytes);
            nanos += pace.restNanosAfter(piece, 0);
            left -= piece;
        }
        return Duration.ofNanos(nanos);
    }

    private static Duration seconds(int count) {
        return Duration.ofSeconds(count);
    }
}
