package io.moldau.cli.admin;

import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "discard",
        description = {
            "Delete the records of a topic that a failback or a forced promotion has saved, on all nodes. This cannot be undone.",
            "It needs Read and Delete on the topic, and runs on any machine."
        })
@NullMarked
public final class DiscardSavedCommand extends DiagnosticsCommand {
    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Override
    protected void run(Admin admin) throws Exception {
        int copies = diagnostics(admin).discardSaved(topic).copies();
        if (asJson()) {
            var table = new Table("topic", "copies");
            table.row(topic, copies);
            print(table, "");
        } else {
            printStatus(
                    copies == 0
                            ? "Topic %s has no saved records.".formatted(topic)
                            : "Deleted %s copies of the saved records of topic %s."
                                    .formatted(copies, topic));
        }
    }
}
