package io.moldau.broker.objectstore;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.objectstore.StoreException.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A store behind a proxy that fails.
@Timeout(60)
class StoreProxyTest {
    private ServerSocket proxy;

    @BeforeEach
    void listen() throws IOException {
        proxy = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
    }

    @ParameterizedTest
    @CsvSource({
        "https, me:hunter2@, 407, DENIED, the proxy rejected the login",
        "http, me:hunter2@, 407, DENIED, the proxy rejected the login",
        "https, '', 407, DENIED, the proxy requires a login",
        "https, '', 403, DENIED, the proxy refused the connection with status 403",
        "https, '', 502, UNAVAILABLE, the proxy did not reach the server (status 502)",
        "http, '', 502, UNAVAILABLE, through the proxy 127.0.0.1"
    })
    void aFailureNamesTheProxy(String scheme, String login, int status, Kind kind, String cause) {
        var _ = respond(status);

        assertFails(scheme, login, kind, cause);
    }

    @Test
    void aProxyThatIsDownIsNotTakenForTheServer() throws IOException {
        proxy.close();

        assertFails("https", "", Kind.UNAVAILABLE, "no connection to the proxy could be opened");
    }

    @ParameterizedTest
    @CsvSource({"me:p%40ss@", "me:p@ss@"})
    void aPasswordMayContainAnAtSign(String login) {
        var request = respond(403);

        assertFails("https", login, Kind.DENIED, "403");

        assertThat(request.join()).contains("Proxy-Authorization: Basic bWU6cEBzcw==");
    }

    /// Returns the lines of the request.
    private CompletableFuture<List<String>> respond(int status) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (var socket = proxy.accept()) {
                        var in = new InputStreamReader(socket.getInputStream(), US_ASCII);
                        var head =
                                new BufferedReader(in)
                                        .lines()
                                        .takeWhile(line -> !line.isEmpty())
                                        .toList();
                        var response =
                                "HTTP/1.1 %s No\r\nProxy-Authenticate: Basic\r\nContent-Length: 0\r\n\r\n"
                                        .formatted(status);
                        socket.getOutputStream().write(response.getBytes(US_ASCII));
                        return head;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                Thread::startVirtualThread);
    }

    private void assertFails(String scheme, String login, Kind kind, String cause) {
        var config =
                StoreConfigTest.config(
                        "s3://logs",
                        "endpoint=%s://store.test access.key.id=id secret.access.key=hunter2 retries=0"
                                .formatted(scheme),
                        Map.of(
                                scheme + "_proxy",
                                "http://%s127.0.0.1:%s".formatted(login, proxy.getLocalPort())));
        try (var store = ObjectStores.open(config, new StoreStats())) {
            S3StoreTest.assertFails(() -> store.delete("a"), kind, cause);
        }
    }
}
