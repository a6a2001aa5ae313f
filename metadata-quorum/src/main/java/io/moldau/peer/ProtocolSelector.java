package io.moldau.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Reads the first bytes of each connection that the inter-node port accepts, and passes the
/// connection to gRPC or, after a [FramePreamble], to the [FrameService].
///
/// Either registers the connection with an event loop of its own, so the connection is deregistered
/// first. Its new handlers then receive the events that they have missed.
@Sharable
final class ProtocolSelector extends ChannelInboundHandlerAdapter {
    private static final int SILENT_CONNECTIONS_MAX = 100;

    /// A node sends its first bytes as soon as it has connected.
    private static final long TIMEOUT_MS = 5_000;

    private final PendingPeerHandshakes silent;
    private final PeerProtection protection;
    private final Consumer<Channel> installHandshakes;
    private final IntFunction<@Nullable FrameService> frameService;

    /// @param installHandshakes adds the handlers that authenticate a connection to its pipeline
    /// @param frameService returns the service for the index in a preamble, or null
    ProtocolSelector(
            PeerProtection protection,
            IntSupplier nodeCount,
            Consumer<Channel> installHandshakes,
            IntFunction<@Nullable FrameService> frameService) {
        this.silent = new PendingPeerHandshakes(SILENT_CONNECTIONS_MAX, nodeCount);
        this.protection = protection;
        this.installHandshakes = installHandshakes;
        this.frameService = frameService;
    }

    @Override
    public void channelRead(ChannelHandlerContext port, Object message) {
        var accepted = (Channel) message;
        silent.add(accepted);
        accepted.closeFuture().addListener(_ -> silent.remove(accepted));
        accepted.pipeline().addLast(new FirstBytes(port, accepted));
        var _ = port.channel().eventLoop().register(accepted);
    }

    private final class FirstBytes extends ChannelInboundHandlerAdapter {
        private final ChannelHandlerContext port;
        private final Channel channel;
        private final ByteBuf bytes = Unpooled.buffer(FramePreamble.BYTES);
        private @Nullable Future<?> timeout;
        private @Nullable FrameService selectedService;
        private boolean selected;
        private boolean resumed;

        FirstBytes(ChannelHandlerContext port, Channel channel) {
            this.port = port;
            this.channel = channel;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            Runnable close =
                    () -> {
                        var _ = ctx.close();
                    };
            timeout = ctx.executor().schedule(close, TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            var received = (ByteBuf) message;
            bytes.writeBytes(received);
            received.release();
            if (selected || !bytes.isReadable()) {
                return;
            }
            if (!FramePreamble.startsIn(bytes)) {
                select(ctx, this::toGrpc);
            } else if (bytes.readableBytes() >= FramePreamble.BYTES) {
                onPreamble(ctx, FramePreamble.read(bytes));
            }
        }

        private void onPreamble(ChannelHandlerContext ctx, int loopIndex) {
            var service = frameService.apply(loopIndex);
            if (service == null) {
                var _ = ctx.close();
            } else {
                select(ctx, () -> toFrames(service, loopIndex));
            }
        }

        private void select(ChannelHandlerContext ctx, Runnable handOver) {
            selected = true;
            cancelTimeout();
            silent.remove(channel);
            channel.config().setAutoRead(false);
            ctx.deregister()
                    .addListener(_ -> {
                        if (channel.isOpen()) {
                            handOver.run();
                        }
                    });
        }

        private void toGrpc() {
            installHandshakes.accept(channel);
            port.fireChannelRead(channel);
        }

        private void toFrames(FrameService service, int loopIndex) {
            var loop = service.loopFor(loopIndex);
            if (loop.isShuttingDown()) {
                var _ = channel.close();
                return;
            }
            selectedService = service;
            var _ = loop.register(channel);
        }

        private void serve(FrameService service) {
            installHandshakes.accept(channel);
            if (protection.isProtected(service.name())) {
                channel.pipeline().addLast(AcceptedConnections.closeIfUnprotected());
            }
            var _ =
                    new FrameConnection(
                            channel, PeerTransport.MAX_FRAME_BYTES, service.newListener());
        }

        @Override
        public void channelRegistered(ChannelHandlerContext ctx) {
            ctx.fireChannelRegistered();
            if (selected && !resumed) {
                resumed = true;
                ctx.executor().execute(() -> resume(ctx));
            }
        }

        private void resume(ChannelHandlerContext ctx) {
            if (!channel.isOpen()) {
                return;
            }
            if (selectedService != null) {
                serve(selectedService);
            }
            ctx.fireChannelActive();
            if (bytes.isReadable()) {
                ctx.fireChannelRead(bytes);
                ctx.fireChannelReadComplete();
            }
            ctx.pipeline().remove(this);
            channel.config().setAutoRead(true);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            var _ = ctx.close();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            cancelTimeout();
        }

        private void cancelTimeout() {
            if (timeout != null) {
                timeout.cancel(false);
            }
        }
    }
}
