package io.moldau.cli.dev.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.http.HttpExchange;
import io.moldau.broker.http.HttpLimits;
import io.moldau.broker.http.HttpMemory;
import io.moldau.broker.http.HttpReply;
import io.moldau.broker.http.HttpServer;
import io.moldau.broker.http.HttpService;
import io.moldau.broker.text.Json;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.dev.cluster.Deadline;
import io.moldau.cli.dev.cluster.Parameters;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/// The HTTP server of the control endpoint, on a free loopback port.
///
/// Each set of routes has a base URL with a random path. That path is the credential: other users
/// of the machine and web pages do not know it. Parameters are in the query or in a form-encoded
/// body. A response is a JSON object, which has the field `error` unless the status is 200.
public final class ControlServer implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final String TIMEOUT = "timeoutMs";
    private static final int TIMEOUT_DEFAULT_MS = 60_000;
    private static final int BODY_BYTES_MAX = 1 << 20;

    /// Longer than any `timeoutMs`. A client may also stop in a debugger.
    private static final Duration UNLIMITED = Duration.ofDays(365);

    private static final HttpLimits LIMITS =
            new HttpLimits(
                    /* connectionsMax= */ Integer.MAX_VALUE,
                    /* headBytesMax= */ BODY_BYTES_MAX,
                    /* idle= */ Duration.ofSeconds(30),
                    /* head= */ UNLIMITED,
                    /* piece= */ UNLIMITED,
                    /* message= */ UNLIMITED,
                    /* handler= */ UNLIMITED);

    private final HttpServer server;
    private final Map<String, List<Route>> routesByBaseUrl = new ConcurrentHashMap<>();

    private record Response(int status, Map<String, ?> fields) {
        static Response error(int status, String message) {
            return new Response(status, Map.of("error", message));
        }

        HttpReply reply() {
            var body = (Json.of(fields) + "\n").getBytes(UTF_8);
            return new HttpReply(
                    status, Map.of("Content-Type", "application/json"), ByteBuffer.wrap(body));
        }
    }

    public ControlServer() throws IOException {
        var options =
                new HttpServer.Options(
                        "control-http",
                        LIMITS,
                        Optional.empty(),
                        task -> Thread.ofPlatform().daemon().name("control").start(task),
                        HttpMemory::unlimited);
        var address = new InetSocketAddress(InetAddress.ofLiteral(HOST), 0);
        server = HttpServer.open(address, options, new Service());
    }

    private final class Service implements HttpService {
        @Override
        public HttpReply respond(HttpExchange exchange) {
            return dispatch(exchange).reply();
        }

        @Override
        public HttpReply error(String target, int status, String message) {
            return Response.error(status, message).reply();
        }
    }

    /// Serves `routes` and returns their base URL.
    public String add(List<Route> routes) {
        var baseUrl = baseUrl(UUID.randomUUID().toString());
        routesByBaseUrl.put(baseUrl, routes);
        return baseUrl;
    }

    public void remove(String baseUrl) {
        routesByBaseUrl.remove(baseUrl);
    }

    private String baseUrl(String secret) {
        return "http://" + HOST + ":" + server.address().getPort() + "/" + secret;
    }

    private Response dispatch(HttpExchange exchange) {
        var path = exchange.target().getRawPath().split("/", 3);
        var routes = routesByBaseUrl.get(baseUrl(path[1]));
        if (routes == null) {
            return Response.error(
                    404,
                    "There is no cluster at this URL: it is closed, or the URL is not its controlUrl.");
        }
        var name = exchange.method() + " /" + (path.length > 2 ? path[2] : "");
        var route = routes.stream().filter(candidate -> candidate.name().equals(name)).findAny();
        if (route.isEmpty()) {
            var names = String.join(", ", routes.stream().map(Route::name).toList());
            return Response.error(
                    404, "There is no route %s. The routes are %s.".formatted(name, names));
        }
        try {
            var parameters = parameters(exchange, route.get());
            var timeout =
                    Duration.ofMillis(parameters.findNumber(TIMEOUT, 0).orElse(TIMEOUT_DEFAULT_MS));
            return new Response(
                    200, route.get().handler().handle(parameters, new Deadline(timeout)));
        } catch (TimeoutException noResponse) {
            return Response.error(
                    409,
                    "The cluster did not respond in time: check that a majority of its nodes is running.");
        } catch (Exception failure) {
            var error = CliErrors.toCliException(failure);
            boolean isInvalid =
                    error.exitStatus() == ExitStatus.USAGE
                            || error.exitStatus() == ExitStatus.BAD_SETTING;
            return Response.error(isInvalid ? 400 : 409, error.getMessage());
        }
    }

    /// Rejects unknown parameters, because a misspelled filter would select other requests.
    private static Parameters parameters(HttpExchange exchange, Route route) throws IOException {
        var bytes = exchange.body().read(BODY_BYTES_MAX + 1);
        if (bytes.length > BODY_BYTES_MAX) {
            throw CliException.usage("The body is larger than %s bytes.".formatted(BODY_BYTES_MAX));
        }
        var body = new String(bytes, UTF_8).strip();
        if (body.startsWith("{")) {
            throw CliException.usage(
                    "The body is JSON: send the parameters in the query or form-encoded.");
        }
        var query = Objects.requireNonNullElse(exchange.target().getRawQuery(), "");
        var parameters = Parameters.decode(query + "&" + body);
        for (var name : parameters.names()) {
            if (!name.equals(TIMEOUT) && !route.parameters().contains(name)) {
                throw CliException.usage(
                        "%s has no parameter %s: it accepts %s and %s."
                                .formatted(route.name(), name, route.parameters(), TIMEOUT));
            }
        }
        return parameters;
    }

    @Override
    public void close() {
        server.close();
    }
}
