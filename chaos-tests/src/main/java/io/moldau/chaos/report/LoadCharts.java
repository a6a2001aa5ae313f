package io.moldau.chaos.report;

import io.moldau.chaos.timeline.LoadSample;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Draws the throughput, latency and lag charts, stacked vertically.
final class LoadCharts {
    private static final double HEIGHT = 96;
    private static final double GAP = 34;

    /// More points would not be distinguishable.
    private static final int POINTS_MAX = 700;

    private static final double LATENCY_MIN_MS = 0.1;

    private final TimeAxis axis;
    private final List<Column> columns;

    LoadCharts(TimeAxis axis, List<LoadSample> load) {
        this.axis = axis;
        columns = columnsOf(load, (int) (axis.seconds() / POINTS_MAX) + 1);
    }

    /// The aggregate of consecutive one-second samples.
    private record Column(
            double second,
            double acknowledged,
            double polled,
            double p50Ms,
            double p99Ms,
            double lag) {}

    private static List<Column> columnsOf(List<LoadSample> load, int seconds) {
        var columns = new ArrayList<Column>();
        for (int i = 0; i < load.size(); i += seconds) {
            var window = load.subList(i, Math.min(load.size(), i + seconds));
            columns.add(
                    new Column(
                            window.getFirst().second() - 0.5,
                            mean(window, LoadSample::acknowledged),
                            mean(window, LoadSample::polled),
                            highest(window, LoadSample::latencyP50Micros) / 1_000,
                            highest(window, LoadSample::latencyP99Micros) / 1_000,
                            highest(window, LoadSample::lag)));
        }
        return columns;
    }

    private static double mean(List<LoadSample> window, ToDoubleFunction<LoadSample> metric) {
        return window.stream().mapToDouble(metric).average().orElse(0);
    }

    private static double highest(List<LoadSample> window, ToDoubleFunction<LoadSample> metric) {
        return window.stream().mapToDouble(metric).max().orElse(0);
    }

    static double height() {
        return 3 * (HEIGHT + GAP);
    }

    void draw(Svg svg, double top) {
        throughput(svg, top + 20);
        latency(svg, top + 20 + HEIGHT + GAP);
        lag(svg, top + 20 + 2 * (HEIGHT + GAP));
    }

    private void throughput(Svg svg, double top) {
        double acknowledged = columns.stream().mapToDouble(Column::acknowledged).max().orElse(0);
        double polled = columns.stream().mapToDouble(Column::polled).max().orElse(0);
        // Limit the scale, because the final read is far faster than the workload.
        double scale = roundUpScale(Math.clamp(polled, acknowledged, acknowledged * 2.2));
        frame(svg, top, "records/s");
        gridLine(svg, top, 1, Html.count(Math.round(scale)));
        gridLine(svg, top, 0.5, Html.count(Math.round(scale / 2)));
        var line = line(top, c -> c.acknowledged() / scale);
        if (!line.isEmpty()) {
            var right = point(columns.getLast(), top, 0);
            svg.path(line + "L" + right + "L" + point(columns.getFirst(), top, 0) + "Z", "acked");
        }
        svg.path(line(top, c -> c.polled() / scale), "polled");
    }

    /// Uses a logarithmic scale. A second without acknowledgements leaves a gap in the line.
    private void latency(Svg svg, double top) {
        double maxMs = Math.max(1_000, columns.stream().mapToDouble(Column::p99Ms).max().orElse(0));
        double decades = Math.log10(maxMs / LATENCY_MIN_MS);
        frame(svg, top, "latency");
        for (double ms = 1; ms <= maxMs; ms *= 10) {
            gridLine(
                    svg,
                    top,
                    Math.log10(ms / LATENCY_MIN_MS) / decades,
                    ms < 1_000 ? Math.round(ms) + " ms" : Math.round(ms / 1_000) + " s");
        }
        svg.path(line(top, c -> logarithmic(c.p99Ms(), decades)), "p99");
        svg.path(line(top, c -> logarithmic(c.p50Ms(), decades)), "p50");
    }

    private static double logarithmic(double ms, double decades) {
        return ms <= 0 ? Double.NaN : Math.max(0, Math.log10(ms / LATENCY_MIN_MS) / decades);
    }

    private void lag(Svg svg, double top) {
        double scale = roundUpScale(columns.stream().mapToDouble(Column::lag).max().orElse(0));
        frame(svg, top, "group lag");
        gridLine(svg, top, 1, Html.count(Math.round(scale)));
        svg.path(line(top, c -> c.lag() / scale), "lag");
    }

    private void frame(Svg svg, double top, String title) {
        svg.text(0, top + 10, "start", "title", title);
        svg.line(TimeAxis.LEFT, top + HEIGHT, axis.right(), top + HEIGHT, "axis");
    }

    private void gridLine(Svg svg, double top, double fraction, String label) {
        double y = top + HEIGHT * (1 - fraction);
        svg.line(TimeAxis.LEFT, y, axis.right(), y, "grid");
        svg.text(TimeAxis.LEFT - 8, y + 4, "end", "", label);
    }

    /// @param fraction the value of a column as a fraction of the chart height; NaN leaves a gap
    private String line(double top, ToDoubleFunction<Column> fraction) {
        var path = new StringBuilder();
        boolean drawing = false;
        for (var column : columns) {
            double value = fraction.applyAsDouble(column);
            if (Double.isNaN(value)) {
                drawing = false;
                continue;
            }
            path.append(drawing ? 'L' : 'M').append(point(column, top, value));
            drawing = true;
        }
        return path.toString();
    }

    private String point(Column column, double top, double fraction) {
        double y = top + HEIGHT * (1 - Math.min(fraction, 1));
        return Svg.number(axis.xOfSecond(column.second())) + " " + Svg.number(y);
    }

    /// Rounds up to the next value in the series 1, 2, 5, 10, …
    private static double roundUpScale(double value) {
        double step = 1;
        while (step < value) {
            double leading = step / Math.pow(10, Math.floor(Math.log10(step)));
            step *= Math.round(leading) == 2 ? 2.5 : 2;
        }
        return step;
    }
}
