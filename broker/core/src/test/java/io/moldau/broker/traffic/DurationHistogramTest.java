package io.moldau.broker.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.concurrent.TimeUnit;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class DurationHistogramTest {
    private static final double SECOND = TimeUnit.SECONDS.toNanos(1);

    private final DurationHistogram histogram = new DurationHistogram();

    @Test
    void estimatesQuantiles() {
        // when
        for (int ms = 1; ms <= 1_000; ms++) {
            histogram.add(TimeUnit.MILLISECONDS.toNanos(ms));
        }

        // then
        var stats = histogram.snapshot();
        assertThat(stats.count()).isEqualTo(1_000);
        assertThat(stats.sumSeconds()).isEqualTo(500.5, within(1e-6));
        assertThat(stats.quantileSeconds(0.5)).isEqualTo(0.5, within(0.01));
        assertThat(stats.quantileSeconds(0.99)).isEqualTo(0.99, within(0.01));
    }

    /// Values within a bucket are indistinguishable, and a bucket's upper bound is less than 1.7
    /// times its lower bound.
    @Property
    void theErrorIsAtMostOneBucket(
            @ForAll @LongRange(min = 10_000, max = 50_000_000_000L) long nanos) {
        // given
        var singleValue = new DurationHistogram();

        // when
        singleValue.add(nanos);

        // then
        double estimate = singleValue.snapshot().quantileSeconds(1);
        assertThat(estimate).isBetween(nanos / SECOND * 0.999, nanos / SECOND * 1.7);
    }

    @Test
    void subtractsAnEarlierSnapshot() {
        // given
        histogram.add(TimeUnit.SECONDS.toNanos(40));
        var earlier = histogram.snapshot();

        // when
        histogram.add(TimeUnit.MILLISECONDS.toNanos(1));

        // then
        var since = histogram.snapshot().since(earlier);
        assertThat(since.count()).isEqualTo(1);
        assertThat(since.quantileSeconds(0.99)).isLessThan(0.002);
        assertThat(earlier.since(earlier).quantileSeconds(0.99)).isNaN();
    }
}
