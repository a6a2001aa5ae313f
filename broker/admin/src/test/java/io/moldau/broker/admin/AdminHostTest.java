package io.moldau.broker.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.http.HttpMemory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the admin endpoint of a node that is still starting.
class AdminHostTest {
    private final AllowedHosts hosts = new AllowedHosts(List.of("kafka_1"), List.of());
    private final AdminServer server =
            AdminServer.open(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    hosts,
                    new CompletableFuture<>(),
                    new CompletableFuture<>(),
                    Optional.empty(),
                    HttpMemory::unlimited);

    @AfterEach
    void close() {
        server.close();
    }

    private String get(String path, String host) throws IOException {
        try (var socket = new Socket(server.address().getAddress(), server.address().getPort())) {
            var request = "GET %s HTTP/1.0\r\nHost: %s\r\n\r\n".formatted(path, host);
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"localhost:9644", "10.1.2.3:9644", "[::1]:9644", "KAFKA_1.", "kafka_1:1"})
    void isLiveButNotReady(String host) throws IOException {
        assertThat(get("/livez", host)).startsWith("HTTP/1.1 200");
        assertThat(get("/readyz", host)).startsWith("HTTP/1.1 503");
        assertThat(get("/safe-to-stop", host)).startsWith("HTTP/1.1 503");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "web.example:9644",
                "localhost.example",
                "127.0.0.1.example",
                "kafka_1.example"
            })
    void aForeignHostIsRejectedOnLoopback(String host) throws IOException {
        for (var path : List.of("/livez", "/metrics", "/segments", "/clients", "/admins")) {
            assertThat(get(path, host)).startsWith("HTTP/1.1 403").contains("admin.allowed.hosts");
        }
    }

    @Test
    void publicRoutesAcceptAnyNameUntilAListIsSet() {
        var listed = new AllowedHosts(List.of(), List.of("*.svc"));

        assertThat(hosts.accepts("moldau-0.monitoring.example:9644", true)).isTrue();
        assertThat(listed.accepts("moldau-0.monitoring.example:9644", true)).isFalse();
        assertThat(listed.accepts("moldau-0.moldau-nodes.shop.svc:9644", false)).isTrue();
        assertThat(listed.accepts("10.1.2.3:9644", true)).isTrue();
    }
}
