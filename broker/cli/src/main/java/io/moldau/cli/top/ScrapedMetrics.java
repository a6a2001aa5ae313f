package io.moldau.cli.top;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

/// The metrics that `moldau top` uses, parsed from one node's `/metrics` response.
public final class ScrapedMetrics {
    private final Map<String, Map<Map<String, String>, Double>> values = new HashMap<>();

    private ScrapedMetrics() {}

    /// Skips all other metrics, of which a large node has many.
    ///
    /// @param lines in the Prometheus text format
    public static ScrapedMetrics parse(Collection<String> lines) {
        var metrics = new ScrapedMetrics();
        for (var line : lines) {
            int end = endOfName(line);
            var name = line.substring(0, end);
            if (TopMetricNames.isUsed(name)) {
                metrics.add(name, line, end);
            }
        }
        return metrics;
    }

    private static int endOfName(String line) {
        int end = 0;
        while (end < line.length() && line.charAt(end) != '{' && line.charAt(end) != ' ') {
            end++;
        }
        return end;
    }

    private void add(String name, String line, int begin) {
        var labels = new HashMap<String, String>();
        int at = begin;
        if (line.charAt(at) == '{') {
            at++;
            while (line.charAt(at) != '}') {
                int equals = line.indexOf('=', at);
                var value = new StringBuilder();
                int end = unquote(line, equals + 2, value);
                labels.put(line.substring(at, equals), value.toString());
                at = line.charAt(end) == ',' ? end + 1 : end;
            }
            at++;
        }
        var number = line.substring(at).strip().split(" ", 2)[0];
        values.computeIfAbsent(name, _ -> new HashMap<>()).put(Map.copyOf(labels), number(number));
    }

    /// @return the index after the closing quote
    private static int unquote(String line, int begin, StringBuilder into) {
        int at = begin;
        for (; line.charAt(at) != '"'; at++) {
            if (line.charAt(at) == '\\') {
                at++;
                into.append(line.charAt(at) == 'n' ? '\n' : line.charAt(at));
            } else {
                into.append(line.charAt(at));
            }
        }
        return at + 1;
    }

    static double number(String text) {
        return switch (text) {
            case "+Inf" -> Double.POSITIVE_INFINITY;
            case "-Inf" -> Double.NEGATIVE_INFINITY;
            default -> Double.parseDouble(text);
        };
    }

    /// Returns the id of the node that reported the metrics, or empty if it leads no partition.
    public OptionalInt nodeId() {
        return series(TopMetricNames.LEADER).values().stream()
                .mapToInt(Double::intValue)
                .findFirst();
    }

    /// Returns the values of all series of a metric, by labels.
    Map<Map<String, String>, Double> series(String name) {
        return values.getOrDefault(name, Map.of());
    }

    /// Returns the sum of all series of a metric, or 0 if it has none.
    double sum(String name) {
        return series(name).values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /// Returns the value of the series without labels, or NaN if there is none.
    double value(String name) {
        return series(name).getOrDefault(Map.of(), Double.NaN);
    }
}
