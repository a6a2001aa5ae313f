package io.moldau.broker.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.Download;
import io.moldau.broker.http.HttpExchange;
import io.moldau.broker.http.HttpLimits;
import io.moldau.broker.http.HttpMemory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The admin endpoint against RFC 9110 and RFC 9112, on a raw socket.
class HttpProtocolTest {
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String HEAD = " HTTP/1.1|Host: localhost|Connection: TE, close|";

    private final CompletableFuture<Download> pending = new CompletableFuture<>();
    private HttpLimits limits = limits(LONG, LONG, LONG);

    @AfterEach
    void releaseHandler() {
        pending.complete(text(""));
    }

    private static HttpLimits limits(Duration head, Duration piece, Duration handler) {
        var usual = AdminServer.LIMITS;
        return new HttpLimits(
                usual.connectionsMax(), usual.headBytesMax(), LONG, head, piece, LONG, handler);
    }

    private static Download text(String text) {
        return new Download("text/plain", text, Map.of());
    }

    private Download respond(HttpExchange exchange) throws IOException {
        return switch (exchange.target().getPath()) {
            case "/api/echo" -> text(new String(exchange.body().read(1 << 20), UTF_8));
            case "/api/hangs" -> pending.join();
            default -> throw new ApiException(403, "REJECTED", "The request is rejected.");
        };
    }

