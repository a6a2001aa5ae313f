package io.moldau.broker.metrics;

import io.moldau.broker.traffic.DurationStats;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// Converts durations to a series of a histogram in seconds.
@NullMarked
final class HistogramPoints {
    private HistogramPoints() {}

    static HistogramDataPointSnapshot of(DurationStats times, Labels labels) {
        var upperBounds =
                IntStream.range(0, times.counts().length)
                        .mapToDouble(DurationStats::upperBoundSeconds)
                        .toArray();
        return new HistogramDataPointSnapshot(
                ClassicHistogramBuckets.of(upperBounds, times.counts()),
                times.sumSeconds(),
                labels,
                Exemplars.EMPTY,
                0);
    }
}
