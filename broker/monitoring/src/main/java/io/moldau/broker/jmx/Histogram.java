package io.moldau.broker.jmx;

import io.moldau.broker.jmx.ReadOnlyMBean.Getter;
import io.moldau.broker.metrics.SampleWindow;
import io.moldau.broker.traffic.DurationHistogram;
import io.moldau.broker.traffic.DurationStats;
import io.moldau.env.Clock;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/// The statistics of a bucket histogram. The percentiles cover the last one to two minutes, and the
/// other attributes, as in Kafka, the whole time. Thread-safe.
final class Histogram {
    static final double MILLISECONDS = 1e3;

    static final List<Getter<Histogram>> ATTRIBUTES =
            List.of(
                    new Getter<>("Count", long.class, histogram -> histogram.stats.get().count()),
                    overall("Min", all -> quantile(all, Double.MIN_NORMAL)),
                    overall("Max", all -> quantile(all, 1)),
                    overall("Mean", Histogram::mean),
                    overall("StdDev", Histogram::standardDeviation),
                    percentile("50th", 0.5),
                    percentile("75th", 0.75),
                    percentile("95th", 0.95),
                    percentile("98th", 0.98),
                    percentile("99th", 0.99),
                    percentile("999th", 0.999));

    private static final long WINDOW_S = 60;

    private final Supplier<DurationStats> stats;
    private final double unitsPerSecond;
    private final Clock clock;
    private final SampleWindow<DurationStats> window;

    Histogram(Supplier<DurationStats> stats, double unitsPerSecond, Clock clock) {
        this.stats = stats;
        this.unitsPerSecond = unitsPerSecond;
        this.clock = clock;
        this.window =
                new SampleWindow<>(
                        new DurationHistogram().snapshot(), clock.monotonicNanos(), WINDOW_S);
    }

    /// Advances the window and returns its values.
    synchronized DurationStats recent() {
        var current = stats.get();
        return current.since(window.update(current, clock.monotonicNanos()).value());
    }

    private static Getter<Histogram> overall(String name, ToDoubleFunction<DurationStats> seconds) {
        return new Getter<>(
                name,
                double.class,
                histogram ->
                        seconds.applyAsDouble(histogram.stats.get()) * histogram.unitsPerSecond);
    }

    private static Getter<Histogram> percentile(String rank, double quantile) {
        return new Getter<>(
                rank + "Percentile",
                double.class,
                histogram -> quantile(histogram.recent(), quantile) * histogram.unitsPerSecond);
    }

    /// Returns 0 without values and for the first bucket, so that a throttle time of 0 remains 0.
    private static double quantile(DurationStats values, double quantile) {
        double seconds = values.quantileSeconds(quantile);
        return values.counts()[0] >= quantile * values.count() ? 0 : seconds;
    }

    private static double mean(DurationStats values) {
        return values.sumSeconds() / Math.max(1, values.count());
    }

    /// Takes each value as the point of its bucket that is nearest to the mean.
    private static double standardDeviation(DurationStats values) {
        double mean = mean(values);
        double squares = 0;
        for (int i = 0; i < values.counts().length; i++) {
            double lower = i == 0 ? 0 : DurationStats.upperBoundSeconds(i - 1);
            double distance = Math.clamp(mean, lower, DurationStats.upperBoundSeconds(i)) - mean;
            squares += distance * distance * values.counts()[i];
        }
        return Math.sqrt(squares / Math.max(1, values.count() - 1));
    }
}
