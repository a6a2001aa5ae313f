package io.moldau.cli.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.SessionModel;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.RequestBinding;
import io.moldau.cli.common.CliException;
import io.moldau.proto.admin.PageRequest;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/// Calls the admin API of the first node that serves it. Thread-safe.
///
/// It uses the Kafka listeners. HTTP is for the endpoints that the user has named, and for nodes
/// whose listeners do not serve the API to this client.
final class AdminApiClient {
    private final Admin admin;
    private final EndpointLocator locator;
    private final EndpointHttp http;
    private final ListenerPages listeners;
    private volatile @Nullable String clusterId;

    /// The endpoint that responded last.
    private volatile @Nullable Endpoint current;

    /// A node rejected a request.
    static final class RejectedException extends Exception {
        private static final long serialVersionUID = 1;

        /// Whether it rejected the way in which the client connected, and not the request.
        final boolean isAboutConnection;

        private RejectedException(String message, ApiError error) {
            super(message);
            isAboutConnection =
                    List.of(
                                    ApiError.AUTHENTICATION_REQUIRED,
                                    ApiError.LOCAL_ONLY,
                                    ApiError.TLS_REQUIRED)
                            .contains(error.code());
        }
    }

    private interface Endpoint {
        /// Returns the body of a successful response.
        ///
        /// @throws CliException if the endpoint is unreachable or does not serve the API
        byte[] send(String method, String target) throws Exception;
    }

    AdminApiClient(
            Admin admin, EndpointLocator locator, EndpointHttp http, ListenerPages listeners) {
        this.admin = admin;
        this.locator = locator;
        this.http = http;
        this.listeners = listeners;
    }

    /// Reads all pages of a list.
    <Q, T> Page<T> list(ApiRoute<Q, Page<T>> route, Function<PageQuery, Q> request)
            throws Exception {
        return allPages(query -> call(route, request.apply(query)));
    }

    /// Reads one node's part of a list; see [#callNode].
    <Q, T> List<T> listNode(Node node, ApiRoute<Q, Page<T>> route, Function<PageQuery, Q> request)
            throws Exception {
        var page = allPages(query -> callNode(node, route, request.apply(query)));
        for (var missing : page.unavailableNodes()) {
            if (missing.node() == node.id()) {
                throw CliException.failure(missing.reason());
            }
        }
        return page.items();
    }

    private interface PageReader<T> {
        Page<T> read(PageQuery query) throws Exception;
    }

    private static <T> Page<T> allPages(PageReader<T> reader) throws Exception {
        var items = new ArrayList<T>();
        Page<T> page;
        do {
            var query = new PageQuery(null, null, false, items.size(), PageQuery.LIMIT_MAX);
            page = reader.read(query);
            items.addAll(page.items());
        } while (items.size() < page.total() && !page.items().isEmpty());
        return new Page<>(items, items.size(), page.unavailableNodes());
    }

    /// Sends a GET request.
    ///
    /// @throws RejectedException if a node rejects the request
    /// @throws CliException if no node serves the API
    <Q, S> S call(ApiRoute<Q, S> route, Q request) throws Exception {
        var target = RequestBinding.target(route, request);
        var known = current;
        if (known != null) {
            try {
                return route.readResponse(known.send("GET", target));
            } catch (RejectedException rejected) {
                // A listener may serve this client only some routes.
                if (!rejected.isAboutConnection) {
                    throw rejected;
                }
            } catch (CliException unreachable) {
                current = null;
            }
        }
        RejectedException rejection = null;
        var failures = new ArrayList<String>();
        for (var endpoint : candidates()) {
            try {
                var body = endpoint.send("GET", target);
                current = endpoint;
                return route.readResponse(body);
            } catch (RejectedException rejected) {
                if (!rejected.isAboutConnection) {
                    throw rejected;
                }
                rejection = rejection == null ? rejected : rejection;
            } catch (CliException unreachable) {
                failures.add(unreachable.getMessage());
            }
        }
        if (rejection != null) {
            throw rejection;
        }
        // The first and the last are usually those of a listener and of an admin endpoint.
        throw CliException.failure(
                failures.isEmpty()
                        ? "No node of the cluster is alive."
                        : Stream.of(failures.getFirst(), failures.getLast())
                                .distinct()
                                .collect(Collectors.joining(" ")));
    }

    /// Sends a GET request to the listener of one node, which asks no other node.
    <Q, S> S callNode(Node node, ApiRoute<Q, S> route, Q request) throws RejectedException {
        var target = RequestBinding.target(route, request);
        return route.readResponse(sendToListener(node, "GET", target, true));
    }

