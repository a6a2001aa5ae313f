package io.moldau.cli.admin;

import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import io.moldau.log.explain.UnitFormat;
import java.util.Comparator;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;

@Command(
        name = "denials",
        description = {
            "List the recently denied requests of all nodes, newest first.",
            "The data comes from the nodes' admin endpoints (admin.listen)."
        })
final class DenialsCommand extends DiagnosticsCommand {

    @Override
    protected void run(Admin admin) throws Exception {
        var denials = diagnostics(admin).denials();
        denials.errors().forEach(error -> session().err().println("moldau: " + error));
        var rows =
                denials.items().stream()
                        .sorted(Comparator.comparingLong(Denial::lastAtMs).reversed())
                        .toList();
        long nowMs = System.currentTimeMillis();
        var table =
                new Table(
                        "node",
                        asJson() ? "lastAtMs" : "last",
                        "count",
                        "principal",
                        "host",
                        "clientId",
                        "request",
                        "operation",
                        "resource",
                        "name",
                        "reason");
        table.withLegacyField("times", "count").withLegacyField("why", "reason");
        for (var row : rows) {
            table.row(
                    row.node(),
                    asJson() ? (Object) row.lastAtMs() : ago(nowMs - row.lastAtMs()),
                    row.count(),
                    row.principal(),
                    row.host(),
                    row.clientId(),
                    row.request(),
                    AclOptions.displayName(row.operation()),
                    AclOptions.displayName(row.resourceType()),
                    row.resourceName(),
                    row.reason());
        }
        print(table, "No requests were denied since the nodes started.");
    }

    private static String ago(long ms) {
        return UnitFormat.duration(Math.max(0, ms)) + " ago";
    }
}
