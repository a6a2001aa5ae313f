package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReplicationThrottleTest {
    private long rate = 1_000;
    private final ReplicationThrottle throttle = new ReplicationThrottle(() -> rate, 0);

    private long delayMsAt(long ms) {
        return throttle.delayMs(TimeUnit.MILLISECONDS.toNanos(ms));
    }

    @Test
    void delaysTransfersAfterABurstOfOneSecond() {
        throttle.consume(999, 0);
        assertThat(delayMsAt(0)).isZero();

        throttle.consume(501, 0);
        assertThat(delayMsAt(0)).isEqualTo(501);
        assertThat(delayMsAt(501)).isZero();
    }

    @Test
    void keepsADeficitOfSeveralHours() {
        throttle.consume(10_001_000, 0);

        assertThat(delayMsAt(9_000_000)).isEqualTo(1_000);
        assertThat(delayMsAt(10_000_001)).isZero();
    }

    @Test
    void repaysADeficitAtTheNewRate() {
        throttle.consume(101_000, 0);

        rate = 1_000_000;

        assertThat(delayMsAt(0)).isEqualTo(101);
    }

    @Test
    void limitsTheBurstToTheNewRate() {
        rate = Long.MAX_VALUE;
        throttle.consume(1L << 30, 0);
        assertThat(delayMsAt(1_000)).isZero();

        rate = 100;
        throttle.consume(150, TimeUnit.SECONDS.toNanos(1));

        assertThat(delayMsAt(1_000)).isEqualTo(501);
    }

    @Test
    void allowsNoTransferAtARateOfZero() {
        rate = 0;

        assertThat(delayMsAt(60_000)).isEqualTo(1_000);
    }
}
