package io.moldau.cli.endpoint;

import io.moldau.broker.admin.route.PageFormats;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.EnvelopeClient;
import io.moldau.env.HostPort;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;

/// Calls the admin API, and reads the pages that require a login, through a node's Kafka listener,
/// which accepts every kind of credentials that the client can have. Thread-safe.
public final class ListenerPages {
    private final Admin admin;
    private final Properties clientProperties;
    private volatile boolean hasResponded;

    public ListenerPages(Admin admin, Properties clientProperties) {
        this.admin = admin;
        this.clientProperties = clientProperties;
    }

    /// Whether any node has responded, which shows that the client needs no login over HTTP.
    boolean hasResponded() {
        return hasResponded;
    }

    /// @throws CliException if the node is unreachable or rejects the request
    public String read(int nodeId, String target) {
        return request(nodeId, target, page -> bodyOf(target, page));
    }

    /// Reads a page that needs no admin endpoint. Returns empty if the node's version lacks it.
    ///
    /// @throws CliException if the node is unreachable or rejects the request
    public Optional<String> find(int nodeId, String target) {
        return request(
                nodeId,
                target,
                page -> isUnknown(page) ? Optional.empty() : Optional.of(bodyOf(target, page)));
    }

    private static boolean isUnknown(PageResponse page) {
        return PageFormats.isUnknownPage(page.getStatus(), page.getBody().toStringUtf8());
    }

    private interface Parser<T> {
        T parse(PageResponse page) throws IOException;
    }

    /// Sends a request without a body to the admin API. Returns empty if the node's listeners do
    /// not serve the API, as in version 0.3.0.
    ///
    /// @throws CliException if the node is unreachable, or is not a node of Moldau
    Optional<PageResponse> callApi(Node node, String method, String target) {
        return request(
                node.id(),
                () -> new HostPort(node.host(), node.port()),
                PageRequest.newBuilder().setMethod(method).setTarget(target).build(),
                page -> Optional.of(page).filter(_ -> !page.getContentType().isEmpty()));
    }

    private interface Address {
        HostPort find() throws IOException, ExecutionException, InterruptedException;
    }

    private <T> T request(int nodeId, String target, Parser<T> parser) {
        return request(
                nodeId,
                () -> addressOf(nodeId),
                PageRequest.newBuilder().setTarget(target).build(),
                parser);
    }

    private <T> T request(int nodeId, Address address, PageRequest page, Parser<T> parser) {
        var target = page.getTarget();
        try (var client = new EnvelopeClient(clientProperties)) {
            var broker = address.find();
            if (!client.isMoldau(broker)) {
                throw new IOException("it is not a node of Moldau");
            }
            return parser.parse(client.send(broker, page, PageResponse.parser()));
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

    private String bodyOf(String target, PageResponse page) throws IOException {
        if (page.getStatus() == 0 && !target.equals(PageFormats.PROBLEMS_PATH)) {
            throw new IOException(
                    "it runs an earlier version, and another node uses the port of its admin.listen");
        }
        hasResponded = true;
        var body = page.getBody().toStringUtf8();
        if (page.getStatus() == 0) {
            throw new IOException("it runs an earlier version");
        }
        if (page.getStatus() != 200) {
            throw CliException.failure(body.strip());
        }
        return body;
    }
}
