package io.moldau.benchmarks.page;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// The README's chart: for each figure, a panel with both medians and their ratio.
@NullMarked
record Chart(String title, List<Load> loads) {
    private static final int PANEL_WIDTH = 380;
    private static final int PANEL_HEIGHT = 112;
    private static final int BAR_LEFT = 58;
    private static final int BAR_WIDTH_MAX = 230;

    String svg() {
        var panels = new StringBuilder();
        int count = 0;
        for (var load : loads) {
            for (var figure : load.figures()) {
                int x = 14 + count % 2 * PANEL_WIDTH;
                panels.append(panel(load.name(), figure, x, 24 + count / 2 * PANEL_HEIGHT));
                count++;
            }
        }
        return """
        <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %1$s %2$s" width="%1$s" font-family="sans-serif" font-size="13">
        <title>%3$s</title>
        <rect width="%1$s" height="%2$s" fill="white"/>
        %4$s</svg>
        """
                .formatted(
                        2 * PANEL_WIDTH, 9 + Math.ceilDiv(count, 2) * PANEL_HEIGHT, title, panels);
    }

    private static String panel(String name, Figure figure, int x, int y) {
        double max = Math.max(figure.kafka().median(), figure.moldau().median());
        return """
        <g transform="translate(%s %s)">
          <text font-weight="bold">%s</text>
          <text y="17" fill="#57606a" font-size="12">%s; %s is better</text>
          %s
          %s
          <text y="79">Ratio</text><text x="%s" y="79">%s</text>
        </g>
        """
                .formatted(
                        x,
                        y,
                        name,
                        figure.label(),
                        figure.higherIsBetter() ? "higher" : "lower",
                        bar("Kafka", 39, "#a8b0b9", figure.kafka().median(), max),
                        bar("Moldau", 60, "#4c9be8", figure.moldau().median(), max),
                        BAR_LEFT,
                        figure.ratio().format());
    }

    private static String bar(String system, int y, String color, double value, double max) {
        long width = Math.max(1, Math.round(BAR_WIDTH_MAX * value / max));
        return String.format(
                Locale.ROOT,
                "<text y=\"%1$d\">%2$s</text><rect x=\"%3$d\" y=\"%4$d\" width=\"%5$d\" height=\"16\" fill=\"%6$s\"/><text x=\"%7$d\" y=\"%1$d\">%8$s</text>",
                y,
                system,
                BAR_LEFT,
                y - 13,
                width,
                color,
                BAR_LEFT + width + 6,
                Markdown.number(value));
    }

    /// Returns all of its figures as one line.
    String altText() {
        return loads.stream()
                .flatMap(load -> load.figures().stream().map(figure -> altText(load, figure)))
                .collect(Collectors.joining("; ", "Kafka and Moldau. ", ""));
    }

    private static String altText(Load load, Figure figure) {
        return "%s (%s): %s and %s%s"
                .formatted(
                        load.name(),
                        figure.label(),
                        figure.kafkaMedian(),
                        figure.moldauMedian(),
                        figure.ratio().isTie() ? ", a tie" : "");
    }
}
