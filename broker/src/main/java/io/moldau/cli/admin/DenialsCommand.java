package io.moldau.cli.admin;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.AdminEndpointClient;
import io.moldau.cli.common.CliException;
import io.moldau.cli.text.Table;
import io.moldau.log.explain.UnitFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import picocli.CommandLine.Command;

@Command(
        name = "denials",
        description = {
            "List the recently denied requests of all nodes, newest first.",
            "The data comes from the nodes' admin endpoints (admin.listen)."
        })
final class DenialsCommand extends AdminCommand {
    private static final int TIME_COLUMN = 1;
    private static final int COUNT_COLUMN = 2;
    private static final int OPERATION_COLUMN = 7;
    private static final int RESOURCE_COLUMN = 8;

    @Override
    protected void run(Admin admin) throws Exception {
        // Nodes on one machine may configure the same admin port, which only one of them binds. The
        // set drops the duplicate lines.
        var lines = new LinkedHashSet<String>();
        var errors = new LinkedHashSet<String>();
        var nodes = admin.describeCluster().nodes().get();
        for (var node : nodes) {
            try {
                lines.addAll(AdminEndpointClient.getLines(admin, node, "/denials"));
            } catch (CliException failure) {
                errors.add(failure.getMessage());
            }
        }
        if (lines.isEmpty() && !errors.isEmpty()) {
            throw CliException.failure(errors.getFirst());
        }
        errors.forEach(error -> session().err().println("moldau: " + error));
        var rows = new ArrayList<List<String>>();
        lines.stream()
                .skip(1) // The header line.
                .forEach(line -> rows.add(List.of(line.split("\t", -1))));
        rows.sort(
                Comparator.comparing((List<String> row) -> Long.valueOf(row.get(TIME_COLUMN)))
                        .reversed());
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
            var cells = new ArrayList<Object>(row);
            long atMs = Long.parseLong(row.get(TIME_COLUMN));
            cells.set(0, Long.valueOf(row.getFirst()));
            cells.set(TIME_COLUMN, asJson() ? (Object) atMs : ago(nowMs - atMs));
            cells.set(COUNT_COLUMN, Long.valueOf(row.get(COUNT_COLUMN)));
            cells.set(
                    OPERATION_COLUMN,
                    AclOptions.displayName(AclOperation.valueOf(row.get(OPERATION_COLUMN))));
            cells.set(
                    RESOURCE_COLUMN,
                    AclOptions.displayName(ResourceType.valueOf(row.get(RESOURCE_COLUMN))));
            table.row(cells.toArray());
        }
        print(table, "No requests were denied since the nodes started.");
    }

    private static String ago(long ms) {
        return UnitFormat.duration(Math.max(0, ms)) + " ago";
    }
}
