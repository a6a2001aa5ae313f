package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/// Netty's [SslHandler], changed to give the JDK's engine its input on the heap.
///
/// The JDK decrypts an array with one call of its AES-GCM routine, but copies a direct buffer in
/// and out in small pieces. The copy to the heap replaces the one that joins the reads. Between
/// reads, an incomplete record stays in direct memory, so that connections hold no heap.
///
/// The engine of a plug-in gets Netty's usual buffers.
public class HeapSslHandler extends SslHandler {
    /// More than one TLS record. More input accumulates only while a handshake task runs.
    private static final int MOVED_BYTES_MAX = 32 * 1024;

    private final boolean isJdkEngine;

    /// @param handshakeExecutor runs the tasks of the handshake
    public HeapSslHandler(SSLEngine engine, Executor handshakeExecutor) {
        super(engine, false, handshakeExecutor);
        isJdkEngine = engine.getClass().getModule().equals(SSLEngine.class.getModule());
        if (isJdkEngine) {
            setCumulator(HeapSslHandler::join);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        super.channelRead(ctx, message);
        if (isJdkEngine
                && !ctx.isRemoved()
                && internalBuffer().hasArray()
                && actualReadableBytes() > 0) {
            super.channelRead(ctx, Unpooled.EMPTY_BUFFER);
        }
    }

    /// Joins both buffers on the heap, or moves `pending` off the heap if `read` is empty.
    private static ByteBuf join(ByteBufAllocator allocator, ByteBuf pending, ByteBuf read) {
        if (read.isReadable() && pending.readableBytes() > MOVED_BYTES_MAX) {
            return MERGE_CUMULATOR.cumulate(allocator, pending, read);
        }
        try {
            int bytes = pending.readableBytes() + read.readableBytes();
            var joined =
                    read.isReadable() ? allocator.heapBuffer(bytes) : allocator.directBuffer(bytes);
            joined.writeBytes(pending).writeBytes(read);
            pending.release();
            return joined;
        } finally {
            read.release();
        }
    }
}