    /// Sends the whole request, and then reads until the server disconnects. `|` stands for CRLF.
    private String send(String request) throws IOException {
        var probe = Route.unrestricted("/readyz", _ -> AdminResponse.line(503, "not ready"));
        var routes = new RouteDispatcher(1, List.of(probe), NoLogin.UNPROTECTED);
        HttpApi api = this::respond;
        try (var server =
                        AdminServer.open(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                new AllowedHosts(List.of(), List.of()),
                                CompletableFuture.completedFuture(() -> routes),
                                CompletableFuture.completedFuture(() -> api),
                                Optional.empty(),
                                HttpMemory::unlimited,
                                limits);
                var socket =
                        new Socket(server.address().getAddress(), server.address().getPort())) {
            socket.setSoTimeout(25_000);
            socket.getOutputStream().write(request.replace("|", "\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8).replace("\r\n", "|");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GET /readyz HTTP/1.0, 503",
        "GET /readyz HTTP/1.1, 400",
        "GET /readyz?search=Müller HTTP/1.1|Host: localhost, 400",
        "GET /readyz?search=M%C3%BCller HTTP/1.1|Host: localhost, 503",
        "GET /readyz HTTP/2.0|Host: localhost, 505",
        "GET /readyz HTTP/1.1|Host: localhost|Host: localhost, 400",
        "GET http://localhost/readyz HTTP/1.1|Host: localhost, 503",
        "GET http://other.example/readyz HTTP/1.1|Host: localhost, 403",
        "GET http://localhost/readyz HTTP/1.1|Host: other.example, 503",
        "GET http://localhost/readyz HTTP/1.1, 400",
        "GET http://user@a.localhost/readyz HTTP/1.1|Host: localhost, 400",
        "GET ftp://localhost/readyz HTTP/1.1|Host: localhost, 400",
        "GET readyz HTTP/1.1|Host: localhost, 400",
        "GET //other/readyz HTTP/1.1|Host: localhost, 404",
        "GET /readyz#part HTTP/1.1|Host: localhost, 400",
        "GET /readyz?search=M%FCller HTTP/1.1|Host: localhost, 400",
        "GET /readyz HTTP/1.1|Host: a/b.localhost, 400",
        "GET /readyz HTTP/1.1|Host: user@a.localhost, 400",
        "GET /readyz HTTP/1.1|Host: localhost:port, 400",
        "POST /api/echo HTTP/1.1|Host: localhost|Expect: other, 417",
        "POST /api/echo HTTP/1.1|Host: localhost|Content-Encoding: gzip, 415"
    })
    void checksTheRequestLineAndTheHeaders(String head, int status) throws IOException {
        assertThat(send(head + "|Connection: close||")).startsWith("HTTP/1.1 " + status);
    }

    @ParameterizedTest
    @CsvSource({"1, 60000, 503", "1, 70000, 431", "20000, 1, 414"})
    void limitsTheTargetAndTheHeaders(int queryBytes, int cookieBytes, int status)
            throws IOException {
        assertThat(
                        send(
                                "GET /readyz?%s%sCookie: %s||"
                                        .formatted(
                                                "q".repeat(queryBytes),
                                                HEAD,
                                                "c".repeat(cookieBytes))))
                .startsWith("HTTP/1.1 " + status);
    }

    @ParameterizedTest
    @CsvSource({"DELETE, 405", "OPTIONS, 503"})
    void aProbeNamesItsMethods(String method, int status) throws IOException {
        assertThat(send(method + " /readyz" + HEAD + "|"))
                .startsWith("HTTP/1.1 " + status)
                .contains("|Allow: GET, HEAD, OPTIONS|");
    }

    @Test
    void anAbsoluteTargetWithoutAPathNamesTheRoot() throws IOException {
        assertThat(send("GET http://localhost" + HEAD + "|"))
                .endsWith(send("GET /" + HEAD + "|").split("\\|\\|", 2)[1]);
    }

    @Test
    void headHasTheHeadersOfGet() throws IOException {
        assertThat(send("HEAD /readyz" + HEAD + "|"))
                .contains("|Content-length: 10|", "|Cache-control: no-store|")
                .endsWith("||");
    }

    @Test
    void acceptsChunksAfter100Continue() throws IOException {
        assertThat(
                        send(
                                "POST /api/echo"
                                        + HEAD
                                        + "Expect: 100-continue|Transfer-Encoding: chunked||2|ab|1|c|0||"))
                .startsWith("HTTP/1.1 100")
                .endsWith("||abc");
    }

    @ParameterizedTest
    @CsvSource({"x", "ffffffff"})
    void rejectsAMalformedChunkSize(String size) throws IOException {
        assertThat(send("POST /api/echo" + HEAD + "Transfer-Encoding: chunked||" + size + "|"))
                .startsWith("HTTP/1.1 400");
    }

    @Test
    void aRejectedUploadGetsItsResponseAndKeepsTheConnection() throws IOException {
        var upload =
                "POST /api/other HTTP/1.1|Host: localhost|Content-Length: 900000||"
                        + "x".repeat(900_000);

        assertThat(send(upload + "GET /readyz" + HEAD + "|"))
                .startsWith("HTTP/1.1 403")
                .endsWith("not ready\n");
    }

    @Test
    void incompleteHeadersEndTheConnection() throws IOException {
        limits = limits(SHORT, LONG, LONG);

        assertThat(sendUntilReset("GET /readyz HTTP/1.1|Ho")).isEmpty();
    }

    /// On a busy machine, a short timeout can end before the server has read or written anything.
    private String sendUntilReset(String request) throws IOException {
        try {
            return send(request);
        } catch (SocketException _) {
            return "";
        }
    }

    @ParameterizedTest
    @CsvSource({"/api/echo, 408", "/api/other, 403"})
    void aStalledBodyEndsTheConnectionAfterAResponse(String path, int status) {
        limits = limits(LONG, SHORT, LONG);

        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(sendUntilReset("POST " + path + HEAD + "Content-Length: 2||x"))
                                .startsWith("HTTP/1.1 " + status));
    }

    @Test
    void aHandlerThatHangsEndsTheConnectionAfterAResponse() throws IOException {
        limits = limits(LONG, LONG, SHORT);

        assertThat(send("GET /api/hangs HTTP/1.1|Host: localhost||"))
                .startsWith("HTTP/1.1 503")
                .contains("REQUEST_TIMED_OUT");
    }

    @Test
    void aMalformedRequestOfTheApiHasAnErrorInJson() throws IOException {
        assertThat(send("GET /api/%zz" + HEAD + "|"))
                .startsWith("HTTP/1.1 400")
                .contains("|Content-type: application/json|", "INVALID_REQUEST")
                .contains("|Cross-origin-resource-policy: same-origin|");
    }
}
