package io.moldau.broker.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.text.TextContent;
import io.moldau.env.MemoryAccount;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The server on raw sockets, where `|` stands for CRLF. Each test also checks that all buffers
/// have been released.
class HttpServerTest {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String LAST = " HTTP/1.1|Connection: close|";

    /// More than the buffers of both sockets.
    private static final int LARGE_BYTES = 8 << 20;

    private static SSLContext tlsContext;

    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<IOException> readFailure = new CompletableFuture<>();
    private final AtomicInteger handled = new AtomicInteger();
    private final List<Socket> sockets = new ArrayList<>();
    private int connectionsMax = 100;
    private Duration idle = LONG;
    private Duration head = LONG;
    private Duration piece = LONG;
    private Duration message = LONG;
    private Executor threads = Thread::startVirtualThread;
    private Optional<HttpTls> tls = Optional.empty();
    private HttpServer server;

    /// A request of more than 1 MB is oversized.
    private final MemoryAccount account = new MemoryAccount(5 << 20);

    private final HttpMemory memory = HttpMemory.of(account);

    private final class Service implements HttpService {
        @Override
        public HttpReply respond(HttpExchange exchange) throws IOException {
            handled.incrementAndGet();
            var path = exchange.target().getPath();
            return switch (path) {
                case "/echo" -> reply(200, echo(exchange));
                case "/large" -> new HttpReply(200, Map.of(), ByteBuffer.allocate(LARGE_BYTES));
                case "/counted" -> counted(exchange);
                case "/client" -> reply(200, exchange.client().getHostString());
                case "/hangs" -> reply(200, released.thenApply(_ -> "<hangs>").join());
                case "/bad-header" ->
                        new HttpReply(200, Map.of("A", "b\r\nC: d"), ByteBuffer.allocate(0));
                default -> reply(200, "<" + path.substring(1) + ">");
            };
        }

        /// The query has the name of the client.
        private static HttpReply counted(HttpExchange exchange) {
            var held = exchange.memory();
            held.setClient(exchange.target().getQuery());
            return held.repeatable(() -> {
                held.addResponse(LARGE_BYTES);
                var text = new TextContent.Whole("x".repeat(LARGE_BYTES) + "<end>");
                return new HttpReply(200, Map.of(), HttpBody.of(text));
            });
        }

        private String echo(HttpExchange exchange) throws IOException {
            try {
                return new String(exchange.body().read(1 << 20), ISO_8859_1);
            } catch (IOException e) {
                readFailure.complete(e);
                throw e;
            }
        }

        @Override
        public HttpReply error(String target, int status, String text) {
            return reply(status, text);
        }
    }

    private static HttpReply reply(int status, String body) {
        return new HttpReply(status, Map.of(), ByteBuffer.wrap(body.getBytes(ISO_8859_1)));
    }

    @BeforeAll
    static void issueCertificate(@TempDir Path directory) throws Exception {
        var authority = new TestCertificateAuthority(directory);
        var _ = authority.issue();
        tlsContext = authority.sslContext(authority.keyManagers());
    }

    @AfterEach
    void closeAndCheckBuffers() throws IOException {
        released.complete(null);
        server.close();
        for (var socket : sockets) {
            socket.close();
        }
        assertThat(server.bufferBytes()).isZero();
        await().until(() -> account.usedBytes() == 0);
    }

    private void useTls(boolean isTls) {
        HttpTls engines =
                _ -> {
                    var engine = tlsContext.createSSLEngine();
                    engine.setUseClientMode(false);
                    engine.setWantClientAuth(true);
                    return CompletableFuture.completedFuture(engine);
                };
        tls = isTls ? Optional.of(engines) : Optional.empty();
    }

