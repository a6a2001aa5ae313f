package io.moldau.benchmarks.page;

import io.moldau.benchmarks.compare.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Builds the text of a section: its commands and setup, a table of the loads that ran on both
/// systems, and any further paragraphs and tables.
@NullMarked
final class SectionText {
    private final Setup setup;
    private final List<String> commands;
    private final List<Load> loads = new ArrayList<>();
    private final List<String> paragraphs = new ArrayList<>();

    SectionText(Setup setup, List<String> commands) {
        this.setup = setup;
        this.commands = commands;
    }

    Load addLoad(String name, Output output, String workload) {
        return addLoad(name, output, workload, workload);
    }

    Load addLoad(String name, Output output, String kafkaWorkload, String moldauWorkload) {
        loads.add(new Load(name, output, kafkaWorkload, moldauWorkload));
        return loads.getLast();
    }

    void add(String paragraph) {
        paragraphs.add(paragraph + "\n");
    }

    void add(MoldauTable table) {
        paragraphs.add(table.markdown());
    }

    Setup setup() {
        return setup;
    }

    List<Load> loads() {
        return loads;
    }

    String markdown() {
        var parts = new ArrayList<String>();
        parts.add(
                commands.stream()
                        .map(command -> "    " + command + "\n")
                        .collect(Collectors.joining()));
        parts.add(describeSetup());
        if (!loads.isEmpty()) {
            parts.add(Markdown.table(comparison()));
        }
        parts.addAll(paragraphs);
        return String.join("\n", parts);
    }

    /// Returns the text for a terminal.
    String plain() {
        var parts = new ArrayList<>(List.of(describeSetup(), Report.aligned(comparison())));
        parts.addAll(paragraphs);
        return String.join("\n", parts);
    }

    private String describeSetup() {
        return "%sMoldau %s at commit %s%s, on %s cores with %s GiB and Java %s.\n"
                .formatted(
                        setup.smoke()
                                ? "**This was a smoke run, whose figures mean nothing.** "
                                : "",
                        setup.version(),
                        setup.commit(),
                        loads.isEmpty() ? "" : " and Apache Kafka " + setup.kafka(),
                        setup.cores(),
                        setup.memoryGib(),
                        setup.java());
    }

    private List<List<String>> comparison() {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("Load", "Measurement", "Kafka", "Moldau", "Ratio (spread)", "JIT share"));
        loads.forEach(load -> rows.addAll(load.rows()));
        return rows;
    }
}
