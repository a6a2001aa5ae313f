package io.moldau.broker.admin;

import com.google.protobuf.ByteString;
import io.moldau.broker.admin.auth.HttpPeer;
import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.NameFilter;
import io.moldau.broker.admin.route.PageFormats;
import io.moldau.broker.http.ExchangeMemory;
import io.moldau.broker.http.HttpExchange;
import io.moldau.broker.http.MemoryShortageException;
import io.moldau.env.HostPort;
import io.moldau.proto.admin.PageResponse;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the [Route] of a request, applies its access rule and calls its handler. Expensive
/// responses, which may wait for a partition's thread, are computed one at a time. The methods
/// block, and are thread-safe.
public final class RouteDispatcher {
    private static final Logger LOGGER = LoggerFactory.getLogger(RouteDispatcher.class);

    private static final int OPTIONAL_LOGINS_MAX = 16;

    private final int nodeId;
    private final RouteTable table;
    private final RouteSecurity security;
    private final Lock expensiveRequestLock = new ReentrantLock();
    private final Semaphore optionalLogins = new Semaphore(OPTIONAL_LOGINS_MAX);

    public RouteDispatcher(int nodeId, List<Route> routes, RouteSecurity security) {
        this.nodeId = nodeId;
        this.table = new RouteTable(routes);
        this.security = security;
    }

    /// Returns the path templates of all routes, including the aliases.
    public List<String> paths() {
        return table.paths();
    }

    /// Serves a client of the admin endpoint.
    AdminResponse respond(HttpExchange exchange, AllowedHosts hosts) {
        return reportingFailures(() -> dispatch(exchange, hosts));
    }

    /// Serves a client that a Kafka listener has authenticated.
    public PageResponse respond(Caller caller, String target, ExchangeMemory memory) {
        var response = reportingFailures(() -> dispatch(caller, target, memory));
        return PageResponse.newBuilder()
                .setStatus(response.status())
                .setBody(ByteString.copyFrom(response.body(), 0, response.length()))
                .build();
    }

    private AdminResponse dispatch(HttpExchange exchange, AllowedHosts hosts) {
        var uri = exchange.target();
        var match = table.find(uri.getRawPath()).orElse(null);
        if (match == null) {
            return AdminResponse.line(
                    404,
                    "Not found. The routes are %s."
                            .formatted(String.join(", ", table.documentedPaths())));
        }
        var route = match.route();
        boolean requiresLogin = route.requiresLogin(security);
        boolean isLocal = route.isLocal();
        if (isLocal && !requiresLogin && !LocalOnlyCheck.isLocalRequest(exchange)) {
            return AdminResponse.text(403, LocalOnlyCheck.REJECTION);
        }
        if (!hosts.acceptsRequest(exchange, isLocal)) {
            return AdminResponse.text(403, AllowedHosts.REJECTION);
        }
        checkMethod(exchange);
        var accept = exchange.headers().get("Accept");
        var memory = exchange.memory();
        if (!requiresLogin && !security.protectsDiagnostics()) {
            return handle(route, request(match, uri, accept, NameFilter.SHOW_ALL), memory);
        }
        boolean isScrape = route.access() == Route.Access.METRICS;
        if (!requiresLogin && !isScrape) {
            return handle(route, request(match, uri, accept, optionalLogin(exchange)), memory);
        }
        var peer = HttpPeer.of(exchange);
        Optional<Caller> caller;
        try {
            caller = isScrape ? security.authenticateScraper(peer) : Optional.empty();
            if (requiresLogin && caller.isEmpty()) {
                caller = Optional.of(security.authenticate(peer));
            }
        } catch (ApiException rejected) {
            return AdminResponse.rejection(rejected, requiresLogin ? route.loginAdvice() : "")
                    .withHeader(PageFormats.NODE_HEADER, Integer.toString(nodeId));
        }
        if (requiresLogin) {
            return handleAs(caller.orElseThrow(), match, uri, accept, memory);
        }
        var names = caller.<NameFilter>map(security::callOf).orElse(NameFilter.HIDE_ALL);
        return handle(route, request(match, uri, accept, names), memory);
    }

