package io.moldau.cli.admin;

import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.DurationConverter;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import io.moldau.env.UnitFormat;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `moldau clients`: samples the connections twice and prints the rates between the samples.
@Command(
        name = "clients",
        description = {
            "List the connected clients of each node, with their library and current traffic.",
            "The nodes are sampled twice."
        })
public final class ClientsCommand extends DiagnosticsCommand {
    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "1",
            description = "time between the samples (default: ${DEFAULT-VALUE})",
            converter = DurationConverter.Seconds.class)
    private double seconds;

    private final Map<Object, Client> before = new HashMap<>();
    private double elapsedSeconds;

    @Override
    protected void run(Admin admin) throws Exception {
        if (!(seconds > 0)) {
            throw CliException.usage("--seconds must be greater than 0.");
        }
        diagnostics(admin).clients().items().forEach(client -> before.put(key(client), client));
        long startNanos = System.nanoTime();
        TimeUnit.MILLISECONDS.sleep((long) (seconds * 1000));
        var now = diagnostics(admin).clients();
        elapsedSeconds = (System.nanoTime() - startNanos) / 1e9;
        now.errors().forEach(error -> printNotice("moldau: " + error));
        var order = Comparator.comparingInt(Client::node).thenComparing(Client::address);
        show(now.items().stream().sorted(order).toList());
    }

    private static Object key(Client client) {
        return List.of(client.node(), client.connection());
    }

    private void show(List<Client> rows) {
        var table =
                Table.of(rows)
                        .column("node", Client::node)
                        .column("address", row -> nullIfEmpty(row.address()))
                        .column("principal", row -> nullIfEmpty(row.principal()))
                        .column("clientId", row -> nullIfEmpty(row.clientId()))
                        .column("library", row -> nullIfEmpty(row.library()))
                        .column("version", row -> nullIfEmpty(row.version()))
                        .column("listener", row -> nullIfEmpty(row.listener()));
        if (asJson()) {
            table.column("requestsPerSecond", row -> rate(row, Client::requests))
                    .column("receivedBytesPerSecond", row -> rate(row, Client::receivedBytes))
                    .column("sentBytesPerSecond", row -> rate(row, Client::sentBytes));
        } else {
            table.column("requests", row -> rate(row, Client::requests) + "/s")
                    .column("in", row -> UnitFormat.size(rate(row, Client::receivedBytes)) + "/s")
                    .column("out", row -> UnitFormat.size(rate(row, Client::sentBytes)) + "/s");
        }
        if (asJson() || rows.stream().anyMatch(ClientsCommand::isThrottled)) {
            table.column("throttleTimeMs", Client::throttleTimeMs);
        }
        // The text table has this column only if a client pushes metrics.
        if (asJson() || rows.stream().anyMatch(row -> row.clientMetrics() != null)) {
            table.column("clientMetrics", row -> nullIfEmpty(row.clientMetrics()));
        }
        print(table.build(), "No clients are connected.");
    }

    private static boolean isThrottled(Client client) {
        return client.throttleTimeMs() != null && client.throttleTimeMs() > 0;
    }

    private static @Nullable String nullIfEmpty(@Nullable String text) {
        return "".equals(text) ? null : text;
    }

    /// A connection that was opened between the samples counts from zero.
    private long rate(Client now, ToLongFunction<Client> counter) {
        var earlier = before.get(key(now));
        long initial = earlier == null ? 0 : counter.applyAsLong(earlier);
        return Math.round((counter.applyAsLong(now) - initial) / elapsedSeconds);
    }
}
