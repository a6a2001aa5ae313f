package io.moldau.chaos.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.env.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProxyLinkTest {
    private static final int SHORT_MS = 200;
    private static final int LONG_MS = 5_000;

    private EchoServer target;
    private ProxyLink link;
    private InetSocketAddress address;

    @BeforeEach
    void open() {
        target = EchoServer.onFreePort();
        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
        link = ProxyLink.open(address, target.address());
    }

    @AfterEach
    void close() {
        link.close();
        target.close();
    }

    private Socket connect() throws IOException {
        return connect(LONG_MS);
    }

    private Socket connect(int timeoutMs) throws IOException {
        var socket = new Socket();
        socket.connect(address, timeoutMs);
        socket.setSoTimeout(LONG_MS);
        return socket;
    }

    /// Opens a connection and reads the target's greeting byte.
    private Socket connectAndReadGreeting() throws IOException {
        var socket = connect();
        assertThat(socket.getInputStream().read()).isEqualTo(EchoServer.GREETING);
        return socket;
    }

    private static void send(Socket socket, int bytes) throws IOException {
        socket.getOutputStream().write(new byte[bytes]);
    }

    private static void assertReceives(Socket socket, int bytes) throws IOException {
        assertThat(socket.getInputStream().readNBytes(bytes)).hasSize(bytes);
    }

    private static void assertReceivesNothing(Socket socket) throws IOException {
        socket.setSoTimeout(SHORT_MS);
        assertThatThrownBy(() -> socket.getInputStream().read())
                .isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(LONG_MS);
    }

    @Test
    void forwardsDataAndEof() throws IOException {
        try (var socket = connectAndReadGreeting()) {
            // when
            send(socket, 1_000_000 / 8);
            socket.shutdownOutput();

            // then
            assertReceives(socket, 1_000_000 / 8);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void refusesConnectionsWhileTheTargetIsDown() throws IOException {
        int port = target.port();
        try (var socket = connectAndReadGreeting()) {
            // when
            target.close();
            int end = socket.getInputStream().read();

            // then
            assertThat(end).isEqualTo(-1);
            assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);
            target = EchoServer.on(port);
            await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .until(() -> {
                        connectAndReadGreeting().close();
                        return true;
                    });
        }
    }

    @Test
    void partitionHoldsDataUntilItHeals() throws IOException {
        try (var socket = connectAndReadGreeting()) {
            // given
            var partition = link.impair(Impairment.PARTITION);
            send(socket, 10);
            assertReceivesNothing(socket);
            assertThat(target.receivedBytes()).isZero();

            // when
            partition.close();

            // then
            assertReceives(socket, 10);
        }
    }

    @Test
    void connectTimesOutDuringAPartition() throws IOException {
        // given
        var partition = link.impair(Impairment.PARTITION);

        // when
        assertThatThrownBy(() -> connect(SHORT_MS)).isInstanceOf(SocketTimeoutException.class);
        partition.close();

        // then
        connectAndReadGreeting().close();
    }

    @Test
    void partitionHidesTheExitOfTheTarget() throws IOException {
        try (var socket = connectAndReadGreeting()) {
            // given
            var partition = link.impair(Impairment.PARTITION);

            // when
            target.close();

            // then
            assertReceivesNothing(socket);
            assertThatThrownBy(() -> connect(SHORT_MS)).isInstanceOf(SocketTimeoutException.class);
            partition.close();
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            assertThatThrownBy(this::connect).isInstanceOf(ConnectException.class);
        }
    }

    @Test
    void oneWayPartitionBlocksOnlyOneDirection() throws IOException {
        try (var socket = connectAndReadGreeting();
                var _ = link.impair(Impairment.BACKWARD_PARTITION)) {
            // when
            send(socket, 10);

            // then
            await().atMost(Duration.ofSeconds(30)).until(() -> target.receivedBytes() == 10);
            assertReceivesNothing(socket);
        }
    }

    @Test
    void overlappingPartitionsBlockUntilBothHeal() throws IOException {
        try (var socket = connectAndReadGreeting()) {
            // given
            var one = link.impair(Impairment.PARTITION);
            var other = link.impair(Impairment.FORWARD_PARTITION);
            send(socket, 10);

            // when
            one.close();

            // then
            assertReceivesNothing(socket);
            other.close();
            assertReceives(socket, 10);
        }
    }

    @Test
    void delayAppliesInBothDirections() throws IOException {
        try (var socket = connectAndReadGreeting();
                var _ = link.impair(Impairment.delay(100, 0))) {
            // when
            long sentNanos = System.nanoTime();
            send(socket, 10);
            assertReceives(socket, 10);

            // then
            assertThat(System.nanoTime() - sentNanos)
                    .isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    @Test
    void throttleLimitsTheBandwidth() throws IOException {
        try (var socket = connectAndReadGreeting();
                var _ = link.impair(Impairment.throttle(100_000))) {
            // when
            long sentNanos = System.nanoTime();
            send(socket, 50_000);
            assertReceives(socket, 50_000);

            // then
            assertThat(System.nanoTime() - sentNanos)
                    .isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(450));
        }
    }

    @Test
    void blackholeDiscardsDataAndResetsConnectionsWhenRemoved() throws IOException {
        try (var existing = connectAndReadGreeting()) {
            // given
            var blackhole = link.impair(Impairment.BLACKHOLE);
            send(existing, 10);
            try (var added = connect()) {
                assertReceivesNothing(existing);
                assertReceivesNothing(added);
                await().until(() -> link.connectionsWithLostData().size() == 2);

                // when
                blackhole.close();

                // then
                assertReset(existing);
                assertReset(added);
                connectAndReadGreeting().close();
            }
        }
    }

    @Test
    void resetAbortsEveryConnection() throws IOException {
        try (var one = connectAndReadGreeting();
                var other = connectAndReadGreeting()) {
            // when
            int resetCount = link.reset();

            // then
            assertThat(resetCount).isEqualTo(2);
            assertReset(one);
            assertReset(other);
            connectAndReadGreeting().close();
        }
    }

    private static void assertReset(Socket socket) {
        assertThatThrownBy(() -> socket.getInputStream().read())
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(SocketTimeoutException.class);
    }
}
