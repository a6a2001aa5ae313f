package io.moldau.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;

/// Holds the bytes of a connection until it asks for them. Netty's decoder turns all that it is
/// given into objects, which for pipelined requests take many times the memory of their bytes. Must
/// run on the event loop.
@NullMarked
final class HttpInput extends ChannelInboundHandlerAdapter {
    private static final int SLICE_BYTES = 1 << 10;

    private final Queue<ByteBuf> buffers = new ArrayDeque<>();
    private final Runnable onChange;
    private boolean isEnded;

    /// @param onChange called when bytes have arrived, or the input has ended
    HttpInput(Runnable onChange) {
        this.onChange = onChange;
    }

    boolean hasBytes() {
        return !buffers.isEmpty();
    }

    /// Whether the client sends nothing more. It may still read the responses.
    boolean isEnded() {
        return isEnded;
    }

    /// Removes the next few bytes, which the caller must release. Requires [#hasBytes].
    ByteBuf take() {
        return take(SLICE_BYTES);
    }

    ByteBuf take(int bytesMax) {
        var first = buffers.element();
        var slice = first.readRetainedSlice(Math.min(bytesMax, first.readableBytes()));
        if (!first.isReadable()) {
            buffers.remove().release();
        }
        return slice;
    }

    /// Releases all bytes, and returns their number.
    long discard() {
        long bytes = buffers.stream().mapToLong(ByteBuf::readableBytes).sum();
        buffers.forEach(ByteBuf::release);
        buffers.clear();
        return bytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        buffers.add((ByteBuf) message);
        onChange.run();
    }

    /// Not passed on, because the decoder would read from the socket by itself.
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {}

    /// Not passed on, because the decoder would drop its state before it has the held bytes.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent
                || (event instanceof SslCloseCompletionEvent closed && closed.isSuccess())) {
            // Later, because the TLS handler may be in the middle of a read.
            context.executor()
                    .execute(() -> {
                        isEnded = true;
                        onChange.run();
                    });
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        var _ = discard();
    }
}
