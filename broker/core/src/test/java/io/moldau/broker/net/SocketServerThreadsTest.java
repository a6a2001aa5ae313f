package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.broker.security.TestSecurity;
import io.moldau.env.Clock;
import io.moldau.env.TestCertificateAuthority;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.SocketFactory;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which event loops serve a listener.
class SocketServerThreadsTest {
    private static ListenerConfig tls;
    private static SocketFactory tlsSockets;

    @BeforeAll
    static void createListener(@TempDir Path directory) throws Exception {
        var authority = new TestCertificateAuthority(directory);
        var settings =
                Map.of(
                        "listeners", "SSL://127.0.0.1:0",
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.location", authority.pem("node").toString());
        var config = BrokerConfig.load(SettingSources.of(settings));
        var security =
                TestSecurity.listener(
                        config.listeners().getFirst(), config, (_, _) -> null, Clock.system());
        tls = new ListenerConfig("SSL", "127.0.0.1", 0, Integer.MAX_VALUE, 0, () -> security);
        tlsSockets = authority.sslContext().getSocketFactory();
    }

    private static SocketServerFixture start(ListenerConfig... listeners) {
        return SocketServerFixture.start(
                _ -> NetConfigs.of(List.of(listeners)),
                new StubRequestHandler<MetadataRequestData, MetadataResponseData>(
                        ApiKeys.METADATA,
                        (_, _) -> CompletableFuture.completedFuture(new MetadataResponseData())));
    }

    private static String threadOf(
            SocketServerFixture fixture, int listener, SocketFactory sockets) {
        int port = fixture.server.listeners().get(listener).port();
        try (var client = RawFrameClient.connectWith(sockets, port)) {
            assertThat(client.send(Frames.metadata(1)).receiveCorrelationId()).isEqualTo(1);
            var channel =
                    fixture.connections.handlers.keySet().stream()
                            .filter(each ->
                                    each.localAddress() instanceof InetSocketAddress local
                                            && local.getPort() == port)
                            .findFirst()
                            .orElseThrow();
            return CompletableFuture.supplyAsync(
                            () -> Thread.currentThread().getName(), channel.eventLoop())
                    .join();
        }
    }

    @Test
    void tlsClientsShareNoThreadWithPlaintextClients() {
        try (var fixture = start(tls, NetConfigs.plaintext("PLAINTEXT", "127.0.0.1", 0))) {
            assertThat(threadOf(fixture, 0, tlsSockets)).startsWith("net-tls-");
            assertThat(threadOf(fixture, 1, SocketFactory.getDefault())).isEqualTo("test-net-0");
            assertThat(fixture.server.separateBusyNanos()).isPositive();
        }
    }

    @Test
    void theShardsServeTlsIfAllListenersUseIt() {
        try (var fixture = start(tls)) {
            assertThat(threadOf(fixture, 0, tlsSockets)).isEqualTo("test-net-0");
        }
    }
}
