package io.moldau.benchmarks.compare;

import java.util.List;
import java.util.Locale;

/// Draws the main metrics of a [Comparison] as SVG: a bar for each median, a line for each range.
final class Chart {
    static final String METRICS =
            ".*_per_s|end_to_end.*_p99_ms|quiet_ack_p99_ms|ack_gap_ms|.*first_ack_s|all_written_s";

    private static final int WIDTH = 760;
    private static final int BAR_LEFT = 170;
    private static final int BAR_WIDTH_MAX = 350;
    private static final int ROW_HEIGHT = 22;

    private final StringBuilder elements = new StringBuilder();
    private int y;

    private Chart() {}

    static String svg(Comparison comparison) {
        var chart = new Chart();
        var phases = comparison.phases();
        phases.getFirst().metrics().stream()
                .filter(metric -> metric.matches(METRICS))
                .forEach(metric -> chart.addMetric(metric, phases));
        return String.format(
                Locale.ROOT,
                """
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %1$d %2$d" width="%1$d" font-family="sans-serif" font-size="13">
                <title>%3$s</title>
                <rect width="%1$d" height="%2$d" fill="white"/>
                %4$s</svg>
                """,
                WIDTH,
                chart.y + ROW_HEIGHT / 2,
                comparison.workload(),
                chart.elements);
    }

    private void addMetric(String metric, List<Comparison.Phase> phases) {
        double max =
                phases.stream()
                        .flatMap(phase -> phase.rounds().stream())
                        .mapToDouble(round -> round.metrics().getOrDefault(metric, 0.0))
                        .max()
                        .orElse(0);
        y += ROW_HEIGHT;
        elements.append(
                String.format(
                        Locale.ROOT,
                        "<text x='10' y='%d' font-weight='bold'>%s (%s is better)</text>\n",
                        y,
                        metric,
                        metric.endsWith("_per_s") ? "higher" : "lower"));
        for (var phase : phases) {
            for (var system : BrokerType.values()) {
                addBar(
                        phase.label(),
                        system,
                        phase.spread(system, metric),
                        max > 0 ? BAR_WIDTH_MAX / max : 0);
            }
            y += ROW_HEIGHT / 3;
        }
    }

    private void addBar(String phase, BrokerType system, Spread spread, double scale) {
        y += ROW_HEIGHT;
        elements.append(
                String.format(
                        Locale.ROOT,
                        """
                        <text x="10" y="%1$d">%2$s, %3$s</text>
                        <g transform="translate(%4$d %1$d)">
                        <rect y="-13" width="%5$.1f" height="16" fill="%6$s"/>
                        <path d="M%7$.1f -5H%8$.1f" stroke="black"/>
                        <text x="%8$.1f" dx="6">%9$s</text>
                        </g>
                        """,
                        y,
                        phase,
                        system,
                        BAR_LEFT,
                        spread.median() * scale,
                        system == BrokerType.KAFKA ? "#a8b0b9" : "#4c9be8",
                        spread.min() * scale,
                        spread.max() * scale,
                        spread.format()));
    }
}
