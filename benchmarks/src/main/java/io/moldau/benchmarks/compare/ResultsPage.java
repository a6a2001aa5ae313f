package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Writes the generated section and the chart of one workload, and keeps the rest of the page.
final class ResultsPage {
    private static final String START = "<!-- generated: ";
    private static final String END = "<!-- end generated -->";
    private static final String CHARTS = "charts";

    private ResultsPage() {}

    /// A failed comparison changes nothing.
    static void write(Path page, Options options, Comparison comparison, String report)
            throws IOException {
        if (comparison.failed()) {
            return;
        }
        var title = title(options, comparison.workload());
        var name = title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
        var chart = CHARTS + "/" + name + ".svg";
        var start = START + name + " -->";
        var text = Files.readString(page);
        if (!text.contains(start)) {
            text += "\n## Workload " + title + "\n\n" + start + "\n" + END + "\n";
        }
        int from = text.indexOf(start) + start.length();
        int to = text.indexOf(END, from);
        if (to < 0 || text.substring(from, to).contains(START)) {
            throw new IOException("the section " + name + " has no end; add the line " + END);
        }
        var table = report.replaceAll(" +\\|", " |");
        var section = "\n\n%s\n![Chart of %s](%s)\n\n".formatted(table, title, chart);
        Files.createDirectories(page.resolveSibling(CHARTS));
        Files.writeString(page.resolveSibling(chart), Chart.svg(comparison));
        Files.writeString(page, text.substring(0, from) + section + text.substring(to));
    }

    private static String title(Options options, Workload workload) {
        var nodes = options.nodes == 1 ? "1 node" : options.nodes + " nodes";
        var parts = new ArrayList<>(List.of(workload.toString(), nodes));
        if (options.tls) {
            parts.add(options.tlsReplication ? "TLS with replication" : "TLS");
        }
        if (workload.isBesideLoad() && options.crowd > 1) {
            parts.add("crowd " + options.crowd);
        }
        Stream.concat(
                        options.brokerSettings.keySet().stream(),
                        options.clientSettings.keySet().stream())
                .sorted()
                .forEach(parts::add);
        return String.join(", ", parts);
    }
}
