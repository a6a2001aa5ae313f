package io.moldau.broker.net;

import io.moldau.broker.api.Actor;
import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.LoginFailure;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.security.ListenerSecurity;
import io.moldau.broker.security.SaslAuthenticator;
import io.moldau.broker.shard.WorkTime;
import io.moldau.broker.traffic.ClientObserver.ConnectionEvent;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.env.FailureCauses;
import io.moldau.env.RateLimitedLogger;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Handles the Netty events of one client connection. [FrameReader] splits the input into frames,
/// [RequestPipeline] processes them in order, [ResponseWriter] writes the responses, and
/// [ConnectionShutdown] closes the connection.
///
/// Every request that arrived completely is processed, in order, even if the client has
/// disconnected: a producer with `acks=0` may send its records and close the connection, and could
/// not detect their loss. Responses are sent as long as the client may read them, including after
/// it has half-closed the connection.
///
/// Confined to the connection's event loop.
final class ConnectionHandler extends ChannelInboundHandlerAdapter implements FrameReader.Receiver {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionHandler.class);
    private static final RateLimitedLogger FAILURES = new RateLimitedLogger(LOGGER, Level.ERROR);

    private final ListenerSecurity security;
    private final RequestDecoder decoder;
    private final MemoryBudget budget;
    private final int requestBytesMax;
    private RequestTimes times = new RequestTimes();
    private final ReadGate gate;
    private final FrameReader frames;
    private final IdleTracker idleTracker;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private ClientQuotas quotas = ClientQuotas.none();
    private Auditor auditor = Auditor.NONE;
    private volatile NettyClientConnection connection;
    private final ConnectionStats stats = new ConnectionStats();
    private ChannelHandlerContext handlerContext;
    private ConnectionShutdown shutdown;
    private ResponseWriter responses;
    private RequestPipeline requests;

    ConnectionHandler(
            ListenerSecurity security,
            Channel channel,
            RequestDecoder decoder,
            MemoryBudget budget,
            NetConfig config) {
        this.security = security;
        this.decoder = decoder;
        this.budget = budget;
        this.gate = new ReadGate(channel.config());
        this.frames =
                new FrameReader(
                        this, gate, budget, security.requestBytesMax(config.requestBytesMax()));
        this.requestBytesMax = config.requestBytesMax();
        this.idleTracker = new IdleTracker(channel, config.idleMsMax());
        if (security.tls().isEmpty()) {
            // Encrypted bytes cannot be read directly into the frame's buffer.
            channel.config().setRecvByteBufAllocator(frames.allocator());
        }
        // A failed write must not discard requests that can still be read.
        channel.config().setAutoClose(false);
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    ConnectionHandler withAuditor(Auditor nodeAuditor) {
        auditor = nodeAuditor;
        return this;
    }

    /// Sets the client quotas. By default there are none.
    ConnectionHandler withQuotas(ClientQuotas clientQuotas) {
        quotas = clientQuotas;
        return this;
    }

    /// Sets the collector of request latencies.
    ConnectionHandler withRequestTimes(RequestTimes requestTimes) {
        times = requestTimes;
        return this;
    }

    String listener() {
        return security.listener();
    }

    /// Returns a snapshot of the connection; empty until it is initialized. May be called from any
    /// thread.
    Optional<ConnectedClient> client(String id) {
        return Optional.ofNullable(connection).map(info -> stats.snapshot(id, info));
    }

    /// Handles the completion of the TLS handshake.
    void onTlsHandshake(SSLSession session) {
        connection
                .saslAuthenticator()
                .ifPresentOrElse(
                        authenticator -> authenticator.onTlsHandshake(session),
                        () -> awaitPrincipal(security.principal(session, clientAddress())));
    }

    void onLoginFailed(LoginFailure failure) {
        auditor.onLoginFailed(Actor.unauthenticated(connection, ""), failure);
    }

    private InetAddress clientAddress() {
        return connection.clientAddress().getAddress();
    }

    /// Pauses reading until the principal is built. If that fails, no request is read.
    private void awaitPrincipal(CompletableFuture<KafkaPrincipal> principal) {
        if (principal.state() == Future.State.SUCCESS) {
            setPrincipal(principal.resultNow());
            return;
        }
        frames.pause(ReadGate.NO_PRINCIPAL);
        var _ = principal.whenCompleteAsync(this::onPrincipal, connection.eventLoop());
    }

    private void onPrincipal(KafkaPrincipal principal, @Nullable Throwable failure) {
        if (failure == null) {
            setPrincipal(principal);
            frames.unpause(ReadGate.NO_PRINCIPAL, handlerContext);
        } else {
            var cause = FailureCauses.unwrap(failure);
            onLoginFailed(LoginFailure.NO_PRINCIPAL);
            shutdown.reject("failed to build the principal: " + cause);
        }
    }

    private void setPrincipal(KafkaPrincipal principal) {
        connection.setPrincipal(principal);
        report(ConnectionEvent.AUTHENTICATED);
    }

    private void report(ConnectionEvent event) {
        times.observer().onConnection(listener(), event);
    }

    private boolean hasAuthenticationFailed() {
        var tls = handlerContext.pipeline().get(TlsHandler.class);
        return (tls != null && tls.handshakeFuture().cause() instanceof SSLException)
                || connection.saslAuthenticator().filter(SaslAuthenticator::hasFailed).isPresent();
    }

    /// Handles a successful SASL authentication.
    private void onAuthenticated(KafkaPrincipal principal) {
        setPrincipal(principal);
        frames.setFrameBytesMax(requestBytesMax);
    }

    /// Returns a future that completes when the channel is closed and all of its requests have
    /// completed.
    CompletableFuture<Void> finished() {
        return finished;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        var channel = context.channel();
        var client = address(channel.remoteAddress());
        var local = address(channel.localAddress());
        handlerContext = context;
        connection =
                new NettyClientConnection(
                        listener(),
                        channel,
                        client,
                        local,
                        security.newAuthenticator(
                                client.getAddress(), local.getAddress(), this::onAuthenticated),
                        auditor,
                        () -> shutdown.endInput());
        shutdown =
                new ConnectionShutdown(
                        context, connection, gate, frames, () -> requests.isDone(), finished);
        responses = new ResponseWriter(context, connection, shutdown, idleTracker);
        requests =
                new RequestPipeline(
                        context,
                        connection,
                        decoder,
                        budget,
                        frames,
                        shutdown,
                        responses,
                        quotas,
                        stats,
                        times);
        if (security.protocol() == SecurityProtocol.PLAINTEXT) {
            awaitPrincipal(security.principal(clientAddress()));
        }
    }

    /// Returns a placeholder for the embedded channels of tests, which have no IP addresses.
    private static InetSocketAddress address(SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? inet
                : InetSocketAddress.createUnresolved("embedded", 0);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        idleTracker.start(requests::isIdle, () -> closeIdle(context));
        report(ConnectionEvent.OPENED);
        context.fireChannelActive();
    }

    private static void closeIdle(ChannelHandlerContext context) {
        LOGGER.atDebug()
                .addKeyValue("client", context.channel().remoteAddress())
                .log("closing an idle connection");
        var _ = context.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        responses.onReadStart();
        var time = connection.workTime();
        long startNanos = WorkTime.begin(time);
        frames.onBytes(context, (ByteBuf) message);
        WorkTime.end(time, startNanos);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        idleTracker.recordActivity();
        responses.onReadComplete();
    }

    /// Pauses reading while responses back up, so that a client that stops reading slows only
    /// itself.
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (shutdown.isOutputEnded() || context.channel().isWritable()) {
            frames.unpause(ReadGate.RESPONSE_BACKLOG, context);
        } else {
            frames.pause(ReadGate.RESPONSE_BACKLOG);
        }
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void onFrame(ByteBuf frame) {
        requests.add(frame);
    }

    @Override
    public void onBadFrame(String reason) {
        shutdown.reject(reason);
    }

    @Override
    public void onNoMoreFrames() {
        shutdown.onAllRead();
    }

    /// Begins to close the connection when the node shuts down; see [ConnectionShutdown#stop()].
    void stop() {
        requests.disableThrottling();
        shutdown.stop();
    }

    /// See [SocketServer#disconnectClientsWaitingFor].
    void closeIfWaitingFor(long ms) {
        if (requests.isWaitingSince(System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(ms))) {
            shutdown.abort();
        }
    }

    /// Called while other connections are waiting for memory; see
    /// [ConnectionShutdown#closeIfStalled].
    void closeIfStalled(long idleMsMax) {
        requests.onMemoryPressure();
        shutdown.closeIfStalled(idleTracker, idleMsMax);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            shutdown.endInput();
        } else if (event instanceof ChannelOutputShutdownEvent) {
            shutdown.endOutput();
            shutdown.stop(); // The client sees the failure too and will stop sending.
        }
        shutdown.closeIfBothEnded();
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        idleTracker.stop();
        requests.disableThrottling();
        shutdown.onClosed();
        if (hasAuthenticationFailed()) {
            report(ConnectionEvent.AUTHENTICATION_FAILED);
        }
        report(ConnectionEvent.CLOSED);
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // An I/O error means that the client disconnected. The end-of-input event follows.
        if (!(cause instanceof IOException)) {
            FAILURES.event().setCause(cause).log("connection failed");
            requests.discardPending();
            shutdown.abort();
        }
    }
}
