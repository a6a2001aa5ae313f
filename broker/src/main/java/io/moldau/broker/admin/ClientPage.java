package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.net.ConnectedClient;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Renders this node's client connections as tab-separated values, for `moldau clients`, `column
/// -t` and spreadsheets. The counters cover the lifetime of the connection.
public final class ClientPage {

    private ClientPage() {}

    /// Returns the route `/clients`.
    public static Route route(
            int nodeId,
            Supplier<List<ConnectedClient>> clients,
            Supplier<Map<String, String>> clientMetrics) {
        return Route.of(
                "/clients",
                Route.Access.LOCAL_DIAGNOSTIC,
                () -> ApiRoutes.CLIENTS.permission(),
                _ -> AdminResponse.tabSeparated(of(nodeId, clients.get(), clientMetrics.get())));
    }

    /// @param clientMetrics a summary of the metrics that each client has pushed, by address and
    ///   port
    static String of(int nodeId, List<ConnectedClient> clients, Map<String, String> clientMetrics) {
        var page =
                new TsvWriter(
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
                        "tells", // The legacy name of the next column.
                        "clientMetrics");
        for (var client : clients) {
            var summary = clientMetrics.getOrDefault(client.address(), "");
            page.row(
                    nodeId,
                    client.connection(),
                    client.listener(),
                    client.address(),
                    client.principal(),
                    client.clientId(),
                    client.library(),
                    client.version(),
                    client.requests(),
                    client.receivedBytes(),
                    client.sentBytes(),
                    summary,
                    summary);
        }
        return page.text();
    }
}
