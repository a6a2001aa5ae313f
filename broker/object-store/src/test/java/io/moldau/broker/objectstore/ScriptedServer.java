package io.moldau.broker.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// An HTTP server on 127.0.0.1 that gives each request the next response of a list, for behavior
/// that a real server does not show on demand.
final class ScriptedServer implements AutoCloseable {
    record Request(String line, Headers headers, String body) {}

    final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    ScriptedServer() throws IOException {
        this(HttpServer.create());
    }

    ScriptedServer(HttpServer server) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", exchange -> script.remove().handle(exchange));
        server.start();
    }

    String url() {
        return (server instanceof HttpsServer ? "https" : "http")
                + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    /// Adds a handler, which must read the request itself.
    ScriptedServer then(HttpHandler handler) {
        script.add(handler);
        return this;
    }

    /// @param headers names and values in turn
    ScriptedServer respond(int status, String body, String... headers) {
        return then(exchange -> {
            requests.add(
                    new Request(
                            exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                            exchange.getRequestHeaders(),
                            new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            for (int i = 0; i < headers.length; i += 2) {
                exchange.getResponseHeaders().set(headers[i], headers[i + 1]);
            }
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
    }

    ScriptedServer fail(int status, String code, String... headers) {
        return respond(
                status,
                "<Error><Code>%s</Code><Message>Text.</Message><Token-0>hunter2</Token-0></Error>"
                        .formatted(code),
                headers);
    }

    /// Blocks a handler until the server is closed.
    static void hang() {
        var _ = waitFor(Long.MAX_VALUE);
    }

    /// Delays a handler. Returns false if the server is closed.
    static boolean waitFor(long delayMs) {
        try {
            return !new CountDownLatch(1).await(delayMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException closed) {
            return false;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
