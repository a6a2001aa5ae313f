package io.moldau.broker.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.concurrent.TimeUnit;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class DurationsTest {
    private static final double SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Durations durations = new Durations();

    @Test
    void tellsSharesOfManyTimes() {
        // when
        for (int ms = 1; ms <= 1_000; ms++) {
            durations.add(TimeUnit.MILLISECONDS.toNanos(ms));
        }

        // then
        var figures = durations.figures();
        assertThat(figures.count()).isEqualTo(1_000);
        assertThat(figures.sumSeconds()).isEqualTo(500.5, within(1e-6));
        assertThat(figures.quantileSeconds(0.5)).isEqualTo(0.5, within(0.01));
        assertThat(figures.quantileSeconds(0.99)).isEqualTo(0.99, within(0.01));
    }

    /// Values within a bucket are indistinguishable, and a bucket's upper bound is less than 1.7
    /// times its lower bound.
    @Property
    void isWrongByAStepAtMost(@ForAll @LongRange(min = 10_000, max = 50_000_000_000L) long nanos) {
        // given
        var times = new Durations();

        // when
        times.add(nanos);

        // then
        double told = times.figures().quantileSeconds(1);
        assertThat(told).isBetween(nanos / SECOND * 0.999, nanos / SECOND * 1.7);
    }

    @Test
    void tellsOfWhatCameSinceAnEarlierReading() {
        // given
        durations.add(TimeUnit.SECONDS.toNanos(40));
        var earlier = durations.figures();

        // when
        durations.add(TimeUnit.MILLISECONDS.toNanos(1));

        // then
        var since = durations.figures().since(earlier);
        assertThat(since.count()).isEqualTo(1);
        assertThat(since.quantileSeconds(0.99)).isLessThan(0.002);
        assertThat(earlier.since(earlier).quantileSeconds(0.99)).isNaN();
    }
}
