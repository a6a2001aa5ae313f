package io.moldau.broker.net;

import io.moldau.peer.HeapSslHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/// The TLS handler of a client connection, with three changes.
///
/// - Writes are encrypted without being coalesced. Netty would first gather them into 16 KB
///   buffers, which slightly exceed the JDK's TLS record payload, so nearly every byte would be
///   copied once more.
/// - Decryption and the handshake count as the work of the connection.
/// - A handshake failure after the client has disconnected is ignored. Netty would log a stack
///   trace for each.
final class TlsHandler extends HeapSslHandler {
    private final ConnectionWork work;

    TlsHandler(SSLEngine engine, Executor handshakeExecutor, ConnectionWork work) {
        super(engine, work.measured(handshakeExecutor));
        this.work = work;
        setWrapDataSize(0);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        work.begin();
        try {
            super.channelRead(ctx, message);
        } finally {
            work.end();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
        if (!ctx.isRemoved()) {
            super.exceptionCaught(ctx, cause);
        }
    }
}
