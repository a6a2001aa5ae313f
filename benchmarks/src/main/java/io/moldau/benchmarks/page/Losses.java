package io.moldau.benchmarks.page;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// The benchmark page's list of the figures in which Moldau is worse than Kafka.
///
/// @param sections all sections of the page, beginning with the headline
@NullMarked
record Losses(List<SectionText> sections) {
    String markdown() {
        var items = new StringBuilder();
        for (var section : sections) {
            section.loads().stream()
                    .filter(load -> load.figures().stream().anyMatch(Figure::isLoss))
                    .forEach(load -> items.append(itemOf(load, section.setup())));
        }
        return items.isEmpty()
                ? "Apart from ties, Moldau was worse than Kafka in none of the generated comparisons."
                : "Apart from ties, Moldau was worse than Kafka in these of the generated comparisons:\n\n"
                        + items;
    }

    private String itemOf(Load load, Setup setup) {
        var origin =
                setup.matches(sections.getFirst().setup()) ? "" : ", at commit " + setup.commit();
        return load.figures().stream()
                .filter(Figure::isLoss)
                .map(figure ->
                        "%s: %s against Kafka's %s%s."
                                .formatted(
                                        figure.label(),
                                        Markdown.number(figure.moldau().median()),
                                        Markdown.number(figure.kafka().median()),
                                        figure.ratio().pairs() == 1 ? " in one run" : ""))
                .collect(
                        Collectors.joining(" ", "- **" + load.name() + "**" + origin + ". ", "\n"));
    }
}
