package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class SendWindowTest {
    private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SendWindow window = new SendWindow(new EmbeddedChannel());

    @Test
    void onlyAClientThatHasReadFastGetsTheLargeWindow() {
        assertThat(window.bytes()).isEqualTo(SendWindow.INITIAL_BYTES);

        window.onWaited(SHORT_NANOS, false);

        assertThat(window.bytes()).isEqualTo(SendWindow.FAST_BYTES);
    }

    @Test
    void aClientThatSlowsDownLosesIt() {
        window.onWaited(SHORT_NANOS, false);

        window.onWaited(LONG_NANOS, false);

        assertThat(window.bytes()).isEqualTo(SendWindow.INITIAL_BYTES);
    }

    @Test
    void aFastClientLosesItWhileMemoryIsScarce() {
        window.onWaited(SHORT_NANOS, false);

        window.onWaited(SHORT_NANOS, true);

        assertThat(window.bytes()).isEqualTo(SendWindow.INITIAL_BYTES);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aClientThatStillReceivesHasTimeForTheLargeWindow() throws Exception {
        var loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try (var client = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var socket = new EpollSocketChannel();
            loops.register(socket).sync();
            socket.connect(client.getLocalSocketAddress()).sync();
            socket.writeAndFlush(Unpooled.wrappedBuffer(new byte[1])).sync();
            var connected = new SendWindow(socket);
            assertThat(connected.extendTimeout(60_000)).isFalse();

            connected.onWaited(SHORT_NANOS, false);
            connected.onWaited(LONG_NANOS, false);

            assertThat(connected.extendTimeout(0)).as("without recent bytes").isFalse();
            assertThat(Stream.generate(() -> connected.extendTimeout(60_000)).limit(4))
                    .containsExactly(true, true, true, false);
        } finally {
            loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }
}
