package io.moldau.broker.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.route.Download;
import io.moldau.broker.admin.route.HttpApi;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AdminNameLookupTest {
    private static final String LOOPBACK = "127.0.0.1";

    /// The handler makes the call that the JDK's HTTPS server makes before it calls a handler.
    @Test
    void nameOfTheClientIsNotLookedUp() throws IOException {
        var clientName = new CompletableFuture<String>();
        HttpApi handler =
                exchange -> {
                    clientName.complete(exchange.getRemoteAddress().getHostName());
                    return new Download("text/plain", "", Map.of());
                };
        try (var server =
                        AdminServer.open(
                                new InetSocketAddress(InetAddress.ofLiteral(LOOPBACK), 0),
                                new AllowedHosts(List.of(), List.of()),
                                new CompletableFuture<>(),
                                CompletableFuture.completedFuture(() -> handler),
                                Optional.empty());
                var socket =
                        new Socket(server.address().getAddress(), server.address().getPort())) {
            socket.getOutputStream().write("GET /api/ HTTP/1.0\r\n\r\n".getBytes(US_ASCII));

            assertThat(clientName).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(LOOPBACK);
        }
    }

    @Test
    void otherThreadsStillLookUpNames() {
        assertThat(InetAddress.ofLiteral(LOOPBACK).getHostName()).isNotEqualTo(LOOPBACK);
    }
}
