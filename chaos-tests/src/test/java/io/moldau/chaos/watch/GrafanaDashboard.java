package io.moldau.chaos.watch;

import io.moldau.chaos.run.AcceptanceSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Evaluates the dashboard in `deploy/monitoring` as Grafana would with every variable set to All.
/// The JSON file must have one panel per line.
final class GrafanaDashboard {
    private static final String GREEN = "green";
    private static final Pattern TITLE = Pattern.compile("\"title\": \"([^\"]+)\"");
    private static final Pattern QUERY = Pattern.compile("\"expr\": \"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern THRESHOLD =
            Pattern.compile("\\{\"color\": \"(\\w+)\", \"value\": (null|\\d+)}");

    private final List<String> panels;

    GrafanaDashboard() throws IOException {
        try (var lines =
                Files.lines(
                        AcceptanceSupport.checkout().resolve("deploy/monitoring/moldau.json"))) {
            panels = lines.filter(line -> QUERY.matcher(line).find()).toList();
        }
    }

    List<String> queries() {
        return panels.stream().flatMap(GrafanaDashboard::queriesOf).toList();
    }

    private static Stream<String> queriesOf(String panel) {
        return QUERY.matcher(panel)
                .results()
                .map(match ->
                        match.group(1)
                                .replace("\\\"", "\"")
                                .replace("$__rate_interval", "5s")
                                .replace("$__range", "1m")
                                .replaceAll("\\$\\w+", ".*"));
    }

    /// Returns the color of each stat panel that is not green, keyed by title.
    Map<String, String> nonGreenPanels(PrometheusProcess prometheus) {
        var colors = new TreeMap<String, String>();
        panels.stream()
                .filter(panel -> panel.contains("\"type\": \"stat\""))
                .forEach(panel -> {
                    var title = TITLE.matcher(panel).results().findFirst().orElseThrow();
                    colors.put(title.group(1), color(panel, prometheus));
                });
        colors.values().removeIf(GREEN::equals);
        return colors;
    }

    private static String color(String panel, PrometheusProcess prometheus) {
        double value = prometheus.values(queriesOf(panel).findFirst().orElseThrow()).getFirst();
        return THRESHOLD
                .matcher(panel)
                .results()
                .filter(threshold -> lowerBound(threshold) <= value)
                .reduce((_, last) -> last)
                .orElseThrow()
                .group(1);
    }

    private static double lowerBound(MatchResult threshold) {
        var from = threshold.group(2);
        return "null".equals(from) ? Double.NEGATIVE_INFINITY : Double.parseDouble(from);
    }
}
