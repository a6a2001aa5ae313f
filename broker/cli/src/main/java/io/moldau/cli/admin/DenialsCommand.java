package io.moldau.cli.admin;

import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import io.moldau.env.UnitFormat;
import java.util.Comparator;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;

@Command(
        name = "denials",
        description = {"List the recently denied requests of all nodes, newest first."})
final class DenialsCommand extends DiagnosticsCommand {
    @Override
    protected void run(Admin admin) throws Exception {
        var denials = diagnostics(admin).denials();
        denials.errors().forEach(error -> printNotice("moldau: " + error));
        var rows =
                denials.items().stream()
                        .sorted(Comparator.comparingLong(Denial::lastAtMs).reversed())
                        .toList();
        long nowMs = System.currentTimeMillis();
        var table =
                Table.of(rows)
                        .column("node", Denial::node)
                        .column(
                                asJson() ? "lastAtMs" : "last",
                                row ->
                                        asJson()
                                                ? (Object) row.lastAtMs()
                                                : ago(nowMs - row.lastAtMs()))
                        .column("count", Denial::count)
                        .column("principal", Denial::principal)
                        .column("host", Denial::host)
                        .column("clientId", Denial::clientId)
                        .column("request", Denial::request)
                        .column("operation", row -> AclOptions.displayName(row.operation()))
                        .column("resource", row -> AclOptions.displayName(row.resourceType()))
                        .column("name", Denial::resourceName)
                        .column("reason", Denial::reason)
                        .build();
        print(table, "No requests were denied since the nodes started.");
    }

    private static String ago(long ms) {
        return UnitFormat.duration(Math.max(0, ms)) + " ago";
    }
}
