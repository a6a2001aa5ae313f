package io.moldau.chaos.soak;

import io.moldau.broker.text.Json;
import io.moldau.chaos.soak.load.OperationCounts;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.text.Table;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// The result of a soak test, and the formats of its output.
@NullMarked
record SoakReport(
        SampleAnalysis analysis, LoadTotals totals, List<String> problems, Path outputDirectory) {
    int exitStatus() {
        if (!problems.isEmpty()) {
            return ExitStatus.FAILURE;
        }
        return analysis.isConclusive() ? ExitStatus.OK : ExitStatus.UNCHECKED;
    }

    String text() {
        var text = new StringBuilder("\n");
        for (var table : List.of(operations(), trends())) {
            if (!table.isEmpty()) {
                text.append(table.asText(header -> header)).append('\n');
            }
        }
        problems.forEach(problem -> text.append("PROBLEM: ").append(problem).append('\n'));
        text.append("samples and details: ").append(outputDirectory).append('\n');
        return text.append(
                        switch (exitStatus()) {
                            case ExitStatus.OK -> "soak: passed";
                            case ExitStatus.UNCHECKED ->
                                    "soak: inconclusive; growth is judged only in a run of at least %s minutes"
                                            .formatted(SampleAnalysis.DURATION_MIN.toMinutes());
                            default -> "soak: FAILED";
                        })
                .toString();
    }

    String json() {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("passed", exitStatus() == ExitStatus.OK);
        fields.put("conclusive", analysis.isConclusive());
        fields.put("seconds", totals.seconds());
        fields.put("operations", operations().asObjects());
        fields.put("trends", trends().asObjects());
        fields.put("problems", problems);
        fields.put("directory", outputDirectory.toString());
        return Json.of(fields);
    }

    private Table operations() {
        var table = new Table("operation", "planned", "completed", "failed");
        totals.operations()
                .forEach((activity, counts) ->
                        table.row(
                                activity.label(),
                                Math.round(activity.perSecond() * (double) totals.seconds()),
                                counts.completed(),
                                counts.failed()));
        return table;
    }

    private Table trends() {
        return Table.of(analysis.trends())
                .column("node", Trend::node)
                .column("measure", Trend::measure)
                .column("baseline", Trend::baseline)
                .column("floor", Trend::floor)
                .column("rise", Trend::rise)
                .column("tolerance", Trend::tolerance)
                .column("grows", trend -> analysis.isConclusive() ? trend.grows() : null)
                .build();
    }

    /// Returns a line of the file of samples.
    static String jsonOf(Sample sample) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("seconds", sample.seconds());
        for (var measure : Measure.values()) {
            fields.put(
                    measure.label(),
                    sample.nodes().stream().map(node -> node.value(measure)).toList());
        }
        var completed = new LinkedHashMap<String, Long>();
        sample.operations()
                .forEach((activity, counts) -> completed.put(activity.label(), counts.completed()));
        fields.put("completed", completed);
        fields.put("failed", total(sample, OperationCounts::failed));
        return Json.of(fields);
    }

    static String progressOf(Sample sample) {
        return "heap %s MiB, direct %s MiB, quorum %s MiB, descriptors %s, threads %s, series %s; %s operations, %s failed"
                .formatted(
                        perNode(sample, Measure.HEAP, 1 << 20),
                        perNode(sample, Measure.DIRECT_MEMORY, 1 << 20),
                        perNode(sample, Measure.QUORUM_DIRECTORY, 1 << 20),
                        perNode(sample, Measure.DESCRIPTORS, 1),
                        perNode(sample, Measure.THREADS, 1),
                        perNode(sample, Measure.METRIC_SERIES, 1),
                        total(sample, OperationCounts::completed),
                        total(sample, OperationCounts::failed));
    }

    private static String perNode(Sample sample, Measure measure, long unit) {
        return sample.nodes().stream()
                .map(node -> Long.toString(node.value(measure) / unit))
                .collect(Collectors.joining("/"));
    }

    private static long total(Sample sample, ToLongFunction<OperationCounts> count) {
        return sample.operations().values().stream().mapToLong(count).sum();
    }
}
