package io.moldau.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The read requests of a schema registry, with contexts. The GUID of a schema has its id in the
/// lower half. `SchemaRegistryIT` uses a real registry.
public final class StandInRegistry implements AutoCloseable {
    /// The login, which is required with TLS.
    public static final String USER_INFO = "reader:s3cret";

    public record Response(int status, String body) {}

    /// @param references a JSON array
    private record Version(
            String subject, int number, int id, String type, String schema, String references) {
        String context() {
            return contextOf(subject);
        }
    }

    private static final Response NOT_FOUND = new Response(404, "{\"error_code\":40403}");

    private final List<Version> versions = new CopyOnWriteArrayList<>();
    private final Map<String, UnaryOperator<Response>> changes = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> holds = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    /// @param tls null for HTTP
    public StandInRegistry(@Nullable HttpsConfigurator tls) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        if (tls == null) {
            server = HttpServer.create(address, 0);
        } else {
            var secure = HttpsServer.create(address, 0);
            secure.setHttpsConfigurator(tls);
            server = secure;
        }
        server.setExecutor(threads);
        server.createContext("/", this::respond);
        server.start();
    }

    public String url() {
        return (server instanceof HttpsServer ? "https" : "http")
                + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    /// Adds an Avro schema as the next version of a subject.
    public void register(String subject, int id, String schema) {
        register(subject, id, "AVRO", schema, "[]");
    }

    public void register(String subject, int id, String type, String schema, String references) {
        int number = (int) find(version -> version.subject().equals(subject)).count() + 1;
        versions.add(new Version(subject, number, id, type, schema, references));
    }

    /// Changes the responses for a path.
    public void change(String path, UnaryOperator<Response> change) {
        changes.put(path, change);
    }

    /// Requests for the path wait until the result is completed.
    public CompletableFuture<Void> hold(String path) {
        var hold = new CompletableFuture<Void>();
        holds.add(hold);
        change(path, response -> hold.thenApply(_ -> response).join());
        return hold;
    }

    private void respond(HttpExchange exchange) throws IOException {
        var login = "Basic " + Base64.getEncoder().encodeToString(USER_INFO.getBytes(UTF_8));
        var uri = exchange.getRequestURI();
        var subject =
                String.valueOf(uri.getQuery()).replaceFirst("^(?:.*?subject=([^&]*))?.*", "$1");
        var response =
                server instanceof HttpsServer
                                && !login.equals(
                                        exchange.getRequestHeaders().getFirst("Authorization"))
                        ? new Response(401, "{\"error_code\":401}")
                        : changes.getOrDefault(uri.getPath(), UnaryOperator.identity())
                                .apply(
                                        body(uri.getPath().split("/", -1), subject)
                                                .map(body -> new Response(200, body))
                                                .orElse(NOT_FOUND));
        var body = response.body().getBytes(UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Retry-After", "0");
            exchange.getResponseHeaders().set("Connection", "close"); // Avoids delayed segments.
            exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Optional<String> body(String[] path, String subject) {
        if (path[1].equals("associations")) {
            return Optional.empty();
        }
        boolean isList = path.length == 5;
        if (path[1].equals("subjects")) {
            // A subject without a context is also looked for in the other contexts.
            return Stream.<Predicate<Version>>of(
                            version -> version.subject().equals(path[2]),
                            version -> version.subject().equals(version.context() + path[2]))
                    .flatMap(rule -> find(rule).toList().reversed().stream())
                    .filter(version ->
                            path[4].equals("latest") || path[4].equals("" + version.number()))
                    .findFirst()
                    .map(version ->
                            "{\"subject\":%s,\"version\":%s,%s"
                                    .formatted(
                                            quote(version.subject()),
                                            version.number(),
                                            json(version).substring(1)));
        }
        if (path[2].equals("guids")) {
            var found =
                    find(version -> new UUID(0, version.id()).toString().equals(path[3]))
                            .findFirst();
            return found.map(version ->
                    isList
                            ? "[{\"context\":\".\",\"id\":%s}]".formatted(version.id())
                            : json(version));
        }
        return byId(Integer.parseInt(path[3]), subject)
                .map(found ->
                        isList
                                ? array(
                                        find(version ->
                                                        version.id() == found.id()
                                                                && version.context()
                                                                        .equals(found.context()))
                                                .map(version ->
                                                        "{\"subject\":%s,\"version\":%s}"
                                                                .formatted(
                                                                        quote(version.subject()),
                                                                        version.number())))
                                : json(found));
    }

    /// Like Confluent's registry: the subject, its name in another context, or else its context.
    private Optional<Version> byId(int id, String subject) {
        return Stream.<Predicate<Version>>of(
                        version -> version.subject().equals(subject),
                        version -> version.subject().equals(version.context() + subject),
                        version -> version.context().equals(contextOf(subject)))
                .flatMap(rule -> find(rule.and(version -> version.id() == id)))
                .findFirst();
    }

    private static String contextOf(String subject) {
        return subject.replaceFirst("^(?:(:\\.[^:]+:))?.*", "$1");
    }

    private Stream<Version> find(Predicate<Version> condition) {
        return versions.stream().filter(condition);
    }

    private static String json(Version version) {
        return "{\"id\":%s,\"schemaType\":\"%s\",\"references\":%s,\"schema\":%s}"
                .formatted(
                        version.id(),
                        version.type(),
                        version.references(),
                        quote(version.schema()));
    }

    private static String array(Stream<String> elements) {
        return elements.collect(joining(",", "[", "]"));
    }

    private static String quote(String text) {
        return text.chars()
                .mapToObj(c ->
                        c < ' ' || c == '"' || c == '\\'
                                ? String.format(Locale.ROOT, "\\u%04x", c)
                                : "" + (char) c)
                .collect(joining("", "\"", "\""));
    }

    @Override
    public void close() {
        holds.forEach(hold -> hold.cancel(false));
        server.stop(0);
        threads.close();
    }
}
