package io.moldau.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class DiskSpaceThresholdsTest {
    private static final long GIB = 1L << 30;
    private static final DiskSpaceThresholds THRESHOLDS = new DiskSpaceThresholds(100, 50, 125);

    private static DiskSpaceLevel levelAfter(DiskSpaceLevel initial, long... usable) {
        var level = initial;
        for (long bytes : usable) {
            level = THRESHOLDS.nextLevel(level, bytes);
        }
        return level;
    }

    @Test
    void defaultsToFivePercentOfTheDiskAndAtMostOneGibibyte() {
        assertThat(DiskSpaceThresholds.of(-1, 10 * GIB).low()).isEqualTo(GIB / 2);
        assertThat(DiskSpaceThresholds.of(-1, 1_000 * GIB))
                .isEqualTo(new DiskSpaceThresholds(GIB, GIB / 2, GIB * 5 / 4));
        assertThat(DiskSpaceThresholds.of(400, 1_000 * GIB))
                .isEqualTo(new DiskSpaceThresholds(400, 200, 500));
    }

    @Test
    void becomesLowBelowTheThresholdAndCriticalBelowHalfOfIt() {
        assertThat(levelAfter(DiskSpaceLevel.ENOUGH, 100)).isEqualTo(DiskSpaceLevel.ENOUGH);
        assertThat(levelAfter(DiskSpaceLevel.ENOUGH, 99)).isEqualTo(DiskSpaceLevel.LOW);
        assertThat(levelAfter(DiskSpaceLevel.ENOUGH, 49)).isEqualTo(DiskSpaceLevel.CRITICAL);
        assertThat(levelAfter(DiskSpaceLevel.LOW, 49)).isEqualTo(DiskSpaceLevel.CRITICAL);
    }

    @Test
    void recoversWithHysteresis() {
        assertThat(levelAfter(DiskSpaceLevel.LOW, 124)).isEqualTo(DiskSpaceLevel.LOW);
        assertThat(levelAfter(DiskSpaceLevel.LOW, 125)).isEqualTo(DiskSpaceLevel.ENOUGH);
        assertThat(levelAfter(DiskSpaceLevel.CRITICAL, 99)).isEqualTo(DiskSpaceLevel.CRITICAL);
        assertThat(levelAfter(DiskSpaceLevel.CRITICAL, 100)).isEqualTo(DiskSpaceLevel.LOW);
        assertThat(levelAfter(DiskSpaceLevel.CRITICAL, 125)).isEqualTo(DiskSpaceLevel.ENOUGH);
    }

    @Test
    void zeroThresholdIsNeverReached() {
        assertThat(DiskSpaceThresholds.NONE.nextLevel(DiskSpaceLevel.ENOUGH, 0))
                .isEqualTo(DiskSpaceLevel.ENOUGH);
        assertThat(DiskSpaceThresholds.of(0, GIB).nextLevel(DiskSpaceLevel.ENOUGH, 0))
                .isEqualTo(DiskSpaceLevel.ENOUGH);
    }

    /// Regardless of the history, the latest free space bounds the level in both directions.
    @Property
    void latestFreeSpaceBoundsTheLevel(
            @ForAll @Size(min = 1, max = 20) List<@IntRange(max = 200) Integer> usable) {
        var level = DiskSpaceLevel.ENOUGH;
        for (int bytes : usable) {
            level = THRESHOLDS.nextLevel(level, bytes);
        }
        int last = usable.getLast();
        assertThat(level == DiskSpaceLevel.CRITICAL).isIn(last < 50, last < 100);
        assertThat(level == DiskSpaceLevel.ENOUGH).isIn(last >= 100, last >= 125);
    }
}
