package io.moldau.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.SyncTimes.Median;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SyncTimesTest {
    private final SyncTimes times = new SyncTimes();

    private void addSmall(long... nanos) {
        LongStream.of(nanos).forEach(each -> times.add(each, 4_096));
    }

    @Test
    void theMedianIgnoresAnOutlier() {
        addSmall(10, 9_000, 20);

        assertThat(times.median()).isEqualTo(new Median(20, true));
    }

    @Test
    void theMedianFollowsTheLastSyncs() {
        addSmall(LongStream.range(0, 1_000).map(_ -> 10).toArray());

        addSmall(LongStream.range(0, 16).map(_ -> 500).toArray());

        assertThat(times.median()).isEqualTo(new Median(500, true));
    }

    @Test
    void probesStandInForTooFewOrOldSyncs() {
        times.addProbe(70);
        addSmall(10, 10);
        assertThat(times.median()).isEqualTo(new Median(70, false));

        addSmall(10);
        assertThat(times.median()).isEqualTo(new Median(10, true));

        times.advance(3_000);
        assertThat(times.median()).isEqualTo(new Median(70, false));

        times.advance(27_000);
        assertThat(times.median()).isNull();
    }

    @Test
    void largeSyncsCountOnlyInTheHistogram() {
        LongStream.range(0, 5).forEach(_ -> times.add(9_000, 64 << 20));

        assertThat(times.median()).isNull();
        assertThat(times.snapshot().count()).isEqualTo(5);
    }

    @Test
    void aMeasurementNeedsProbesUntilThereAreThree() {
        var measured = times.measure();
        times.addProbe(1);
        times.addProbe(2);
        assertThat(times.needsProbe()).isTrue();
        assertThat(measured).isNotDone();

        times.addProbe(3);

        assertThat(times.needsProbe()).isFalse();
        assertThat(measured).isDone();
        assertThat(times.measure()).isDone();
    }
}
