package io.moldau.broker.admin;

import io.moldau.broker.net.ConnectedClient;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Renders this node's client connections as tab-separated values, for `moldau clients`, `column
/// -t` and spreadsheets. The counters cover the lifetime of the connection.
final class ClientPage {
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
    private static final String HEADER =
            String.join(
                    "\t",
                    "node",
                    "connection",
                    "listener",
                    "address",
                    "principal",
                    "clientId",
                    "library",
                    "version",
                    "requests",
                    "receivedBytes",
                    "sentBytes",
                    "tells");

    private ClientPage() {}

    /// @param clientMetrics a summary of the metrics that each client has pushed, by address and
    ///   port
    static String of(int nodeId, List<ConnectedClient> clients, Map<String, String> clientMetrics) {
        var page = new StringBuilder(HEADER).append('\n');
        for (var client : clients) {
            page.append(nodeId)
                    .append('\t')
                    .append(client.connection())
                    .append('\t')
                    .append(client.listener())
                    .append('\t')
                    .append(client.address())
                    .append('\t')
                    .append(printable(client.principal()))
                    .append('\t')
                    .append(printable(client.clientId()))
                    .append('\t')
                    .append(client.library())
                    .append('\t')
                    .append(client.version())
                    .append('\t')
                    .append(client.requests())
                    .append('\t')
                    .append(client.receivedBytes())
                    .append('\t')
                    .append(client.sentBytes())
                    .append('\t')
                    .append(clientMetrics.getOrDefault(client.address(), ""))
                    .append('\n');
        }
        return page.toString();
    }

    /// Replaces control characters, because clients choose their own names.
    private static String printable(String name) {
        return CONTROL.matcher(name).replaceAll("\ufffd");
    }
}
