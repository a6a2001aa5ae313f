package io.moldau.benchmarks.compare;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Renders results as a table of medians and ratios, or as JSON with every run.
public final class Report {
    private Report() {}

    /// Compares Moldau with Kafka or with the baseline.
    static String table(List<Result> results) {
        return table(
                results, BrokerType.referenceOf(results).toString(), BrokerType.MOLDAU.toString());
    }

    static String table(List<Result> results, String reference, String subject) {
        var metricsByWorkload = new LinkedHashMap<String, Set<String>>();
        for (var result : results) {
            metricsByWorkload
                    .computeIfAbsent(result.workload(), _ -> new LinkedHashSet<>())
                    .addAll(result.metrics().keySet());
        }
        var rows = new ArrayList<List<String>>();
        rows.add(
                Stream.of("workload", "metric", reference, subject, subject + "/" + reference)
                        .map(title -> title.toUpperCase(Locale.ROOT))
                        .toList());
        metricsByWorkload.forEach((workload, metrics) -> {
            for (var metric : metrics) {
                var references = Result.values(results, reference, workload, metric);
                var subjects = Result.values(results, subject, workload, metric);
                rows.add(
                        List.of(
                                workload,
                                metric,
                                Spread.of(DoubleStream.of(references)).format(),
                                Spread.of(DoubleStream.of(subjects)).format(),
                                Ratio.of(subjects, references).format()));
            }
        });
        return aligned(rows) + failures(results);
    }

    /// Returns a table for a terminal.
    public static String aligned(List<List<String>> rows) {
        int[] widths = new int[rows.getFirst().size()];
        rows.forEach(row -> Arrays.setAll(widths, i -> Math.max(widths[i], row.get(i).length())));
        var format =
                IntStream.of(widths)
                        .mapToObj(width -> "%-" + (width + 2) + "s")
                        .collect(Collectors.joining());
        return rows.stream()
                .map(row ->
                        String.format(Locale.ROOT, format, row.toArray()).stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    /// Returns a line for each failed run.
    public static String failures(List<Result> results) {
        return results.stream()
                .filter(Result::failed)
                .map(run ->
                        "FAILED %s %s: %s\n".formatted(run.system(), run.workload(), run.error()))
                .collect(Collectors.joining());
    }

    static String json(Map<String, Object> parameters, List<Result> results, List<Result> warmups)
            throws JsonProcessingException {
        record Document(
                Map<String, Object> parameters, List<Result> results, List<Result> warmups) {}
        return new ObjectMapper()
                        .writerWithDefaultPrettyPrinter()
                        .writeValueAsString(new Document(parameters, results, warmups))
                + "\n";
    }

    static String number(double value) {
        if (!Double.isFinite(value)) {
            return "-";
        }
        return String.format(
                Locale.ROOT, value >= 100 ? "%,.0f" : value >= 1 ? "%.2f" : "%.3f", value);
    }
}
