package io.moldau.chaos.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProxyNetworkTest {
    private static final int SHORT_MS = 200;
    private static final int LONG_MS = 60_000;

    private final Map<Integer, EchoServer> nodes =
            Map.of(
                    1,
                    EchoServer.onFreePort(),
                    2,
                    EchoServer.onFreePort(),
                    3,
                    EchoServer.onFreePort());
    private ProxyNetwork network;

    @BeforeAll
    static void requireAddresses() {
        Prerequisites.requireLoopback("127.77.3.2");
    }

    @BeforeEach
    void open() {
        network =
                ProxyNetwork.between(
                        Map.of(
                                1, nodes.get(1).port(),
                                2, nodes.get(2).port(),
                                3, nodes.get(3).port()));
    }

    @AfterEach
    void close() {
        network.close();
        nodes.values().forEach(EchoServer::close);
    }

    /// Connects to the address that the hosts file of node `source` has for the target.
    private Socket connect(int source, int target) throws IOException {
        return connect(source, target, LONG_MS);
    }

    private Socket connect(int source, int target, int timeoutMs) throws IOException {
        var socket = new Socket();
        socket.connect(
                new InetSocketAddress(
                        "127.77.%s.%s".formatted(source, target), nodes.get(target).port()),
                timeoutMs);
        socket.setSoTimeout(timeoutMs);
        assertThat(socket.getInputStream().read()).isEqualTo(EchoServer.GREETING);
        return socket;
    }

    private static boolean echoes(Socket socket) throws IOException {
        return echoes(socket, LONG_MS);
    }

    private static boolean echoes(Socket socket, int timeoutMs) throws IOException {
        socket.setSoTimeout(timeoutMs);
        socket.getOutputStream().write(1);
        try {
            return socket.getInputStream().read() == 1;
        } catch (SocketTimeoutException timeout) {
            return false;
        }
    }

    @Test
    void aNodeHasLinksOnlyWhileItIsConnected() throws IOException {
        network.disconnect(3);
        network.impairAround(Set.of(3), Impairment.PARTITION).close();
        assertThatThrownBy(() -> connect(1, 3)).isInstanceOf(ConnectException.class);

        network.connect(3);

        try (var to = connect(1, 3);
                var from = connect(3, 2)) {
            assertThat(echoes(to)).isTrue();
            assertThat(echoes(from)).isTrue();
        }
    }

    @Test
    void eachNodeResolvesItsPeersToItsOwnProxies(@TempDir Path directory) throws IOException {
        // when
        network.writeHosts(1, directory.resolve("hosts"));

        // then
        assertThat(Files.readAllLines(directory.resolve("hosts")))
                .contains("127.77.1.2 node-2", "127.77.1.3 node-3", "127.0.0.1 node-1 localhost")
                .noneMatch(line -> line.startsWith("127.77.2"));
    }

    @Test
    void oneWayPartitionAppliesToConnectionsOpenedByEitherNode() throws IOException {
        try (var openedByOne = connect(1, 2);
                var openedByTwo = connect(2, 1);
                var _ = network.partitionOneWay(1, 2)) {
            // when
            boolean oneGotEcho = echoes(openedByOne, SHORT_MS);
            boolean twoGotEcho = echoes(openedByTwo, SHORT_MS);

            // then: the data from node 2 arrived, and only its echo was blocked
            assertThat(oneGotEcho).isFalse();
            assertThat(twoGotEcho).isFalse();
            assertThat(nodes.get(2).receivedBytes()).isZero();
            await().atMost(Duration.ofMillis(LONG_MS))
                    .until(() -> nodes.get(1).receivedBytes() == 1);
        }
    }

    @Test
    void isolatedGroupStaysConnectedInternally() throws IOException {
        try (var within = connect(1, 2);
                var across = connect(1, 3);
                var back = connect(3, 2)) {
            // when
            try (var _ = network.impairAround(Set.of(1, 2), Impairment.PARTITION)) {
                // then
                assertThat(echoes(within)).isTrue();
                assertThat(echoes(across, SHORT_MS)).isFalse();
                assertThat(echoes(back, SHORT_MS)).isFalse();
                assertThatThrownBy(() -> connect(3, 1, SHORT_MS))
                        .isInstanceOf(SocketTimeoutException.class);
            }
            connect(3, 1).close();
        }
    }

    @Test
    void resetsAllConnectionsOfANode() throws IOException {
        try (var outgoing = connect(1, 2);
                var incoming = connect(3, 1);
                var unrelated = connect(2, 3)) {
            // when
            int resetCount = network.reset(1);

            // then
            assertThat(resetCount).isEqualTo(2);
            assertThatThrownBy(() -> outgoing.getInputStream().read())
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> incoming.getInputStream().read())
                    .isInstanceOf(IOException.class);
            assertThat(echoes(unrelated)).isTrue();
        }
    }
}
