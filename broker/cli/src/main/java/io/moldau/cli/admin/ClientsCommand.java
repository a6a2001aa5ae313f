package io.moldau.cli.admin;

import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.cli.common.CliException;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import io.moldau.log.explain.UnitFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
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
public final class ClientsCommand extends DiagnosticsCommand {

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "1",
            description = "time between the samples (default: ${DEFAULT-VALUE})")
    private double seconds;

    @Override
    protected void run(Admin admin) throws Exception {
        if (!(seconds > 0)) {
            throw CliException.usage("--seconds must be greater than 0.");
        }
        var before = new HashMap<Object, Client>();
        diagnostics(admin).clients().items().forEach(client -> before.put(key(client), client));
        long startNanos = System.nanoTime();
        TimeUnit.MILLISECONDS.sleep((long) (seconds * 1000));
        var now = diagnostics(admin).clients();
        double elapsedSeconds = (System.nanoTime() - startNanos) / 1e9;
        now.errors().forEach(error -> session().err().println("moldau: " + error));
        show(
                now.items().stream()
                        .sorted(
                                Comparator.comparingInt(Client::node)
                                        .thenComparing(Client::address))
                        .toList(),
                before,
                elapsedSeconds);
    }

    private static Object key(Client client) {
        return List.of(client.node(), client.connection());
    }

    private List<String> columns(List<Client> rows) {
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
        if (asJson() || rows.stream().anyMatch(row -> row.clientMetrics() != null)) {
            columns.add("clientMetrics");
        }
        return columns;
    }

    private void show(List<Client> rows, Map<Object, Client> before, double elapsedSeconds) {
        var columns = columns(rows);
        var table = new Table(columns.toArray(String[]::new));
        if (asJson()) {
            table.withLegacyField("tells", "clientMetrics");
        }
        for (var row : rows) {
            var earlier = before.get(key(row));
            long requests = Math.round(rate(row, earlier, Client::requests, elapsedSeconds));
            long in = Math.round(rate(row, earlier, Client::receivedBytes, elapsedSeconds));
            long out = Math.round(rate(row, earlier, Client::sentBytes, elapsedSeconds));
            var cells =
                    new HashMap<String, Object>(
                            Map.of(
                                    "node",
                                    row.node(),
                                    "address",
                                    row.address(),
                                    "principal",
                                    row.principal(),
                                    "clientId",
                                    row.clientId(),
                                    "library",
                                    row.library(),
                                    "version",
                                    row.version(),
                                    "listener",
                                    row.listener()));
            cells.put("clientMetrics", row.clientMetrics());
            cells.values().removeIf(""::equals);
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
            Client now, Client earlier, ToLongFunction<Client> counter, double elapsedSeconds) {
        long before = earlier == null ? 0 : counter.applyAsLong(earlier);
        return (counter.applyAsLong(now) - before) / elapsedSeconds;
    }
}
