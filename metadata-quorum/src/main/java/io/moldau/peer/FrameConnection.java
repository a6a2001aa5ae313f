package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A connection between two nodes that carries length-prefixed frames without gRPC. It uses the
/// same port and the same handshakes, but runs on an event loop that its user chooses, so that a
/// frame is produced, sent, received and consumed without a thread switch.
///
/// Each end first sends an empty frame, which passes once the handshakes have succeeded. It sends
/// more while it is idle, and closes the connection if nothing arrives for about 12 seconds.
public final class FrameConnection {

    private static final int READ_BYTES_MAX = 256 * 1024;
    private static final int READS_PER_POLL_MAX = 6;

    /// From this frame size on, a small read for the next frame's length costs less than copying
    /// the start of that frame.
    private static final int LARGE_FRAME_BYTES = 128 * 1024;

    private static final WriteBufferWaterMark WATER_MARKS =
            new WriteBufferWaterMark(256 * 1024, 512 * 1024);

    private static final long KEEP_ALIVE_MS = 3_000;
    private static final int SILENT_INTERVALS_MAX = 4;

    private final Channel channel;
    private final FrameListener listener;
    private final FrameDecoder decoder;
    private final FrameAllocator reads = new FrameAllocator(this::readTarget, READ_BYTES_MAX);

    // Confined to the event loop.
    private boolean opened;
    private boolean encrypted;
    private boolean hasWritten;
    private int silentIntervals;
    private @Nullable Future<?> keepAlive;
    private @Nullable String closeReason;

    /// Adds the connection's handler to the end of the pipeline of `channel`.
    FrameConnection(Channel channel, int frameBytesMax, FrameListener listener) {
        this.channel = channel;
        this.listener = listener;
        this.decoder = new FrameDecoder(frameBytesMax);
        channel.config()
                .setAllocator(PooledByteBufAllocator.DEFAULT)
                .setRecvByteBufAllocator(reads.maxMessagesPerRead(READS_PER_POLL_MAX))
                .setWriteBufferWaterMark(WATER_MARKS)
                .setOption(ChannelOption.TCP_NODELAY, true);
        channel.pipeline().addLast(new Handler());
    }

    /// Sends the concatenation of `head` and `parts` as one frame, and releases the parts.
    /// Thread-safe; the frames of one thread are sent in order.
    public void send(byte[] head, List<ByteBuf> parts) {
        if (channel.eventLoop().inEventLoop()) {
            write(head, parts);
        } else if (!offer(() -> write(head, parts))) {
            parts.forEach(ByteBuf::release);
        }
    }

    private void write(byte[] head, List<ByteBuf> parts) {
        int length = head.length;
        for (int i = 0; i < parts.size(); i++) {
            length += parts.get(i).readableBytes();
        }
        hasWritten = true;
        var first =
                channel.alloc()
                        .ioBuffer(Integer.BYTES + head.length)
                        .writeInt(length)
                        .writeBytes(head);
        var noResult = channel.voidPromise();
        if (encrypted && !parts.isEmpty()) {
            // As one buffer, the frame fills its TLS records without being copied first.
            var frame = channel.alloc().compositeBuffer(1 + parts.size());
            var _ =
                    channel.write(
                            frame.addComponent(true, first).addComponents(true, parts), noResult);
        } else {
            var _ = channel.write(first, noResult);
            for (int i = 0; i < parts.size(); i++) {
                var _ = channel.write(parts.get(i), noResult);
            }
        }
        channel.flush();
    }

    private void writeEmptyFrame() {
        write(new byte[0], List.of());
    }

    /// Returns the buffer into which the socket reads next, or null for a new one.
    private @Nullable ByteBuf readTarget() {
        return opened && !encrypted && closeReason == null ? decoder.largeRemainder() : null;
    }

    /// Returns false while the socket does not keep up with the frames that were sent. Thread-safe.
    public boolean isWritable() {
        return channel.isWritable();
    }

    /// Closes the connection and discards the frames that were not sent yet. The listener is
    /// notified later, never during this call. Thread-safe.
    public void close(String reason) {
        var _ = offer(() -> closeNow(reason));
    }

    private boolean offer(Runnable task) {
        try {
            channel.eventLoop().execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false; // The event loop has closed its connections.
        }
    }

    /// Bypasses TLS, whose close would wait for the pending writes.
    private void closeNow(String reason) {
        if (closeReason == null) {
            closeReason = reason;
        }
        var first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    private void onKeepAliveTimer() {
        if (++silentIntervals > SILENT_INTERVALS_MAX) {
            closeNow("the other node does not respond");
        } else if (opened && !hasWritten) {
            writeEmptyFrame();
        }
        hasWritten = false;
    }

    private final class Handler extends ChannelInboundHandlerAdapter {

        private final Consumer<ByteBuf> frames = this::onFrame;

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            keepAlive =
                    ctx.executor()
                            .scheduleWithFixedDelay(
                                    FrameConnection.this::onKeepAliveTimer,
                                    KEEP_ALIVE_MS,
                                    KEEP_ALIVE_MS,
                                    TimeUnit.MILLISECONDS);
            // Two frames, because a client that tries TLS needs five bytes to detect plaintext.
            writeEmptyFrame();
            writeEmptyFrame();
        }

        private void open() {
            if (!opened && decoder.hasStarted()) {
                opened = true;
                var tls = channel.pipeline().get(SslHandler.class);
                encrypted = tls != null;
                if (encrypted) {
                    tls.setWrapDataSize(0); // Each write is a whole frame.
                }
                listener.onOpened(FrameConnection.this);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            var bytes = (ByteBuf) message;
            try {
                silentIntervals = 0;
                if (closeReason == null) {
                    decoder.decode(bytes, ctx.alloc(), frames);
                    open();
                }
            } finally {
                bytes.release();
            }
        }

        private void onFrame(ByteBuf frame) {
            if (closeReason == null) {
                open();
                if (!encrypted && frame.readableBytes() >= LARGE_FRAME_BYTES) {
                    reads.expectLargeFrame();
                }
                listener.onFrame(frame);
            } else {
                frame.release();
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            if (opened && channel.isWritable()) {
                listener.onWritable();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            closeNow(cause.toString());
        }

        /// Unlike `channelInactive`, this is also called for a connection that never became active.
        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            if (keepAlive != null) {
                keepAlive.cancel(false);
            }
            decoder.close();
            listener.onClosed(closeReason == null ? "the connection was closed" : closeReason);
        }
    }
}
