package io.moldau.cli;

import io.moldau.cli.text.Table;
import io.moldau.log.explain.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `moldau clients`: samples the connections twice and prints the rates between the samples.
@Command(
        name = "clients",
        description = {
            "List the connected clients of each node, with their library and current traffic.",
            "The data comes from the nodes' admin endpoints (admin.listen), which are sampled twice."
        })
final class ClientsCommand extends AdminCommand {
    private static final List<String> NUMBERS =
            List.of("node", "requests", "receivedBytes", "sentBytes");

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "1",
            description = "time between the samples (default: ${DEFAULT-VALUE})")
    private double seconds;

    @Option(
            names = "--admin",
            split = ",",
            paramLabel = "HOST:PORT,…",
            description = "admin endpoints to query instead of those in the nodes' settings")
    private final List<String> ports = new ArrayList<>();

    /// Fetches the `/clients` response of one node.
    private interface Page {
        List<String> lines() throws Exception;
    }

    @Override
    protected void run(Admin admin) throws Exception {
        if (!(seconds > 0)) {
            throw CliException.usage("--seconds must be greater than 0.");
        }
        var pages = pages(admin);
        var refusals = new HashSet<String>();
        var before = new HashMap<Object, Map<String, Object>>();
        ask(pages, refusals).forEach(row -> before.put(key(row), row));
        long begunNanos = System.nanoTime();
        TimeUnit.MILLISECONDS.sleep((long) (seconds * 1000));
        var now = ask(pages, refusals);
        double passed = (System.nanoTime() - begunNanos) / 1e9;
        if (now.isEmpty() && !refusals.isEmpty()) {
            throw CliException.failure(refusals.iterator().next());
        }
        refusals.forEach(refusal -> session().err().println("moldau: " + refusal));
        now.sort(
                Comparator.comparing((Map<String, Object> row) -> (Long) row.get("node"))
                        .thenComparing(row -> (String) row.get("address")));
        show(now, before, passed);
    }

    private List<Page> pages(Admin admin) throws Exception {
        var pages = new ArrayList<Page>();
        if (ports.isEmpty()) {
            for (var node : admin.describeCluster().nodes().get()) {
                pages.add(() -> OperatorPorts.lines(admin, node, "/clients"));
            }
        }
        for (var port : ports) {
            var at = OperatorPorts.parse(port);
            pages.add(() -> OperatorPorts.lines(at, "/clients"));
        }
        return pages;
    }

    /// Nodes on one machine may configure the same admin port, which only one of them binds.
    /// Duplicate rows are therefore dropped.
    private static List<Map<String, Object>> ask(List<Page> pages, Set<String> refusals)
            throws Exception {
        var rows = new ArrayList<Map<String, Object>>();
        var seen = new HashSet<>();
        for (var page : pages) {
            try {
                for (var row : TabbedPage.rows(page.lines(), NUMBERS)) {
                    if (seen.add(key(row))) {
                        rows.add(row);
                    }
                }
            } catch (CliException refused) {
                refusals.add(refused.getMessage());
            }
        }
        return rows;
    }

    private static Object key(Map<String, Object> row) {
        return List.of(row.get("node"), row.get("connection"));
    }

    private List<String> columns(List<Map<String, Object>> rows) {
        var columns =
                new ArrayList<>(
                        List.of(
                                "node",
                                "address",
                                "principal",
                                "clientId",
                                "library",
                                "version",
                                "listener"));
        columns.addAll(
                asJson()
                        ? List.of(
                                "requestsPerSecond", "receivedBytesPerSecond", "sentBytesPerSecond")
                        : List.of("requests", "in", "out"));
        // The text table has this column only if a client pushes metrics.
        if (asJson() || rows.stream().anyMatch(row -> row.get("tells") != null)) {
            columns.add("tells");
        }
        return columns;
    }

    private void show(
            List<Map<String, Object>> rows,
            Map<Object, Map<String, Object>> before,
            double passed) {
        var columns = columns(rows);
        var table = new Table(columns.toArray(String[]::new));
        for (var row : rows) {
            var earlier = before.get(key(row));
            long requests = Math.round(rate(row, earlier, "requests", passed));
            long in = Math.round(rate(row, earlier, "receivedBytes", passed));
            long out = Math.round(rate(row, earlier, "sentBytes", passed));
            var cells = new HashMap<>(row);
            cells.put("requestsPerSecond", requests);
            cells.put("receivedBytesPerSecond", in);
            cells.put("sentBytesPerSecond", out);
            cells.put("requests", requests + "/s");
            cells.put("in", Amounts.size(in) + "/s");
            cells.put("out", Amounts.size(out) + "/s");
            table.row(columns.stream().map(cells::get).toArray());
        }
        print(table, "No clients are connected.");
    }

    /// A connection that was opened between the samples counts from zero.
    private static double rate(
            Map<String, Object> now, Map<String, Object> earlier, String field, double passed) {
        long before = earlier == null ? 0 : (Long) earlier.get(field);
        return ((Long) now.get(field) - before) / passed;
    }
}
