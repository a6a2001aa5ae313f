package io.moldau.cli.admin;

import io.moldau.broker.admin.model.ClusterModel.InvalidProducer;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import io.moldau.env.UnitFormat;
import java.util.Comparator;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

@Command(
        name = "invalid-producers",
        description = {
            "List the clients whose records have failed schema validation, newest first."
        })
@NullMarked
final class InvalidProducersCommand extends DiagnosticsCommand {
    @Override
    protected void run(Admin admin) throws Exception {
        var producers = diagnostics(admin).invalidProducers();
        producers.errors().forEach(error -> printNotice("moldau: " + error));
        var rows =
                producers.items().stream()
                        .sorted(Comparator.comparingLong(InvalidProducer::lastAtMs).reversed())
                        .toList();
        long nowMs = System.currentTimeMillis();
        var table =
                Table.of(rows)
                        .column("topic", InvalidProducer::topic)
                        .column("principal", InvalidProducer::principal)
                        .column("host", InvalidProducer::host)
                        .column("clientId", InvalidProducer::clientId)
                        .column("node", InvalidProducer::node)
                        .column("rejected", InvalidProducer::rejected)
                        .column("stored", InvalidProducer::stored)
                        .column(
                                asJson() ? "lastAtMs" : "last",
                                row ->
                                        asJson()
                                                ? (Object) row.lastAtMs()
                                                : UnitFormat.duration(
                                                                Math.max(0, nowMs - row.lastAtMs()))
                                                        + " ago")
                        .column("reason", InvalidProducer::reason)
                        .build();
        print(table, "No record has failed schema validation since the nodes started.");
    }
}