    private HttpServer open(int port) throws IOException {
        var limits = new HttpLimits(connectionsMax, 8 << 10, idle, head, piece, message, LONG);
        return HttpServer.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                new HttpServer.Options("test-http", limits, tls, threads, () -> memory),
                new Service());
    }

    private Socket connectWithoutTls() throws IOException {
        if (server == null) {
            server = open(0);
        }
        var socket = new Socket(server.address().getAddress(), server.address().getPort());
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static SSLSocket withTls(Socket socket) throws IOException {
        return (SSLSocket) tlsContext.getSocketFactory().createSocket(socket, "localhost", 0, true);
    }

    private Socket send(String request) throws IOException {
        var socket = tls.isPresent() ? withTls(connectWithoutTls()) : connectWithoutTls();
        write(socket, request);
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(ISO_8859_1));
    }

    /// Reads until the server closes or resets the connection.
    private static String readAll(Socket socket) throws IOException {
        var text = new StringBuilder();
        var bytes = new byte[1 << 16];
        try {
            for (int count = 0; count >= 0; count = socket.getInputStream().read(bytes)) {
                text.append(new String(bytes, 0, count, ISO_8859_1));
            }
        } catch (SocketException _) {
            // What has arrived before the reset is the result.
        }
        return text.toString().replace("\r\n", "|");
    }

    private static List<String> bodies(String responses) {
        return Pattern.compile("<(\\w+)>")
                .matcher(responses)
                .results()
                .map(m -> m.group(1))
                .toList();
    }

    private boolean servesANewConnection() throws IOException {
        try (var socket = send("GET /a" + LAST + "|")) {
            return readAll(socket).endsWith("<a>");
        } catch (SocketException | SSLException _) {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void respondsToPipelinedRequestsInOrderAfterTheClientHasShutDownItsOutput(boolean isTls)
            throws IOException {
        useTls(isTls);
        var names = IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        var socket =
                send(
                        names.stream()
                                .map(name -> "GET /" + name + " HTTP/1.1||")
                                .collect(Collectors.joining()));

        socket.shutdownOutput();

        assertThat(bodies(readAll(socket))).isEqualTo(names);
    }

    @Test
    @Tag(Tier.FULL)
    void withTlsAResponseThatDoesNotFitWaitsToo() throws IOException {
        useTls(true);
        assertThatTheSecondResponseWaits();
    }

    @Test
    void aResponseThatDoesNotFitWaitsUntilAnotherHasBeenRead() throws IOException {
        assertThatTheSecondResponseWaits();
    }

    private void assertThatTheSecondResponseWaits() throws IOException {
        var first = send("GET /counted?a HTTP/1.1||GET /next" + LAST + "|");
        await().until(() -> account.usedBytes() == LARGE_BYTES);
        var second = send("GET /counted?a" + LAST + "|");
        await().until(() -> memory.large().waiters() == 1);

        assertThat(servesANewConnection()).isTrue();
        assertThat(account.usedBytes()).isEqualTo(LARGE_BYTES);
        assertThat(bodies(readAll(first))).containsExactly("end", "next");
        assertThat(bodies(readAll(second))).containsExactly("end");
    }

    @Test
    @Tag(Tier.FULL)
    void aClientThatDoesNotReadLosesItsMemoryToAnother() throws IOException {
        var slow = send("GET /counted?a" + LAST + "|");
        await().until(() -> account.usedBytes() == LARGE_BYTES);

        assertThat(bodies(readAll(send("GET /counted?b" + LAST + "|")))).containsExactly("end");
        assertThat(bodies(readAll(slow))).isEmpty();
    }

    @Test
    void aBodyWaitsForItsMemoryUntilAnotherClientHasLeft() throws IOException {
        var head = "POST /echo" + LAST + "Content-Length: 200005||";
        var first = send(head + "x".repeat(20_000));
        await().until(() -> account.usedBytes() > 200_000);
        var second = send(head + "x".repeat(20_000));
        await().until(() -> memory.large().waiters() == 1);

        first.close();
        write(second, "x".repeat(180_000) + "<end>");

        assertThat(bodies(readAll(second))).containsExactly("end");
    }

    @Test
    void aPipelinedRequestWaitsForItsPredecessorButOtherConnectionsDoNot() throws IOException {
        var socket = send("GET /hangs HTTP/1.1||GET /next" + LAST + "|");
        await().until(() -> handled.get() == 1);

        assertThat(servesANewConnection()).isTrue();
        assertThat(handled).hasValue(2);

        released.complete(null);
        assertThat(bodies(readAll(socket))).containsExactly("hangs", "next");
    }

    @Test
    void drainingClosesIdleConnectionsAndWaitsForTheResponsesOfOthers() throws IOException {
        var unused = connectWithoutTls();
        var busy = send("GET /hangs HTTP/1.1||GET /next HTTP/1.1||");
        await().until(() -> handled.get() == 1);

        var drained = CompletableFuture.runAsync(() -> server.drain(LONG), threads);
        assertThat(readAll(unused)).isEmpty();
        assertThat(drained).isNotDone();
        released.complete(null);

        assertThat(readAll(busy)).contains("|Connection: close|").endsWith("<hangs>");
        busy.close();
        drained.join();
        assertThat(handled).hasValue(1);
    }

    @Test
    void aResponseToHeadHasNoBodyAndKeepsTheConnection() throws IOException {
        var responses = readAll(send("HEAD /large HTTP/1.1||GET /a" + LAST + "|"));

        assertThat(responses)
                .contains("|Content-length: " + LARGE_BYTES + "||HTTP/1.1 200")
                .containsPattern("\\|Date: \\w{3}, \\d\\d \\w{3} \\d{4} [\\d:]{8} GMT\\|")
                .endsWith("<a>");
    }

    @Test
    void http10KeepsTheConnectionOnlyOnRequest() throws IOException {
        var responses =
                readAll(
                        send(
                                "GET /a HTTP/1.0|Connection: keep-alive||GET /b HTTP/1.0||GET /c HTTP/1.0||"));

        assertThat(bodies(responses)).containsExactly("a", "b");
        assertThat(responses).containsSubsequence("Connection: keep-alive", "Connection: close");
    }

    @Test
    void confirms100ContinueBeforeTheBodyArrives() throws IOException {
        var socket = send("POST /echo" + LAST + "Expect: 100-continue|Content-Length: 2||");

        assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 100");

        write(socket, "ab");
        assertThat(readAll(socket)).endsWith("||ab");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void discardsThePartOfABodyThatTheHandlerHasNotRead(boolean isTls) throws IOException {
        useTls(isTls);
        var upload = "POST /echo HTTP/1.1|Content-Length: 1200000||" + "\n".repeat(1_200_000);

        var responses = readAll(send(upload + "GET /a" + LAST + "|"));

        assertThat(responses).contains("|Content-length: 1048576|").endsWith("<a>");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theClientOfAMalformedRequestCanSendItsBodyBeforeItReads(boolean isTls) throws IOException {
        useTls(isTls);
        var socket = send("POST /100% HTTP/1.1|Content-Length: " + LARGE_BYTES + "||");

        socket.getOutputStream().write(new byte[LARGE_BYTES]);

        assertThat(readAll(socket)).startsWith("HTTP/1.1 400");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bytesAfterTheLastRequestDoNotTruncateItsResponse(boolean isTls) throws IOException {
        useTls(isTls);
        var socket = send("GET /large" + LAST + "|");
        await().until(() -> handled.get() == 1);

        if (isTls) {
            socket.shutdownOutput(); // Sends close_notify.
        } else {
            write(socket, "|");
        }

        assertThat(readAll(socket).length()).isGreaterThan(LARGE_BYTES);
    }

    @Test
    void closesAConnectionThatTheClientKeepsAfterItsLastResponse() throws IOException {
        connectionsMax = 1;
        idle = SHORT;

        var _ = readAll(send("GET /a" + LAST + "|"));

        await().until(this::servesANewConnection);
    }

    @Test
    void theHeadersOfAWebSocketDraftDoNotAnnounceABody() throws IOException {
        var first = "GET /a HTTP/1.1|Sec-WebSocket-Key1: 1|Sec-WebSocket-Key2: 2||";

        assertThat(bodies(readAll(send(first + "GET /b" + LAST + "|")))).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a", "/100%"})
    void closesTheConnectionIfABodyIsTooLargeToDiscard(String path) throws IOException {
        var socket = send("POST " + path + " HTTP/1.1|Content-Length: 1000000000||");

        assertThatThrownBy(() -> socket.getOutputStream().write(new byte[64 << 20]))
                .isInstanceOf(SocketException.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "nonsense||; 400",
                "GET /a b HTTP/1.1||; 400",
                "GET /%zz HTTP/1.1||; 400",
                "GET /a HTTP/1.1|A b: c||; 400",
                "OPTIONS * HTTP/1.1||; 404",
                "CONNECT localhost:1 HTTP/1.1||; 404",
                "GET /bad-header HTTP/1.1||; 500",
                "POST /echo HTTP/1.1|Content-Length: -1||; 400",
                "POST /echo HTTP/1.1|Content-Length: 1|Content-Length: 1||a; 400",
                "POST /echo HTTP/1.1|Content-Length: 5|Transfer-Encoding: chunked||0||; 400",
                "POST /echo HTTP/1.0|Content-Length: 1|Content-Length: 2||ab; 400",
                "POST /echo HTTP/1.1|Transfer-Encoding: gzip||; 400",
                "POST /echo HTTP/1.1|Transfer-Encoding: chunked, gzip||0||; 400",
                "POST /echo HTTP/1.1|Transfer-Encoding: gzip, chunked||0||; 501",
                "POST /echo HTTP/1.1|Transfer-Encoding: chunked||1|ab|0||; 400",
                "'POST /echo HTTP/1.1|Transfer-Encoding: chunked||1;a\nb|0||'; 400"
            })
    void aMalformedRequestIsTheLastOfItsConnection(String request, int status) throws IOException {
        assertThat(readAll(send(request + "GET /a HTTP/1.1||")))
                .startsWith("HTTP/1.1 " + status)
                .contains("|Connection: close|")
                .doesNotContain("<a>");
    }

    @ParameterizedTest
    @CsvSource({
        "9000, 1, 1, 414",
        "1, 1, 9000, 431",
        "1, 199, 1, 200",
        "1, 200, 1, 431",
        "1, 1000, 1, 431"
    })
    void limitsTheRequestLineAndTheHeaders(int pathBytes, int headers, int valueBytes, int status)
            throws IOException {
        var lines = ("A:" + "v".repeat(valueBytes) + "|").repeat(headers);
        var end = headers < 1000 ? "|" : ""; // So many are rejected before their end.

        assertThat(readAll(send("GET /" + "p".repeat(pathBytes) + LAST + lines + end)))
                .startsWith("HTTP/1.1 " + status);
    }

    @Test
    void acceptsHeadersThatEndWithLineFeeds() throws IOException {
        assertThat(readAll(send("GET /a HTTP/1.0|A: b\n\n"))).endsWith("<a>");
    }

    @Test
    void aTruncatedBodyIsRejectedAndEndsItsHandler() throws IOException {
        var socket = send("POST /echo HTTP/1.1|Content-Length: 2||a");

        socket.shutdownOutput();

        assertThat(readAll(socket)).startsWith("HTTP/1.1 400");
        assertThat(readFailure).succeedsWithin(LONG);
    }

    /// The client sends `bytes` at each poll, so it is never silent for a whole timeout.
    @ParameterizedTest
    @CsvSource({"1, true", "65536, false"})
    void aBodyMustArriveInPiecesAndWithinTheLimitOfARequest(int bytes, boolean limitsPiece)
            throws IOException {
        piece = limitsPiece ? SHORT : LONG;
        message = limitsPiece ? LONG : SHORT;
        var socket = send("POST /echo HTTP/1.1|Content-Length: 1000000||");

        await().ignoreException(SocketException.class)
                .until(() -> {
                    if (!readFailure.isDone()) {
                        socket.getOutputStream().write(new byte[bytes]);
                    }
                    return readFailure.isDone();
                });

        assertThat(handled).hasValue(1);
    }

    @Test
    void eachPieceOfABodyExtendsItsDeadline() throws IOException {
        piece = Duration.ofSeconds(3);
        var socket = send("POST /echo" + LAST + "Content-Length: " + (12 << 16) + "||");
        var sent = new AtomicInteger();

        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(300))
                .until(() -> {
                    socket.getOutputStream().write(new byte[1 << 16]);
                    return sent.incrementAndGet() == 12;
                });

        assertThat(readAll(socket)).startsWith("HTTP/1.1 200");
    }

    @Test
    void closesAnIdleConnection() throws IOException {
        idle = SHORT;

        assertThat(readAll(connectWithoutTls())).isEmpty();
    }

    @Test
    void closesAConnectionWhoseHandshakeDoesNotEnd() throws IOException {
        useTls(true);
        head = SHORT;

        assertThat(readAll(connectWithoutTls())).doesNotContain("HTTP");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendsALargeResponseWithoutCopyingIt(boolean isTls) throws IOException {
        useTls(isTls);
        var in = send("GET /large" + LAST + "|").getInputStream();
        var bytes = new byte[1 << 16];
        long total = 0;

        for (int count = 0; count >= 0; count = in.read(bytes)) {
            total += count;
            assertThat(server.bufferBytes()).isLessThan(1 << 20);
        }

        assertThat(total).isBetween((long) LARGE_BYTES, LARGE_BYTES + 200L);
    }

    @Test
    void closesAConnectionThatDoesNotReadItsResponse() throws IOException {
        connectionsMax = 1;
        piece = SHORT;
        var socket = send("GET /large HTTP/1.1||");

        await().until(this::servesANewConnection);

        assertThat(readAll(socket).length()).isLessThan(LARGE_BYTES);
    }

    @Test
    void aClientThatDisconnectsCountsUntilItsHandlerEnds() throws IOException {
        connectionsMax = 1;
        try (var socket = send("GET /hangs HTTP/1.1||")) {
            await().until(() -> handled.get() == 1);
            socket.setSoLinger(true, 0);
        }

        assertThat(servesANewConnection()).isFalse();

        released.complete(null);
        await().until(this::servesANewConnection);
    }

    @Test
    void doesNotReadTheSocketDuringAStepOfTheHandshake() throws Exception {
        useTls(true);
        var steps = new Semaphore(1);
        threads =
                task ->
                        Thread.startVirtualThread(() -> {
                            steps.acquireUninterruptibly();
                            task.run();
                        });
        var plain = connectWithoutTls();
        var socket = withTls(plain);
        write(socket, "GET /a HTTP/1.1||");
        await().until(steps::hasQueuedThreads); // The check of the client's certificate.

        plain.shutdownOutput();
        try (var other = connectWithoutTls()) {
            write(other, "not a handshake||"); // Makes the event loop poll its sockets.
            assertThat(readAll(other)).doesNotContain("HTTP");
        }
        steps.release(100);

        assertThat(readAll(socket)).endsWith("<a>");
    }

    @Test
    void aFailureOfTheEngineFactoryClosesTheConnection() throws IOException {
        tls = Optional.of(_ -> CompletableFuture.failedFuture(new IOException("no key")));

        assertThat(readAll(connectWithoutTls())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doesNotLookUpTheNameOfTheClient(boolean isTls) throws IOException {
        useTls(isTls);

        assertThat(readAll(send("GET /client" + LAST + "|"))).endsWith("||127.0.0.1");
    }

    @Test
    void closeEndsTheConnectionsAndFreesThePort() throws IOException {
        var hanging = send("GET /hangs HTTP/1.1||" + "GET /a HTTP/1.1||".repeat(200));
        var uploading = send("POST /echo HTTP/1.1|Content-Length: 2||a");
        await().until(() -> handled.get() == 2);
        int port = server.address().getPort();
        assertThatThrownBy(() -> open(port)).isInstanceOf(BindException.class);

        server.close();

        open(port).close();
        assertThat(readAll(hanging) + readAll(uploading)).isEmpty();
        assertThat(readFailure).succeedsWithin(LONG);
    }

    @Test
    void closeAlsoEndsTheConnectionsWhileTheEventLoopRunsATask() throws Exception {
        var closing = Thread.ofPlatform().unstarted(() -> server.close());
        threads =
                task -> {
                    if (handled.get() == 1) { // In the task that ends the first response.
                        closing.start();
                        await().until(() -> closing.getState() == Thread.State.TIMED_WAITING);
                    }
                    Thread.startVirtualThread(task);
                };
        var socket = connectWithoutTls();
        var _ = server.bufferBytes(); // Waits for the end of the start.

        write(socket, "GET /a HTTP/1.1||GET /hangs HTTP/1.1||");

        await().until(() -> closing.getState() == Thread.State.TERMINATED);
        open(server.address().getPort()).close();
        assertThat(bodies(readAll(socket))).containsExactly("a");
    }
}
