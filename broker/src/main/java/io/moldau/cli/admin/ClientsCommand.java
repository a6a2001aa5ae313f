package io.moldau.cli.admin;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.AdminEndpointClient;
import io.moldau.cli.common.CliException;
import io.moldau.cli.text.Table;
import io.moldau.log.explain.UnitFormat;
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
            "The data comes from the nodes' admin endpoints (admin.listen), which are sampled"
                    + " twice."
        })
public final class ClientsCommand extends AdminCommand {
    private static final List<String> NUMERIC_FIELDS =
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
    private final List<String> endpoints = new ArrayList<>();

    /// Fetches the `/clients` response of one node.
    private interface ClientsRequest {
        List<String> lines() throws Exception;
    }

    @Override
    protected void run(Admin admin) throws Exception {
        if (!(seconds > 0)) {
            throw CliException.usage("--seconds must be greater than 0.");
        }
        var sources = requests(admin);
        var errors = new HashSet<String>();
        var before = new HashMap<Object, Map<String, Object>>();
        sample(sources, errors).forEach(row -> before.put(key(row), row));
        long startNanos = System.nanoTime();
        TimeUnit.MILLISECONDS.sleep((long) (seconds * 1000));
        var now = sample(sources, errors);
        double elapsedSeconds = (System.nanoTime() - startNanos) / 1e9;
        if (now.isEmpty() && !errors.isEmpty()) {
            throw CliException.failure(errors.iterator().next());
        }
        errors.forEach(error -> session().err().println("moldau: " + error));
        now.sort(
                Comparator.comparing((Map<String, Object> row) -> (Long) row.get("node"))
                        .thenComparing(row -> (String) row.get("address")));
        show(now, before, elapsedSeconds);
    }

    private List<ClientsRequest> requests(Admin admin) throws Exception {
        var sources = new ArrayList<ClientsRequest>();
        if (endpoints.isEmpty()) {
            for (var node : admin.describeCluster().nodes().get()) {
                sources.add(() -> AdminEndpointClient.getLines(admin, node, "/clients"));
            }
        }
        for (var endpoint : endpoints) {
            var address = AdminEndpointClient.parse(endpoint);
            sources.add(() -> AdminEndpointClient.getLines(address, "/clients"));
        }
        return sources;
    }

    /// Nodes on one machine may configure the same admin port, which only one of them binds.
    /// Duplicate rows are therefore dropped.
    private static List<Map<String, Object>> sample(
            List<ClientsRequest> sources, Set<String> errors) throws Exception {
        var rows = new ArrayList<Map<String, Object>>();
        var seen = new HashSet<>();
        for (var source : sources) {
            try {
                for (var row : TabSeparatedParser.rows(source.lines(), NUMERIC_FIELDS)) {
                    if (seen.add(key(row))) {
                        rows.add(row);
                    }
                }
            } catch (CliException failure) {
                errors.add(failure.getMessage());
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
            columns.add("clientMetrics");
        }
        return columns;
    }

    private void show(
            List<Map<String, Object>> rows,
            Map<Object, Map<String, Object>> before,
            double elapsedSeconds) {
        var columns = columns(rows);
        var table = new Table(columns.toArray(String[]::new));
        if (asJson()) {
            table.withLegacyField("tells", "clientMetrics");
        }
        for (var row : rows) {
            var earlier = before.get(key(row));
            long requests = Math.round(rate(row, earlier, "requests", elapsedSeconds));
            long in = Math.round(rate(row, earlier, "receivedBytes", elapsedSeconds));
            long out = Math.round(rate(row, earlier, "sentBytes", elapsedSeconds));
            var cells = new HashMap<>(row);
            cells.put("clientMetrics", row.get("tells"));
            cells.put("requestsPerSecond", requests);
            cells.put("receivedBytesPerSecond", in);
            cells.put("sentBytesPerSecond", out);
            cells.put("requests", requests + "/s");
            cells.put("in", UnitFormat.size(in) + "/s");
            cells.put("out", UnitFormat.size(out) + "/s");
            table.row(columns.stream().map(cells::get).toArray());
        }
        print(table, "No clients are connected.");
    }

    /// A connection that was opened between the samples counts from zero.
    private static double rate(
            Map<String, Object> now,
            Map<String, Object> earlier,
            String field,
            double elapsedSeconds) {
        long before = earlier == null ? 0 : (Long) earlier.get(field);
        return ((Long) now.get(field) - before) / elapsedSeconds;
    }
}
