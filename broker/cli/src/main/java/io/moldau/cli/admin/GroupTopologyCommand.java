package io.moldau.cli.admin;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.text.Table;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescription;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescription.Source;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "topology",
        description =
                "Show the sources, processors, state stores and sinks of a streams group's"
                        + " application.")
final class GroupTopologyCommand extends AdminCommand {
    @Parameters(paramLabel = "GROUP", description = "group id")
    private String group;

    @Override
    protected void run(Admin admin) throws Exception {
        var description =
                StreamsGroupReport.describe(admin, group, true)
                        .orElseThrow(() ->
                                CliException.failure(
                                        "There is no streams group %s.".formatted(group)))
                        .topologyDescription()
                        .orElseThrow(() ->
                                CliException.failure(
                                        "No member of group %s has sent its topology. Kafka Streams sends it since version 4.4."
                                                .formatted(group)));
        print(table(description), "The topology is empty.");
    }

    private static Table table(StreamsGroupTopologyDescription description) {
        var table = new Table("subtopology", "node", "type", "topics", "stores", "successors");
        for (var subtopology : description.subtopologies()) {
            subtopology.nodes().forEach(node -> addRow(table, subtopology.id(), node));
        }
        for (var store : description.globalStores()) {
            addRow(table, "global", store.source());
            addRow(table, "global", store.processor());
        }
        return table;
    }

    private static void addRow(Table table, String subtopology, Node node) {
        var type =
                switch (node) {
                    case Source _ -> "source";
                    case Sink _ -> "sink";
                    case Processor _ -> "processor";
                    default -> null;
                };
        List<String> topics =
                switch (node) {
                    case Source source -> sorted(source.topics());
                    case Sink sink -> sorted(sink.topic().stream().toList());
                    default -> List.of();
                };
        var stores = node instanceof Processor processor ? sorted(processor.stores()) : List.of();
        table.row(subtopology, node.name(), type, topics, stores, sorted(node.successors()));
    }

    private static List<String> sorted(Collection<String> names) {
        return names.stream().sorted().map(Table::printable).toList();
    }
}
