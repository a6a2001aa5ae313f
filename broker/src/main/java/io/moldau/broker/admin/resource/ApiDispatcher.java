package io.moldau.broker.admin.resource;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.moldau.broker.access.AuthorizationRequest;
import io.moldau.broker.access.AuthorizationResult;
import io.moldau.broker.admin.auth.Authenticator;
import io.moldau.broker.admin.auth.HttpPeer;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.NodeClient;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.ReportCache;
import io.moldau.broker.admin.json.InvalidJsonException;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.json.JsonWriter;
import io.moldau.broker.admin.model.ApiError;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.SessionModel.LoginRequest;
import io.moldau.broker.admin.records.ReadLimiter;
import io.moldau.broker.admin.records.RecordBrowser;
import io.moldau.broker.admin.records.RecordProducer;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.Download;
import io.moldau.broker.admin.route.OpenApi;
import io.moldau.broker.admin.route.RequestBinding;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.Clock;
import io.moldau.quorum.QuorumStatus;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves `/api/v1`. Each request is checked for its origin, authenticated, bound to its record,
/// authorized and then handled. The HTTP server has already checked the `Host` header.
public final class ApiDispatcher implements HttpHandler {
    private static final Logger LOGGER = LoggerFactory.getLogger(ApiDispatcher.class);
    private static final JsonType ERROR = JsonType.of(ApiError.class);
    private static final String JSON = "application/json";

    /// Enough for a record of 1 MiB in Base64.
    private static final int BODY_BYTES_MAX = 2 << 20;

    private static final int LOGIN_BYTES_MAX = 32 << 10;

    /// The JDK's server copies each write into a buffer that lasts as long as the connection.
    private static final int WRITE_BYTES_MAX = 64 << 10;

    /// No response may be cached, embedded by another site, or interpreted as a page.
    private static final Map<String, String> HEADERS =
            Map.of(
                    "Cache-Control", "no-store",
                    "X-Content-Type-Options", "nosniff",
                    "Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'",
                    "Cross-Origin-Resource-Policy", "same-origin");

    private final Authenticator authenticator;
    private final NodeClient cluster;
    private final ApiHandlers handlers = new ApiHandlers();

    private record Match(ApiRoute<?, ?> route, Map<String, String> parameters) {}

    /// @param explainer decides an ACL request; throws [ApiException] if the node cannot
    public ApiDispatcher(
            Authenticator authenticator,
            NodeClient cluster,
            Supplier<QuorumStatus> quorum,
            Supplier<BrokerConfig> settings,
            Function<AuthorizationRequest, AuthorizationResult> explainer,
            Clock clock) {
        this.authenticator = authenticator;
        this.cluster = cluster;
        var groups = new GroupSummaries(new ReportCache<>(cluster, NodeQueries.GROUPS, clock));
        new ClusterResource(quorum, groups, clock).register(handlers);
        new TopicResource(new ReportCache<>(cluster, NodeQueries.TOPICS, clock), settings)
                .register(handlers);
        new GroupResource(groups).register(handlers);
        new AclResource(explainer).register(handlers);
        BalancerResource.register(handlers);
        TopicConfigResource.register(handlers);
        TransactionResource.register(handlers);
        TrashResource.register(handlers, settings);
        UserResource.register(handlers);
        QuotaResource.register(handlers);
        var reads = new ReadLimiter();
        var browser = new RecordBrowser(reads);
        var producer = new RecordProducer(clock, reads);
        handlers.on(ApiRoutes.RECORDS, browser::read);
        handlers.on(ApiRoutes.EXPORT, browser::export);
        handlers.on(ApiRoutes.PRODUCE, producer::produce);
        handlers.on(ApiRoutes.RESEND, producer::resend);
    }