    /// Sends a POST request that changes nothing to the Kafka listeners, until one accepts it.
    /// Nodes of the previous release may lack the route.
    <Q, S> S postToListener(ApiRoute<Q, S> route, Q request) throws Exception {
        var page =
                PageRequest.newBuilder()
                        .setMethod("POST")
                        .setTarget(RequestBinding.target(route, request))
                        .setBody(
                                ByteString.copyFromUtf8(JsonWriter.write(route.request(), request)))
                        .build();
        Exception failure = CliException.failure("No node of the cluster is alive.");
        for (var node : admin.describeCluster().nodes().get()) {
            try {
                return route.readResponse(sendToListener(node, page));
            } catch (RejectedException | CliException rejected) {
                failure = rejected;
            }
        }
        throw failure;
    }

    /// Sends a DELETE request once, to the endpoint of the last successful [#call], which is known
    /// to belong to this cluster.
    <Q, S> S delete(ApiRoute<Q, S> route, Q request) throws Exception {
        return route.readResponse(
                Objects.requireNonNull(current)
                        .send("DELETE", RequestBinding.target(route, request)));
    }

    private List<Endpoint> candidates() throws Exception {
        var nodes =
                admin.describeCluster().nodes().get().stream()
                        .sorted(Comparator.comparingInt(Node::id))
                        .toList();
        var endpoints = new ArrayList<Endpoint>();
        locator.given().forEach(url -> endpoints.add(overHttp(() -> url)));
        for (var node : nodes) {
            endpoints.add((method, target) -> sendToListener(node, method, target, false));
        }
        if (locator.given().isEmpty()) {
            nodes.forEach(node -> endpoints.add(overHttp(() -> locator.urlOf(node))));
        }
        return endpoints;
    }

    private byte[] sendToListener(
            Node node, String method, String target, boolean isForThisNodeOnly)
            throws RejectedException {
        var request =
                PageRequest.newBuilder()
                        .setMethod(method)
                        .setTarget(target)
                        .setThisNodeOnly(isForThisNodeOnly)
                        .build();
        return sendToListener(node, request);
    }

    private byte[] sendToListener(Node node, PageRequest request) throws RejectedException {
        var response =
                listeners
                        .callApi(node, request)
                        .orElseThrow(() ->
                                CliException.failure(
                                        "The Kafka listener of node %s does not serve the admin API: the node is starting or busy."
                                                .formatted(node.id())));
        var body = response.getBody().toByteArray();
        if (response.getStatus() != HttpURLConnection.HTTP_OK) {
            var error = errorOf(body);
            throw new RejectedException(error.message(), error);
        }
        return body;
    }

    private Endpoint overHttp(Callable<String> location) {
        return (method, target) -> {
            var url = location.call();
            var headers =
                    method.equals("GET")
                            ? Map.<String, String>of()
                            : Map.of(SessionModel.TOKEN_HEADER, tokenOf(url));
            return bodyOf(url, http.send(method, url, target, headers));
        };
    }

    private String tokenOf(String url) {
        var session = http.get(url, RequestBinding.target(ApiRoutes.SESSION, new Empty()));
        var token =
                session.status() == HttpURLConnection.HTTP_OK
                        ? ApiRoutes.SESSION.readResponse(session.body().getBytes(UTF_8)).csrfToken()
                        : null;
        return Objects.requireNonNullElse(token, "");
    }

    private byte[] bodyOf(String url, EndpointHttp.Response response) throws Exception {
        var body = response.body().getBytes(UTF_8);
        if (response.status() != HttpURLConnection.HTTP_OK && response.isJson()) {
            var error = errorOf(body);
            throw new RejectedException(describe(error, url), error);
        }
        if (clusterId == null) {
            clusterId = admin.describeCluster().clusterId().get();
        }
        // Nodes on one machine may configure the same port, which only one of them binds.
        if (response.status() != HttpURLConnection.HTTP_OK
                || !clusterId.equals(response.clusterId())) {
            throw CliException.failure(
                    "%s does not serve the admin API of this cluster.".formatted(url));
        }
        return body;
    }

    private static ApiError errorOf(byte[] body) {
        return (ApiError) JsonReader.readResponse(JsonType.of(ApiError.class), body);
    }

    private static String describe(ApiError error, String url) {
        if (!error.code().equals(ApiError.AUTHENTICATION_REQUIRED)) {
            return error.message();
        }
        return "The admin endpoint %s requires authentication: %s."
                .formatted(
                        url,
                        url.startsWith("https")
                                ? "use --user NAME"
                                : "set admin.tls=true on it, because a password is only sent over TLS");
    }
}
