package io.moldau.broker.registry.api;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LocalRegistry;
import io.moldau.broker.admin.model.SchemaModel.SubjectDetail;
import io.moldau.broker.admin.model.SchemaModel.SubjectRequest;
import io.moldau.broker.admin.model.SchemaModel.SubjectSummary;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.http.ExchangeMemory;
import io.moldau.broker.http.HttpMemory;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.registry.subject.Access;
import io.moldau.broker.registry.subject.RegistryException;
import io.moldau.broker.registry.subject.SchemaStore;
import io.moldau.broker.text.Json;
import io.moldau.broker.text.TextContent;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.metadata.MetadataStore;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The registry of one node. Thread-safe.
@NullMarked
public final class RegistryApi implements LocalRegistry {
    private final SchemaStore store;
    private final RouteTable routes;
    private final MetadataStore metadata;
    private final Clock clock;
    private final RequestStats stats = new RequestStats();

    /// @param store enforces the limits on state
    /// @param memory for parsed schemas
    public RegistryApi(MetadataStore store, MemoryAccount memory, Clock clock) {
        this.store = new SchemaStore(store, memory, clock);
        this.routes = RegistryRoutes.of(store.image().clusterId());
        this.metadata = store;
        this.clock = clock;
    }

    /// Returns the metrics for one reader.
    public MetricSource newMetrics() {
        return new RegistryMetrics(stats, store, () -> metadata.image().schemas());
    }

    RequestStats stats() {
        return stats;
    }

    /// Returns the body of a successful response.
    ///
    /// @throws RegistryException for an error
    /// @throws ApiException for a denial
    TextContent respond(
            Access access,
            String method,
            URI target,
            RequestBody body,
            ExchangeMemory memory,
            ClientTraits client) {
        long startNanos = clock.monotonicNanos();
        var route = RequestStats.NO_ROUTE;
        try {
            // A URI takes the first segment of `//subjects/a` for a host.
            var path =
                    target.isAbsolute()
                            ? target.getRawPath()
                            : target.getRawSchemeSpecificPart().split("\\?", 2)[0];
            var match = routes.find(method, Objects.requireNonNullElse(path, ""));
            route = match.route().name();
            return respond(access, match, target, body, memory, client);
        } catch (RuntimeException failure) {
            stats.onFailed(route, failure);
            throw failure;
        } finally {
            stats.onHandled(route, clock.monotonicNanos() - startNanos);
        }
    }

    private TextContent respond(
            Access access,
            RouteTable.Match match,
            URI target,
            RequestBody body,
            ExchangeMemory memory,
            ClientTraits client) {
        var query = Query.parse(Objects.requireNonNullElse(target.getRawQuery(), ""));
        var method = match.route().method();
        boolean isRead = method.equals("GET");
        var request =
                new Request(
                        // Serializers look up and register with POST. An old maximum is wrong.
                        storeOf(
                                access,
                                (isRead || method.equals("POST"))
                                        && !Boolean.parseBoolean(
                                                query.getOrDefault("fetchMaxId", ""))),
                        access,
                        match.parameters(),
                        query,
                        body,
                        memory,
                        client);
        var result =
                isRead
                        ? memory.repeatable(() -> handle(match.route(), request))
                        : handle(match.route(), request);
        return result instanceof String text ? new TextContent.Whole(text) : Json.content(result);
    }

    /// Without a majority, neither an error nor a list is known to be right.
    private static Object handle(RouteTable.Route route, Request request) {
        Object result;
        try {
            result = route.handler().apply(request);
        } catch (RegistryException rejection) {
            throw request.store().mayLag() && rejection.status() < 429
                    ? SchemaStore.noMajority()
                    : rejection;
        }
        if (result instanceof RouteTable.Lagging(var list)) {
            result = list;
        } else if (request.store().mayLag() && result instanceof Iterable) {
            throw SchemaStore.noMajority();
        }
        request.memory().addResponse(ResponseSize.heapBytesOf(result));
        return result;
    }

    private SchemaStore storeOf(Access access, boolean acceptsLag) {
        var call = access.call();
        return store.forRequest(call == null ? "" : call.caller().clientName(), acceptsLag);
    }

    @Override
    public TextContent forward(@Nullable ApiCall call, String method, String target, String body) {
        // The node's own reads are bounded by the caches that make them.
        var memory =
                Objects.requireNonNullElseGet(
                        call == null ? null : call.memory(),
                        () -> HttpMemory.unlimited().forRequest(""));
        return forAdminApi(() -> {
            try {
                return respond(
                        new Access(call),
                        method,
                        new URI(target),
                        RequestBody.of(body, memory),
                        memory,
                        ClientTraits.LOCAL);
            } catch (URISyntaxException _) {
                throw ApiException.invalid("The target is malformed.");
            }
        });
    }

    @Override
    public List<SubjectSummary> subjects(ApiCall call) {
        return forAdminApi(() -> views(call).list());
    }

    @Override
    public SubjectDetail describe(ApiCall call, SubjectRequest request) {
        return forAdminApi(() -> views(call).describe(request));
    }

    private SubjectViews views(ApiCall call) {
        var access = new Access(call);
        return new SubjectViews(storeOf(access, false), access);
    }

    private static <T> T forAdminApi(Supplier<T> handler) {
        try {
            return handler.get();
        } catch (RegistryException rejection) {
            throw new ApiException(
                    rejection.status(),
                    Integer.toString(rejection.code()),
                    String.valueOf(rejection.getMessage()));
        }
    }
}
