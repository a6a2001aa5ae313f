package io.moldau.broker.net;

import io.moldau.broker.api.Actor;
import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.LoginFailure;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.security.ClientCertificate;
import io.moldau.broker.security.ListenerSecurity;
import io.moldau.broker.security.SaslAuthenticator;
import io.moldau.broker.traffic.ClientObserver.ConnectionEvent;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.env.FailureCauses;
import io.moldau.env.RepetitionLimiter;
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

    /// Expected costs, by which connections share a pass of the event loop.
    private static final long REQUEST_NANOS = 5_000;

    private static final int PLAIN_NANOS_PER_BYTE = 1;
    private static final int TLS_NANOS_PER_BYTE = 3;

    /// A connection that sends less than both of these at a time never waits for a turn.
    private static final int SMALL_READ_BYTES = 4 * 1024;

    private static final int FEW_REQUESTS = 16;

    private final ListenerSecurity security;
    private final Optional<ClientCertificate> certificate;
    private final RequestDecoder decoder;
    private final SharedResources resources;
    private final ConnectionWork work;
    private final ResponseBudget.Share responseMemory;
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
    private ResponseQueue unsent;
    private volatile RequestPipeline requests;
    private int requestsInTurn;
    private boolean awaitsTurn;
    private boolean isRevoked;

    ConnectionHandler(
            ListenerSecurity security,
            Channel channel,
            RequestDecoder decoder,
            SharedResources resources,
            NetConfig config) {
        this.security = security;
        this.certificate = security.newClientCertificate();
        this.decoder = decoder;
        this.resources = resources;
        this.work = new ConnectionWork(channel.eventLoop(), resources.workers());
        this.responseMemory = resources.responses().new Share();
        this.gate = new ReadGate(channel.config());
        this.frames =
                new FrameReader(
                        this,
                        gate,
                        resources.requests(),
                        security.requestBytesMax(config.requestBytesMax()));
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
        return Optional.ofNullable(connection)
                .map(info ->
                        stats.snapshot(id, info, frames.heldBytes() + responseMemory.heldBytes()));
    }

    Optional<FetchingClient> fetching() {
        return Optional.ofNullable(connection).map(stats::fetching);
    }

    ConnectionWork work() {
        return work;
    }

    ResponseBudget.Share responseMemory() {
        return responseMemory;
    }

    /// Thread-safe.
    @Nullable InFlightRequest oldestRequest() {
        return requests == null ? null : requests.oldest();
    }

    /// Handles the completion of the TLS handshake.
    void onTlsHandshake(SSLSession session) {
        certificate.ifPresent(client -> client.onHandshake(session));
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
        // The credential may have changed during the exchange, where RevocationMonitor ignores it.
        // Unlike a failed login, a closed connection makes the client try again.
        if (connection.saslAuthenticator().orElseThrow().isRevoked()) {
            revoke();
        }
    }

    /// Called by the thread of [RevocationMonitor]. A client whose OAuth token has expired may
    /// re-authenticate, and cannot start other requests, so only a waiting fetch is ended.
    void closeIfRevoked() {
        var client = connection;
        if (client == null) {
            return;
        }
        var sasl = client.saslAuthenticator();
        var request = oldestRequest();
        if (sasl.filter(SaslAuthenticator::isRevoked).isPresent()
                || certificate.filter(ClientCertificate::isRevoked).isPresent()
                || (request != null
                        && request.fetchesRecords()
                        && sasl.filter(SaslAuthenticator::hasExpiredCredential).isPresent())) {
            var _ = work.offer(this::revoke);
        }
    }

    private void revoke() {
        if (!isRevoked) {
            isRevoked = true;
            var request = requests.oldest();
            requests.discardPending();
            shutdown.revoke(request != null && request.mayChangeCredentials());
        }
    }

    /// Returns a future that completes when the channel is closed and all of its requests have
    /// completed.
    CompletableFuture<Void> finished() {
        return finished;
    }

    /// Runs `task` once the client can send no more requests. The handler must have been added.
    void onInputEnded(Runnable task) {
        var _ = connection.onEnd(task);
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
                        work,
                        responseMemory,
                        () -> shutdown.endInput());
        unsent =
                new ResponseQueue(
                        context,
                        work,
                        responseMemory,
                        security.tls().isPresent(),
                        this::onResponsesSent);
        shutdown =
                new ConnectionShutdown(
                        context,
                        connection,
                        gate,
                        frames,
                        unsent,
                        () -> requests.isDone(),
                        finished);
        responses = new ResponseWriter(context.alloc(), work, unsent, shutdown, idleTracker);
        requests =
                new RequestPipeline(
                        context,
                        connection,
                        decoder,
                        new LargeRequests(decoder, resources.listings(), work, responseMemory),
                        work,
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
        var bytes = (ByteBuf) message;
        int count = frames.newBytesIn(bytes);
        work.begin();
        try {
            frames.onBytes(context, bytes);
        } finally {
            work.end();
        }
        long nanos =
                (long) count
                        * (security.tls().isEmpty() ? PLAIN_NANOS_PER_BYTE : TLS_NANOS_PER_BYTE);
        if (!work.spend(nanos) && count >= SMALL_READ_BYTES) {
            awaitTurn(nanos);
        }
    }

    /// Stops reading until the other connections have had their turns.
    ///
    /// @param expectedNanos the cost of the next read, which counts against the turn that allows it
    private void awaitTurn(long expectedNanos) {
        if (!awaitsTurn && work.offerTurn(() -> onTurn(expectedNanos))) {
            awaitsTurn = true;
            frames.pause(ReadGate.NOT_ITS_TURN);
        }
    }

    private void onTurn(long expectedNanos) {
        awaitsTurn = false;
        requestsInTurn = 0;
        var _ = work.spend(expectedNanos);
        frames.unpause(ReadGate.NOT_ITS_TURN, handlerContext);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        requestsInTurn = 0;
        idleTracker.recordActivity();
        responses.onReadComplete();
    }

    private void onResponsesSent() {
        idleTracker.recordActivity();
        requests.startPending();
    }

    @Override
    public void onFrame(ByteBuf frame) {
        requests.add(frame);
        requestsInTurn++;
        if (!work.spend(REQUEST_NANOS) && requestsInTurn >= FEW_REQUESTS) {
            awaitTurn(0);
        }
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
        long nanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(ms);
        if (requests.isWaitingSince(nanos) || unsent.isReadingSince(nanos)) {
            shutdown.abort();
        }
    }

    /// Called while other connections are waiting for memory; see
    /// [ConnectionShutdown#closeIfStalled].
    void closeIfStalled(long idleMsMax) {
        requests.onMemoryPressure();
        shutdown.closeIfStalled(idleTracker, idleMsMax);
    }

    /// See [ConnectionShutdown#closeForMemory].
    void closeForMemory(long bytes, long stalledMs) {
        if (!unsent.extendTimeout(stalledMs)) {
            shutdown.closeForMemory(bytes);
        }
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
            RepetitionLimiter.atError(LOGGER, "connection failed").setCause(cause).log();
            requests.discardPending();
            shutdown.abort();
        }
    }
}
