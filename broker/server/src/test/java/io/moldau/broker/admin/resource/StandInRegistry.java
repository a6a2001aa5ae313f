package io.moldau.broker.admin.resource;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.moldau.broker.text.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/// The read requests of a schema registry, with TLS and a login. `SchemaRegistryIT` uses a real
/// one.
final class StandInRegistry implements AutoCloseable {
    static final String USER_INFO = "reader:s3cret";

    private final Map<String, CompletableFuture<Map<String, ?>>> responses =
            new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpsServer server;

    StandInRegistry(SSLContext tls) throws IOException {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(threads);
        server.createContext("/", this::respond);
        server.start();
    }

    String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    /// Requests for the path wait until the result is completed.
    CompletableFuture<Map<String, ?>> response(String path) {
        return responses.computeIfAbsent(path, _ -> new CompletableFuture<>());
    }

    private void respond(HttpExchange exchange) throws IOException {
        var login = "Basic " + Base64.getEncoder().encodeToString(USER_INFO.getBytes(UTF_8));
        var found = responses.get(exchange.getRequestURI().getPath());
        int status =
                !login.equals(exchange.getRequestHeaders().getFirst("Authorization"))
                        ? 401
                        : found == null ? 404 : 200;
        var body =
                Json.of(status == 200 ? found.join() : Map.of("error_code", status * 100 + 3))
                        .getBytes(UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        responses.values().forEach(response -> response.cancel(false));
        server.stop(0);
        threads.close();
    }
}
