package io.moldau.benchmarks.compare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Renders a [Comparison] as Markdown, with aligned columns for a terminal.
final class SteadyReport {
    private static final String FIRST_MINUTE_METRICS =
            ".*_per_s|end_to_end.*_p99_ms|quiet_ack_p99_ms|broker_cpu_.*|"
                    + Measurement.JIT_PERCENT;

    private SteadyReport() {}

    /// @param parameters the result of [Options#describe()]
    static String render(Comparison comparison, String command, Map<String, Object> parameters) {
        var text = new StringBuilder("`" + command + "`\n\n");
        text.append(
                String.format(
                        Locale.ROOT,
                        "Commit %s, %s, Java %s, %s cores. Each cell shows the median and the range of the rounds.\n",
                        parameters.get("commit"),
                        referenceVersion(parameters),
                        parameters.get("java"),
                        parameters.get("cores")));
        if (!comparison.warmups().isEmpty()) {
            text.append(
                    comparison.warmups().stream()
                            .map(Warmup::summary)
                            .collect(Collectors.joining("; ", "Warm-up: ", ".\n")));
        }
        text.append('\n').append(table(rows(comparison)));
        return text + Report.failures(comparison.results());
    }

    private static String referenceVersion(Map<String, Object> parameters) {
        return parameters.containsKey("baselineCommit")
                ? "baseline " + parameters.get("baselineCommit")
                : "Kafka "
                        + String.valueOf(parameters.get("kafkaJar"))
                                .replaceAll("^kafka_[0-9.]+-|[.]jar$", "");
    }

    private static List<List<String>> rows(Comparison comparison) {
        var rows = new ArrayList<List<String>>();
        var reference = BrokerType.referenceOf(comparison.results());
        var name = reference == BrokerType.KAFKA ? "Kafka" : "Baseline";
        rows.add(List.of("Phase", "Metric", name, "Moldau", "Ratio"));
        rows.add(Collections.nCopies(rows.getFirst().size(), "---"));
        var phases = comparison.phases();
        for (var phase : phases) {
            for (var metric : phase.metrics()) {
                if (phase.equals(phases.getFirst()) || metric.matches(FIRST_MINUTE_METRICS)) {
                    var other = phase.spread(reference, metric);
                    var moldau = phase.spread(BrokerType.MOLDAU, metric);
                    rows.add(
                            List.of(
                                    phase.label(),
                                    "`" + metric + "`",
                                    other.format(),
                                    moldau.format(),
                                    Report.number(moldau.median() / other.median())));
                }
            }
        }
        return rows;
    }

    private static String table(List<List<String>> rows) {
        var format =
                IntStream.range(0, rows.getFirst().size())
                        .map(column ->
                                rows.stream()
                                        .mapToInt(row -> row.get(column).length())
                                        .max()
                                        .orElseThrow())
                        .mapToObj(width -> "%-" + width + "s")
                        .collect(Collectors.joining(" | ", "| ", " |\n"));
        return rows.stream()
                .map(row -> String.format(Locale.ROOT, format, row.toArray()))
                .collect(Collectors.joining());
    }
}