    private AdminResponse dispatch(Caller caller, String target, ExchangeMemory memory) {
        URI uri;
        try {
            uri = new URI(target);
        } catch (URISyntaxException _) {
            return AdminResponse.line(400, "The path or the query is malformed.");
        }
        var found = Optional.ofNullable(uri.getRawPath()).flatMap(table::find);
        if (caller.isAnonymous()
                && found.filter(match -> match.route().allowsRemoteAnonymous(security)).isEmpty()
                && !security.checksPermissions()
                && !HostPort.isLocal(caller.address().getAddress())) {
            return AdminResponse.line(
                    403,
                    "This node has no authorizer, so it serves no pages to anonymous clients on other machines. Use a listener with authentication.");
        }
        return found.filter(match -> match.route().isServedByListeners(security))
                .map(match -> handleAs(caller, match, uri, null, memory))
                .orElseGet(() ->
                        AdminResponse.line(
                                404,
                                "A Kafka listener serves only the pages that require a login. Use the node's admin endpoint."));
    }

    /// OPTIONS has the status of GET, because it is the default method of HAProxy's health checks.
    private static void checkMethod(HttpExchange exchange) {
        var method = exchange.method();
        if (!method.equals("GET") && !method.equals("HEAD")) {
            exchange.responseHeaders().set("Allow", "GET, HEAD, OPTIONS");
            if (!method.equals("OPTIONS")) {
                throw new ApiException(
                        405, ApiError.UNKNOWN_ROUTE, "This route is read-only. Use GET.");
            }
        }
    }

    private NameFilter optionalLogin(HttpExchange exchange) {
        var peer = HttpPeer.of(exchange).withoutResponse();
        return new OptionalLogin(
                () -> security.callOf(security.authenticate(peer)), optionalLogins);
    }

    private AdminResponse handleAs(
            Caller caller,
            RouteTable.Match match,
            URI uri,
            @Nullable String accept,
            ExchangeMemory memory) {
        memory.setClient(caller.clientName());
        var call = security.callOf(caller);
        var request = request(match, uri, accept, call);
        call.authorize(match.route().permission().get(), request::parameter);
        return handle(match.route(), request, memory);
    }

    private static AdminRequest request(
            RouteTable.Match match, URI uri, @Nullable String accept, NameFilter names) {
        return new AdminRequest(
                match.parameters(), uri.getRawQuery(), accept, match.isAlias(), names);
    }

    private AdminResponse handle(Route route, AdminRequest request, ExchangeMemory memory) {
        return memory.repeatable(() -> {
            var response = compute(route, request);
            memory.addResponse(response.body().length);
            return response;
        });
    }

    private AdminResponse compute(Route route, AdminRequest request) {
        if (!route.isExpensive()) {
            return route.handle(request);
        }
        expensiveRequestLock.lock();
        try {
            return route.handle(request);
        } finally {
            expensiveRequestLock.unlock();
        }
    }

    @SuppressWarnings("CatchingUnchecked") // Reported to the client.
    private AdminResponse reportingFailures(Supplier<AdminResponse> response) {
        try {
            return response.get();
        } catch (ApiException e) {
            return AdminResponse.rejection(e, "");
        } catch (MemoryShortageException e) {
            return AdminResponse.rejection(
                    ApiException.tooManyRequests(String.valueOf(e.getMessage()), 1), "");
        } catch (RuntimeException | Error e) {
            LOGGER.atError().setCause(e).log("admin request failed");
            return AdminResponse.line(
                    500,
                    security.protectsDiagnostics()
                            ? "The request failed. See the node's log."
                            : "The request failed: " + e.getMessage());
        }
    }
}
