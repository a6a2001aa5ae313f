package io.moldau.broker.registry.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.RequestHead;
import io.moldau.broker.admin.ServiceLogin;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.http.HttpBody;
import io.moldau.broker.http.HttpExchange;
import io.moldau.broker.http.HttpLimits;
import io.moldau.broker.http.HttpReply;
import io.moldau.broker.http.HttpService;
import io.moldau.broker.registry.format.ClientLibrary;
import io.moldau.broker.registry.subject.Access;
import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.broker.registry.subject.RegistryException;
import io.moldau.broker.text.Json;
import io.moldau.broker.text.TextContent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// Serves the registry on its own port, with the login of the admin API.
@NullMarked
public final class RegistryServer implements HttpService {
    private static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";
    public static final HttpLimits LIMITS =
            new HttpLimits(
                    /* connectionsMax= */ 2_000,
                    /* headBytesMax= */ 2 * RequestHead.HEADER_BYTES_MAX,
                    /* idle= */ Duration.ofSeconds(30),
                    /* head= */ Duration.ofSeconds(10),
                    /* piece= */ Duration.ofSeconds(10),
                    /* message= */ Duration.ofMinutes(1),
                    /* handler= */ Duration.ofSeconds(45));

    /// Enough for the largest schema, escaped as a string.
    private static final int BODY_BYTES_MAX = 3 << 20;

    private final RegistryApi api;
    private final ServiceLogin login;

    public RegistryServer(RegistryApi api, ServiceLogin login) {
        this.api = api;
        this.login = login;
    }

    @Override
    public HttpReply respond(HttpExchange exchange) throws IOException {
        try {
            var accept = String.join(",", exchange.headers().getAll("Accept"));
            var type =
                    accept.contains("application/json") && !accept.contains(CONTENT_TYPE)
                            ? "application/json"
                            : CONTENT_TYPE;
            var body = HttpBody.of(handle(exchange));
            return reply(body.length() == 0 ? 204 : 200, type, body);
        } catch (ApiException | RegistryException rejection) {
            return reply(
                    new RegistryException(
                            RequestStats.codeOf(rejection),
                            String.valueOf(rejection.getMessage())));
        }
    }

    private TextContent handle(HttpExchange exchange) throws IOException {
        ApiCall call;
        RequestBody body;
        try {
            call = login.callOf(login.authenticate(exchange));
            body = bodyOf(exchange, call);
        } catch (RuntimeException rejection) {
            api.stats().onFailed(RequestStats.NO_ROUTE, rejection);
            throw rejection;
        }
        var headers = exchange.headers();
        var client =
                new ClientTraits(
                        ClientLibrary.of(
                                headers.get("Confluent-Client-Version"), headers.get("User-Agent")),
                        Boolean.parseBoolean(headers.get("Confluent-Accept-Unknown-Properties")));
        return api.respond(
                new Access(call),
                exchange.method(),
                exchange.target(),
                body,
                exchange.memory(),
                client);
    }

    private static RequestBody bodyOf(HttpExchange exchange, ApiCall call) throws IOException {
        var memory = exchange.memory();
        // A request keeps its body while it waits for a check, which must not delay a lookup.
        var path = exchange.target().getRawPath();
        boolean mayCheck = path.contains("/versions") && exchange.method().equals("POST");
        memory.setClient(call.caller().clientName() + (mayCheck ? " checks" : ""));
        boolean hasBody = exchange.method().equals("POST") || exchange.method().equals("PUT");
        var body = hasBody ? exchange.body().read(BODY_BYTES_MAX + 1) : new byte[0];
        if (body.length > BODY_BYTES_MAX) {
            throw RegistryError.SCHEMA_TOO_LARGE.with(
                    "The body must not exceed %s bytes.".formatted(BODY_BYTES_MAX));
        }
        return RequestBody.of(body, memory);
    }

    @Override
    public HttpReply error(String target, int status, String message) {
        return reply(
                status == 429
                        ? RegistryError.BUSY.with(message)
                        : new RegistryException(status, message));
    }

    private static HttpReply reply(RegistryException rejection) {
        var json =
                Json.of(
                        new TreeMap<>(
                                Map.of(
                                        "error_code",
                                        rejection.code(),
                                        "message",
                                        String.valueOf(rejection.getMessage()))));
        return reply(
                rejection.status(),
                CONTENT_TYPE,
                new HttpBody.Bytes(ByteBuffer.wrap(json.getBytes(UTF_8))));
    }

    private static HttpReply reply(int status, String type, HttpBody body) {
        return new HttpReply(
                status,
                Map.of(
                        "Content-Type",
                        type,
                        "Cache-Control",
                        "no-store",
                        "X-Content-Type-Options",
                        "nosniff"),
                body);
    }
}
