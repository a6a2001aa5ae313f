package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.testing.Tier;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ListenerLimitsTest {
    private static final byte[] API_VERSIONS =
            HexFormat.of().parseHex("0000000a0012000000000001ffff");

    private static Socket request(BrokerNode node, int listener) throws Exception {
        var socket =
                new Socket(InetAddress.getLoopbackAddress(), node.listeners().get(listener).port());
        socket.getOutputStream().write(API_VERSIONS);
        return socket;
    }

    private static boolean responds(Socket socket, int timeoutMs) throws Exception {
        socket.setSoTimeout(timeoutMs);
        try {
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException waiting) {
            return false;
        }
    }

    @Test
    void aListenerHasItsOwnConnectionLimitAndNetworkThreads(@TempDir Path directory)
            throws Exception {
        var settings =
                Map.of(
                        "listeners", "OPEN://127.0.0.1:0,EXT://127.0.0.1:0",
                        "listener.security.protocol.map", "OPEN:PLAINTEXT,EXT:PLAINTEXT",
                        "listener.name.ext.max.connections", "1",
                        "listener.name.ext.num.network.threads", "1",
                        "log.dir", directory.toString());

        try (var node = InProcessNodes.startNode(settings);
                var first = request(node, 1)) {
            assertThat(responds(first, 30_000)).isTrue();
            try (var other = request(node, 0);
                    var second = request(node, 1)) {
                assertThat(responds(other, 30_000)).isTrue();
                assertThat(responds(second, 300)).isFalse();
                first.shutdownOutput();
                assertThat(responds(second, 30_000)).isTrue();
            }
            assertThat(Thread.getAllStackTraces().keySet())
                    .anyMatch(thread -> thread.getName().startsWith("net-EXT"));
        }
    }

    @Test
    void theInterBrokerListenerStaysOpenAtTheLimitOfTheNode(@TempDir Path directory)
            throws Exception {
        var settings =
                Map.of(
                        "listeners",
                        "EXT://127.0.0.1:0,NODES://127.0.0.1:0",
                        "listener.security.protocol.map",
                        "NODES:PLAINTEXT,EXT:PLAINTEXT",
                        "inter.broker.listener.name",
                        "NODES",
                        "max.connections",
                        "1",
                        "log.dir",
                        directory.toString());
        try (var node = InProcessNodes.startNode(settings);
                var first = request(node, 0)) {
            assertThat(responds(first, 30_000)).isTrue();

            try (var client = request(node, 0);
                    var operator = request(node, 1)) {
                assertThat(responds(operator, 30_000)).isTrue();
                // A listener checks the limit after each of its own connections.
                try (var second = request(node, 1)) {
                    assertThat(responds(second, 30_000)).isTrue();
                }
                assertThat(responds(client, 300)).isFalse();
            }
        }
    }

    private static BrokerNode start(Path directory) {
        return InProcessNodes.startNode(
                Map.of(
                        "node.id",
                        "1",
                        "listeners",
                        "OPEN://127.0.0.1:0,EXT://127.0.0.1:0",
                        "listener.security.protocol.map",
                        "OPEN:PLAINTEXT,EXT:PLAINTEXT",
                        "log.dir",
                        directory.toString()));
    }

    /// Returns a client that has the connections that it needs.
    private static Admin connectedAdmin(BrokerNode node) throws Exception {
        var admin = TieredClients.of(node).admin();
        new BrokerSettingsClient(admin, "1").describe("max.connections");
        return admin;
    }

    /// Returns true if the node closes a new connection without a response.
    private static boolean closesConnection(BrokerNode node) throws Exception {
        try (var socket = request(node, 1)) {
            socket.setSoTimeout(30_000);
            return socket.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "max.connections, 1",
        "max.connections, ''",
        "listener.name.ext.max.connections, 1",
        "listener.name.ext.max.connections, ''"
    })
    @Tag(Tier.FULL)
    void clientsWaitFromADynamicLimitUntilItsDeletion(
            String name, String scope, @TempDir Path directory) throws Exception {
        try (var node = start(directory);
                var admin = connectedAdmin(node);
                var first = request(node, 1)) {
            var settings = new BrokerSettingsClient(admin, scope);
            assertThat(responds(first, 30_000)).isTrue();

            settings.set(name, "1");

            var sockets = new ArrayList<Socket>();
            until(() -> {
                sockets.add(request(node, 1));
                return !responds(sockets.getLast(), 1_000);
            });
            settings.delete(name);
            assertThat(responds(sockets.getLast(), 30_000)).isTrue();
            sockets.forEach(socket -> Utils.closeQuietly(socket, "socket"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", ""})
    @Tag(Tier.FULL)
    void dynamicLimitsPerAddressCountTheOpenConnections(String scope, @TempDir Path directory)
            throws Exception {
        try (var node = start(directory);
                var admin = connectedAdmin(node)) {
            var settings = new BrokerSettingsClient(admin, scope);

            settings.set("max.connections.per.ip", "1");
            until(() -> closesConnection(node));
            settings.set("max.connections.per.ip.overrides", "localhost:100");
            until(() -> !closesConnection(node));
            settings.delete("max.connections.per.ip.overrides");
            until(() -> closesConnection(node));
            settings.delete("max.connections.per.ip");
            until(() -> !closesConnection(node));
        }
    }

    @Test
    void onlyListedAddressesConnectAfterARestart(@TempDir Path directory) throws Exception {
        try (var node = start(directory);
                var admin = connectedAdmin(node)) {
            var settings = new BrokerSettingsClient(admin, "");
            assertThatThrownBy(() -> settings.set("max.connections.per.ip", "0"))
                    .hasMessageContaining("would reject every client");
            settings.set("max.connections.per.ip.overrides", "127.0.0.9:5");
            settings.set("max.connections.per.ip", "0");
            assertThatThrownBy(() -> settings.delete("max.connections.per.ip.overrides"))
                    .hasMessageContaining("would reject every client");
        }

        try (var node = start(directory)) {
            assertThat(closesConnection(node)).isTrue();
        }
    }
}
