package io.moldau.cli.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PageQuery;
import io.moldau.broker.admin.model.SessionModel;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.RequestBinding;
import io.moldau.cli.common.CliException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/// Calls the admin API of the first node that serves it. Thread-safe.
final class AdminApiClient {
    private final Admin admin;
    private final EndpointLocator locator;
    private final EndpointHttp http;
    private volatile @Nullable String clusterId;

    /// The endpoint that responded last.
    private volatile @Nullable String current;

    /// A node of this release rejected a request.
    static final class RejectedException extends Exception {
        private static final long serialVersionUID = 1;

        RejectedException(String message) {
            super(message);
        }
    }

    AdminApiClient(Admin admin, EndpointLocator locator, EndpointHttp http) {
        this.admin = admin;
        this.locator = locator;
        this.http = http;
    }

    /// Reads all pages of a list.
    <Q, T> Page<T> list(ApiRoute<Q, Page<T>> route, Function<PageQuery, Q> request)
            throws Exception {
        var items = new ArrayList<T>();
        Page<T> page;
        do {
            var query = new PageQuery(null, null, false, items.size(), PageQuery.LIMIT_MAX);
            page = call(route, request.apply(query));
            items.addAll(page.items());
        } while (items.size() < page.total() && !page.items().isEmpty());
        return new Page<>(items, items.size(), page.unavailableNodes());
    }

    /// @throws RejectedException if a node rejects the request
    /// @throws CliException if no node serves the API
    <Q, S> S call(ApiRoute<Q, S> route, Q request) throws Exception {
        var target = RequestBinding.target(route, request);
        var known = current;
        CliException failure = CliException.failure("No node of the cluster is alive.");
        if (known != null) {
            try {
                return read(route, known, http.get(known, target));
            } catch (CliException unreachable) {
                current = null;
            }
        }
        for (var endpoint : candidates()) {
            try {
                var url = endpoint.call();
                return read(route, url, http.get(url, target));
            } catch (CliException unreachable) {
                failure = unreachable;
            }
        }
        throw failure;
    }

    /// Sends a DELETE request once, to the endpoint of the last successful [#call], which is known
    /// to belong to this cluster.
    <Q, S> S delete(ApiRoute<Q, S> route, Q request) throws Exception {
        var endpoint = Objects.requireNonNull(current);
        var session = http.get(endpoint, RequestBinding.target(ApiRoutes.SESSION, new Empty()));
        var token =
                session.status() == HttpURLConnection.HTTP_OK
                        ? ApiRoutes.SESSION.readResponse(session.body().getBytes(UTF_8)).csrfToken()
                        : null;
        var headers = Map.of(SessionModel.TOKEN_HEADER, Objects.requireNonNullElse(token, ""));
        return read(
                route,
                endpoint,
                http.send("DELETE", endpoint, RequestBinding.target(route, request), headers));
    }

    private List<Callable<String>> candidates() throws Exception {
        if (!locator.given().isEmpty()) {
            return locator.given().stream().<Callable<String>>map(url -> () -> url).toList();
        }
        return admin.describeCluster().nodes().get().stream()
                .sorted(Comparator.comparingInt(Node::id))
                .<Callable<String>>map(node -> () -> locator.urlOf(node))
                .toList();
    }

    private <S> S read(ApiRoute<?, S> route, String endpoint, EndpointHttp.Response response)
            throws Exception {
        var body = response.body().getBytes(UTF_8);
        if (response.status() != HttpURLConnection.HTTP_OK && response.isJson()) {
            throw new RejectedException(
                    describe(
                            (ApiError) JsonReader.readResponse(JsonType.of(ApiError.class), body),
                            endpoint));
        }
        if (clusterId == null) {
            clusterId = admin.describeCluster().clusterId().get();
        }
        // Nodes on one machine may configure the same port, which only one of them binds.
        if (response.status() != HttpURLConnection.HTTP_OK
                || !clusterId.equals(response.clusterId())) {
            throw CliException.failure(
                    "%s does not serve the admin API of this cluster.".formatted(endpoint));
        }
        current = endpoint;
        return route.readResponse(body);
    }

    private static String describe(ApiError error, String endpoint) {
        if (!error.code().equals(ApiError.AUTHENTICATION_REQUIRED)) {
            return error.message();
        }
        return "The admin endpoint %s requires authentication: %s."
                .formatted(
                        endpoint,
                        endpoint.startsWith("https")
                                ? "use --user NAME"
                                : "set admin.tls=true on the node, because a password is only sent over TLS");
    }
}
