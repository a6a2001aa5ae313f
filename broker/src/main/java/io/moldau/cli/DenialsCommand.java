package io.moldau.cli;

import io.moldau.cli.text.Table;
import io.moldau.log.explain.Amounts;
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
    private static final int TIME = 1;
    private static final int TIMES = 2;
    private static final int OPERATION = 7;
    private static final int RESOURCE = 8;

    @Override
    protected void run(Admin admin) throws Exception {
        // Nodes on one machine may configure the same admin port, which only one of them binds. The
        // set drops the duplicate lines.
        var lines = new LinkedHashSet<String>();
        var refusals = new LinkedHashSet<String>();
        var nodes = admin.describeCluster().nodes().get();
        for (var node : nodes) {
            try {
                lines.addAll(OperatorPorts.lines(admin, node, "/denials"));
            } catch (CliException refused) {
                refusals.add(refused.getMessage());
            }
        }
        if (lines.isEmpty() && !refusals.isEmpty()) {
            throw CliException.failure(refusals.getFirst());
        }
        refusals.forEach(refusal -> session().err().println("moldau: " + refusal));
        var rows = new ArrayList<List<String>>();
        lines.stream()
                .skip(1) // The header line.
                .forEach(line -> rows.add(List.of(line.split("\t", -1))));
        rows.sort(
                Comparator.comparing((List<String> row) -> Long.valueOf(row.get(TIME))).reversed());
        long nowMs = System.currentTimeMillis();
        var table =
                new Table(
                        "node",
                        asJson() ? "lastAtMs" : "last",
                        "times",
                        "principal",
                        "host",
                        "clientId",
                        "request",
                        "operation",
                        "resource",
                        "name",
                        "why");
        for (var row : rows) {
            var cells = new ArrayList<Object>(row);
            long atMs = Long.parseLong(row.get(TIME));
            cells.set(0, Long.valueOf(row.getFirst()));
            cells.set(TIME, asJson() ? (Object) atMs : ago(nowMs - atMs));
            cells.set(TIMES, Long.valueOf(row.get(TIMES)));
            cells.set(OPERATION, AclOptions.word(AclOperation.valueOf(row.get(OPERATION))));
            cells.set(RESOURCE, AclOptions.word(ResourceType.valueOf(row.get(RESOURCE))));
            table.row(cells.toArray());
        }
        print(table, "No requests were denied since the nodes started.");
    }

    private static String ago(long ms) {
        return Amounts.time(Math.max(0, ms)) + " ago";
    }
}