    @Override
    @SuppressWarnings("CatchingUnchecked") // Reported to the client.
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            int status = 200;
            Download response;
            try {
                response = respond(exchange);
            } catch (RuntimeException | Error thrown) {
                var failure = toApiException(thrown);
                if (failure.status() == 429) {
                    exchange.getResponseHeaders()
                            .set("Retry-After", Long.toString(failure.retryAfterS()));
                }
                status = failure.status();
                response = json(ERROR, failure.error());
            }
            send(exchange, status, response);
        }
    }

    private static ApiException toApiException(Throwable thrown) {
        return switch (thrown) {
            case ApiException known -> known;
            case InvalidJsonException invalid -> ApiException.invalid(invalid.getMessage());
            default -> {
                LOGGER.atError().setCause(thrown).log("admin request failed");
                yield ApiException.of(
                        Errors.UNKNOWN_SERVER_ERROR, "The request failed. See the node's log.");
            }
        };
    }

    private Download respond(HttpExchange exchange) throws IOException {
        var peer = HttpPeer.of(exchange);
        authenticator.checkConnection(peer);
        var match = find(exchange);
        var route = match.route();
        if (route.equals(ApiRoutes.OPEN_API)) {
            return new Download(JSON, OpenApi.document() + "\n", Map.of());
        }
        if (route.equals(ApiRoutes.SESSION)) {
            return json(route.response(), authenticator.session(peer));
        }
        if (route.equals(ApiRoutes.LOGIN)) {
            var login =
                    authenticator.login(
                            peer, (LoginRequest) bind(match, exchange, LOGIN_BYTES_MAX));
            exchange.getResponseHeaders().set("Set-Cookie", login.cookie());
            return json(route.response(), login.session());
        }
        boolean isChange = !route.method().equals("GET");
        var call =
                new ApiCall(authenticator.authenticate(peer, isChange), cluster, cluster.image());
        if (route.equals(ApiRoutes.LOGOUT)) {
            exchange.getResponseHeaders().set("Set-Cookie", authenticator.logout(peer));
            return json(route.response(), new Empty());
        }
        var request = bind(match, exchange, BODY_BYTES_MAX);
        authorize(call, route, request);
        var response = handlers.handle(route, call, request);
        if (isChange) {
            LOGGER.atInfo()
                    .addKeyValue("principal", call.caller().principalName())
                    .addKeyValue("client", peer.address())
                    .addKeyValue("request", route.method() + " " + exchange.getRequestURI())
                    .log("admin request completed");
        }
        exchange.getResponseHeaders()
                .set(
                        ApiRoutes.CLUSTER_ID_HEADER,
                        URLEncoder.encode(call.image().clusterId(), UTF_8));
        return response instanceof Download download ? download : json(route.response(), response);
    }

    private static Match find(HttpExchange exchange) {
        var rawPath = exchange.getRequestURI().getRawPath();
        var path =
                rawPath.startsWith(ApiRoutes.PREFIX)
                        ? rawPath.substring(ApiRoutes.PREFIX.length())
                        : "";
        var methods = new ArrayList<String>();
        for (var route : ApiRoutes.all()) {
            var parameters = route.match(path);
            if (parameters.isPresent() && route.method().equals(exchange.getRequestMethod())) {
                return new Match(route, parameters.get());
            }
            parameters.ifPresent(_ -> methods.add(route.method()));
        }
        if (methods.isEmpty()) {
            throw new ApiException(
                    404,
                    ApiError.UNKNOWN_ROUTE,
                    "There is no such route. /api/v1/openapi.json lists the routes.");
        }
        exchange.getResponseHeaders().set("Allow", String.join(", ", methods));
        throw new ApiException(
                405,
                ApiError.UNKNOWN_ROUTE,
                "This route accepts %s.".formatted(String.join(", ", methods)));
    }

    private static Object bind(Match match, HttpExchange exchange, int bodyBytesMax)
            throws IOException {
        var body = exchange.getRequestBody().readNBytes(bodyBytesMax + 1);
        if (body.length > bodyBytesMax) {
            throw new ApiException(
                    413,
                    Errors.MESSAGE_TOO_LARGE.name(),
                    "The body must not exceed %s bytes.".formatted(bodyBytesMax));
        }
        return RequestBinding.bind(
                match.route(), match.parameters(), exchange.getRequestURI().getRawQuery(), body);
    }

    private static void authorize(ApiCall call, ApiRoute<?, ?> route, Object request) {
        var fields = route.request();
        call.authorize(
                route.permission(),
                name -> (String) fields.fields().get(fields.indexOf(name)).get(request));
    }

    private static Download json(JsonType type, Object value) {
        return new Download(JSON, JsonWriter.write(type, value) + "\n", Map.of());
    }

    private static void send(HttpExchange exchange, int status, Download response)
            throws IOException {
        var headers = exchange.getResponseHeaders();
        HEADERS.forEach(headers::set);
        response.headers().forEach(headers::set);
        headers.set("Content-Type", response.contentType());
        var body =
                exchange.getRequestMethod().equals("HEAD")
                        ? new byte[0]
                        : response.text().getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        for (int at = 0; at < body.length; at += WRITE_BYTES_MAX) {
            exchange.getResponseBody().write(body, at, Math.min(WRITE_BYTES_MAX, body.length - at));
        }
    }
}
