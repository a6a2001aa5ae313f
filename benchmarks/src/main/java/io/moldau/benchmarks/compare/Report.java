package io.moldau.benchmarks.compare;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Renders results as a table of medians, or as JSON with every run.
final class Report {
    private static final String ROW = "%-24s %-36s %12s %12s %15s\n";

    private Report() {}

    static String table(List<Result> results) {
        var metricsByWorkload = new LinkedHashMap<String, Set<String>>();
        for (var result : results) {
            metricsByWorkload
                    .computeIfAbsent(result.workload(), _ -> new LinkedHashSet<>())
                    .addAll(result.metrics().keySet());
        }
        var reference = BrokerType.referenceOf(results);
        var name = reference.name();
        var table =
                new StringBuilder(
                        ROW.formatted("WORKLOAD", "METRIC", name, "MOLDAU", "MOLDAU/" + name));
        metricsByWorkload.forEach((workload, metrics) -> {
            for (var metric : metrics) {
                double other = median(results, reference, workload, metric);
                double moldau = median(results, BrokerType.MOLDAU, workload, metric);
                var ratio = number(moldau / other);
                table.append(ROW.formatted(workload, metric, number(other), number(moldau), ratio));
            }
        });
        return table + failures(results);
    }

    /// Returns a line for each failed run.
    static String failures(List<Result> results) {
        return results.stream()
                .filter(Result::failed)
                .map(run ->
                        "FAILED %s %s: %s\n".formatted(run.system(), run.workload(), run.error()))
                .collect(Collectors.joining());
    }

    static String json(Map<String, Object> parameters, List<Result> results, List<Warmup> warmups)
            throws JsonProcessingException {
        record Document(
                Map<String, Object> parameters, List<Result> results, List<Warmup> warmups) {}
        return new ObjectMapper()
                        .writerWithDefaultPrettyPrinter()
                        .writeValueAsString(new Document(parameters, results, warmups))
                + "\n";
    }

    /// Returns NaN if the system has no successful run of the workload.
    private static double median(
            List<Result> results, BrokerType system, String workload, String metric) {
        var rounds = results.stream().filter(result -> result.workload().equals(workload)).toList();
        return Spread.of(rounds, system, metric).median();
    }

    static String number(double value) {
        if (!Double.isFinite(value)) {
            return "-";
        }
        return String.format(
                Locale.ROOT, value >= 100 ? "%,.0f" : value >= 1 ? "%.2f" : "%.3f", value);
    }
}
