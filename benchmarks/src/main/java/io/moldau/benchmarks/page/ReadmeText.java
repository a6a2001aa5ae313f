package io.moldau.benchmarks.page;

import io.moldau.benchmarks.compare.BrokerType;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// The README's figures.
///
/// @param sections all sections of the page, beginning with the headline
@NullMarked
record ReadmeText(List<SectionText> sections) {
    private SectionText headline() {
        return sections.getFirst();
    }

    Chart chart() {
        return new Chart(systems(), headline().loads());
    }

    private String systems() {
        var setup = headline().setup();
        return "Moldau %s (commit %s) and Apache Kafka %s on the same %s cores"
                .formatted(setup.version(), setup.commit(), setup.kafka(), setup.cores());
    }

    /// Returns the sentence of the introduction.
    String failover() {
        var gap =
                sections.stream()
                        .flatMap(section -> section.loads().stream())
                        .filter(load -> load.name().equals(ComparedTables.LEADER_KILL))
                        .findFirst()
                        .orElseThrow()
                        .mainFigure();
        return "After a leader is killed, writes pause for %s ms; on Kafka, for %s ms."
                .formatted(gap.moldauMedian(), gap.kafkaMedian());
    }

    /// @param chartPath relative to the README
    String performance(String chartPath) {
        return """
        %s, with three nodes each and their default settings:

        ![%s](%s)

        %s%s\
        """
                .formatted(systems(), chart().altText(), chartPath, compiling(), losses());
    }

    private String compiling() {
        var loads = headline().loads();
        long count = loads.stream().filter(load -> load.isCompiling(BrokerType.KAFKA)).count();
        return count == 0
                ? ""
                : "**Kafka's JVMs were still compiling under %s of these %s loads,** which can overstate Moldau's lead.\n\n"
                        .formatted(count, loads.size());
    }

    private String losses() {
        var items = new StringBuilder();
        for (var section : sections) {
            section.loads().stream()
                    .filter(load -> load.figures().stream().anyMatch(Figure::isLoss))
                    .forEach(load -> items.append(lossesOf(load, section.setup())));
        }
        return items.isEmpty()
                ? "Apart from ties, Moldau was worse than Kafka in no figure of the benchmark page.\n"
                : "Apart from ties, Moldau was worse than Kafka in these figures of the benchmark page:\n\n"
                        + items;
    }

    private String lossesOf(Load load, Setup setup) {
        var origin = setup.matches(headline().setup()) ? "" : ", at commit " + setup.commit();
        return load.figures().stream()
                .filter(Figure::isLoss)
                .map(figure ->
                        "%s: %s against Kafka's %s%s."
                                .formatted(
                                        figure.label(),
                                        figure.moldauMedian(),
                                        figure.kafkaMedian(),
                                        figure.ratio().pairs() == 1 ? " in one run" : ""))
                .collect(
                        Collectors.joining(" ", "- **" + load.name() + "**" + origin + ". ", "\n"));
    }
}
