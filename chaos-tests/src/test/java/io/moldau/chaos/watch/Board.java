package io.moldau.chaos.watch;

import io.moldau.chaos.run.Acceptance;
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
final class Board {
    private static final String GREEN = "green";
    private static final Pattern TITLE = Pattern.compile("\"title\": \"([^\"]+)\"");
    private static final Pattern QUERY = Pattern.compile("\"expr\": \"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern STEP =
            Pattern.compile("\\{\"color\": \"(\\w+)\", \"value\": (null|\\d+)}");

    private final List<String> panels;

    Board() throws IOException {
        try (var lines =
                Files.lines(Acceptance.checkout().resolve("deploy/monitoring/moldau.json"))) {
            panels = lines.filter(line -> QUERY.matcher(line).find()).toList();
        }
    }

    List<String> queries() {
        return panels.stream().flatMap(Board::queriesOf).toList();
    }

    private static Stream<String> queriesOf(String panel) {
        return QUERY.matcher(panel)
                .results()
                .map(found ->
                        found.group(1)
                                .replace("\\\"", "\"")
                                .replace("$__rate_interval", "5s")
                                .replace("$__range", "1m")
                                .replaceAll("\\$\\w+", ".*"));
    }

    /// Returns the color of each stat panel that is not green, keyed by title.
    Map<String, String> alarming(Prometheus prometheus) {
        var colours = new TreeMap<String, String>();
        panels.stream()
                .filter(panel -> panel.contains("\"type\": \"stat\""))
                .forEach(panel -> {
                    var title = TITLE.matcher(panel).results().findFirst().orElseThrow();
                    colours.put(title.group(1), colour(panel, prometheus));
                });
        colours.values().removeIf(GREEN::equals);
        return colours;
    }

    private static String colour(String panel, Prometheus prometheus) {
        double value = prometheus.values(queriesOf(panel).findFirst().orElseThrow()).getFirst();
        return STEP.matcher(panel)
                .results()
                .filter(step -> beginOf(step) <= value)
                .reduce((_, last) -> last)
                .orElseThrow()
                .group(1);
    }

    private static double beginOf(MatchResult step) {
        var from = step.group(2);
        return "null".equals(from) ? Double.NEGATIVE_INFINITY : Double.parseDouble(from);
    }
}
