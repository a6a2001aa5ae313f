package io.moldau.benchmarks.page;

import io.moldau.benchmarks.compare.BrokerType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The README's table of figures.
///
/// @param sections all sections of the page, beginning with the headline
@NullMarked
record ReadmeText(List<SectionText> sections) {
    /// @param figure the index among the figures of the load
    private record Row(String title, String load, int figure) {}

    private static final List<Row> ROWS =
            List.of(
                    new Row("Produce, records of 1 KB per second", ComparedTables.PRODUCE, 0),
                    new Row("Consume, MB/s", ComparedTables.CONSUME, 0),
                    new Row("End-to-end p99 at 2,000 records/s, ms", ComparedTables.LATENCY, 1),
                    new Row("Pause after a leader is killed, ms", ComparedTables.LEADER_KILL, 0),
                    new Row("Memory of a node, MiB", ComparedTables.MEMORY, 0),
                    new Row("CPU to read from one node's disk, s/GB", ComparedTables.COLD_READ, 1));

    String performance() {
        var rows = new ArrayList<List<String>>();
        var setup = sections.getFirst().setup();
        rows.add(List.of("", "Kafka " + setup.kafka(), "Moldau", "Moldau is"));
        boolean isCompiling = false;
        for (var row : ROWS) {
            var load = loadNamed(row.load());
            var figure = load.figures().get(row.figure());
            isCompiling |= load.isCompiling(BrokerType.KAFKA);
            rows.add(
                    List.of(
                            row.title(),
                            Markdown.twoDigits(figure.kafka().median()),
                            Markdown.twoDigits(figure.moldau().median()),
                            figure.isLoss()
                                    ? "worse"
                                    : figure.ratio().isTie() ? "equal" : "better"));
        }
        return "%s\nBoth ran with their default settings, on three nodes unless noted, and shared %s cores with the clients.%s"
                .formatted(
                        Markdown.table(rows),
                        setup.cores(),
                        isCompiling
                                ? " Kafka's JVMs were still compiling, which can overstate Moldau's lead."
                                : "");
    }

    private Load loadNamed(String name) {
        return sections.stream()
                .flatMap(section -> section.loads().stream())
                .filter(load -> load.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
