package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
