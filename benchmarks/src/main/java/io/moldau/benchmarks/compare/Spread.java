package io.moldau.benchmarks.compare;

import java.util.stream.DoubleStream;

/// The values of one metric in several rounds. All are NaN if no round has the metric.
public record Spread(double min, double median, double max) {
    public static Spread of(DoubleStream all) {
        var values = all.sorted().toArray();
        int count = values.length;
        return count == 0
                ? new Spread(Double.NaN, Double.NaN, Double.NaN)
                : new Spread(
                        values[0],
                        (values[(count - 1) / 2] + values[count / 2]) / 2,
                        values[count - 1]);
    }

    String format() {
        return Report.number(median)
                + (min < max ? " (" + Report.number(min) + " to " + Report.number(max) + ")" : "");
    }
}
