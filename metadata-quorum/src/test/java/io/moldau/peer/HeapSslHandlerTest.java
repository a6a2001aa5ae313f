package io.moldau.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.HostPort;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapSslHandlerTest {
    private static final int HANDSHAKE_ROUNDS = 4;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private EmbeddedChannel client;
    private EmbeddedChannel server;

    @BeforeEach
    void connect(@TempDir Path temp) throws Exception {
        var engines = new PeerCertificates(PeerTestCertificates.createIn(temp));
        client =
                new EmbeddedChannel(
                        new SslHandler(engines.client(new HostPort("127.0.0.1", 1), true)));
        server = new EmbeddedChannel(new HeapSslHandler(engines.server(), Runnable::run));
        for (int i = 0; i < HANDSHAKE_ROUNDS; i++) {
            server.writeInbound(sentBy(client));
            client.writeInbound(sentBy(server));
        }
        server.config().setAllocator(allocator);
    }

    @AfterEach
    void close() {
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 5_000, 70_000})
    void decryptsRecordsHoweverTheyAreSplit(int readBytes) {
        var sent = new byte[100_000];
        new Random(1).nextBytes(sent);
        client.writeOutbound(Unpooled.wrappedBuffer(sent));
        var encrypted = sentBy(client);

        while (encrypted.isReadable()) {
            server.writeInbound(
                    encrypted.readRetainedSlice(Math.min(readBytes, encrypted.readableBytes())));
        }

        var received = Unpooled.buffer();
        for (ByteBuf part = server.readInbound(); part != null; part = server.readInbound()) {
            received.writeBytes(part);
            part.release();
        }
        assertThat(ByteBufUtil.getBytes(received)).isEqualTo(sent);
        assertThat(encrypted.refCnt()).isOne();
        assertThat(allocator.metric().usedHeapMemory()).isZero();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
    }

    @Test
    void holdsNoHeapWhileARecordIsIncomplete() {
        client.writeOutbound(Unpooled.wrappedBuffer(new byte[10_000]));

        server.writeInbound(sentBy(client).slice(0, 5_000));

        assertThat(allocator.metric().usedHeapMemory()).isZero();
        assertThat(allocator.metric().usedDirectMemory()).isEqualTo(5_000);
    }

    private static ByteBuf sentBy(EmbeddedChannel channel) {
        var all = Unpooled.buffer();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            all.writeBytes(part);
            part.release();
        }
        return all;
    }
}
