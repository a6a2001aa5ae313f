package io.moldau.cli.endpoint;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.EnvelopeClient;
import io.moldau.env.HostPort;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;

/// Calls the admin API, and reads the pages that require a login, through a node's Kafka listener,
/// which accepts every kind of credentials that the client can have. Thread-safe.
public class ListenerPages {
    private static final ScopedValue<Map<ListenerPages, EnvelopeClient>> KEPT_CLIENTS =
            ScopedValue.newInstance();

    private final Admin admin;
    private final Properties clientProperties;
    private volatile boolean hasResponded;

    public ListenerPages(Admin admin, Properties clientProperties) {
        this.admin = admin;
        this.clientProperties = clientProperties;
    }

    /// Code that sends requests.
    public interface Requests {
        void send() throws Exception;
    }

    /// Lets the requests of this thread share their connections. Otherwise each one connects and
    /// authenticates.
    public static void keepingConnections(Requests requests) throws Exception {
        var clients = new HashMap<ListenerPages, EnvelopeClient>();
        try {
            ScopedValue.where(KEPT_CLIENTS, clients)
                    .call(() -> {
                        requests.send();
                        return true;
                    });
        } finally {
            clients.values().forEach(EnvelopeClient::close);
        }
    }

    /// Whether any node has responded, which shows that the client needs no login over HTTP.
    boolean hasResponded() {
        return hasResponded;
    }

    /// @throws CliException if the node is unreachable or rejects the request
    public String read(int nodeId, String target) {
        var page =
                send(
                        nodeId,
                        () -> addressOf(nodeId),
                        PageRequest.newBuilder().setTarget(target).build());
        hasResponded = true;
        var body = page.getBody().toStringUtf8();
        if (page.getStatus() != 200) {
            throw CliException.failure(body.strip());
        }
        return body;
    }

    /// Sends a request to the admin API. Returns empty if the node is too busy to handle it.
    ///
    /// @throws CliException if the node is unreachable, or is not a node of Moldau
    Optional<PageResponse> callApi(Node node, PageRequest request) {
        var page = send(node.id(), () -> new HostPort(node.host(), node.port()), request);
        return Optional.of(page).filter(_ -> !page.getContentType().isEmpty());
    }

    private interface Address {
        HostPort find() throws IOException, ExecutionException, InterruptedException;
    }

    private PageResponse send(int nodeId, Address address, PageRequest page) {
        if (KEPT_CLIENTS.isBound()) {
            var kept =
                    KEPT_CLIENTS
                            .get()
                            .computeIfAbsent(this, _ -> new EnvelopeClient(clientProperties));
            return send(kept, nodeId, address, page);
        }
        try (var client = new EnvelopeClient(clientProperties)) {
            return send(client, nodeId, address, page);
        }
    }

    private static PageResponse send(
            EnvelopeClient client, int nodeId, Address address, PageRequest page) {
        var target = page.getTarget();
        try {
            var broker = address.find();
            if (!client.isMoldau(broker)) {
                throw new IOException("it is not a node of Moldau");
            }
            var response = client.send(broker, page, PageResponse.parser());
            if (response.getStatus() == 0) {
                throw new IOException("it runs a version that this command does not support");
            }
            return response;
        } catch (IOException | ExecutionException failure) {
            throw CliException.failure(
                    "Cannot read %s through the Kafka listener of node %s: %s."
                            .formatted(target, nodeId, failure.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw CliException.failure("Node %s did not respond in time.".formatted(nodeId));
        }
    }

    private HostPort addressOf(int nodeId)
            throws IOException, ExecutionException, InterruptedException {
        return admin.describeCluster().nodes().get().stream()
                .filter(node -> node.id() == nodeId)
                .findFirst()
                .map(node -> new HostPort(node.host(), node.port()))
                .orElseThrow(() -> new IOException("it is not an active broker of this cluster"));
    }
}
