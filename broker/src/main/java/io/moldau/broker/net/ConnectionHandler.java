package io.moldau.broker.net;

import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.security.ListenerSecurity;
import io.moldau.broker.shard.WorkTime;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.env.RareLog;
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
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Handles the Netty events of one client connection. [FrameReader] splits the input into frames,
/// [RequestFlow] processes them in order, [AnswerWriter] writes the responses, and [ConnectionEnd]
/// closes the connection.
///
/// Every request that arrived completely is processed, in order, even if the client has
/// disconnected: a producer with `acks=0` may send its records and close the connection, and could
/// not detect their loss. Responses are sent as long as the client may read them, including after
/// it has half-closed the connection.
///
/// Confined to the connection's event loop.
final class ConnectionHandler extends ChannelInboundHandlerAdapter implements FrameReader.Receiver {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionHandler.class);
    private static final RareLog FAILURES = new RareLog(LOGGER, Level.ERROR);

    private final ListenerSecurity security;
    private final RequestDecoder decoder;
    private final MemoryBudget budget;
    private final int requestBytesMax;
    private RequestTimes times = new RequestTimes();
    private final ReadGate gate;
    private final FrameReader frames;
    private final Activity activity;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private ClientQuotas quotas = ClientQuotas.none();
    private volatile ConnectionInfo connection;
    private final ClientCounts counts = new ClientCounts();
    private ChannelHandlerContext ownContext;
    private ConnectionEnd end;
    private AnswerWriter answers;
    private RequestFlow requests;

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
        this.activity = new Activity(channel, config.idleMsMax());
        if (security.tls().isEmpty()) {
            // Encrypted bytes cannot be read directly into the frame's buffer.
            channel.config().setRecvByteBufAllocator(frames.allocator());
        }
        // A failed write must not discard requests that can still be read.
        channel.config().setAutoClose(false);
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    /// Sets the client quotas. By default there are none.
    ConnectionHandler bound(ClientQuotas cluster) {
        quotas = cluster;
        return this;
    }

    /// Sets the collector of request latencies.
    ConnectionHandler measured(RequestTimes all) {
        times = all;
        return this;
    }

    String listener() {
        return security.listener();
    }

    /// Returns a snapshot of the connection; empty until it is initialized. May be called from any
    /// thread.
    Optional<ConnectedClient> client(String id) {
        return Optional.ofNullable(connection).map(known -> counts.of(id, known));
    }

    /// Handles the completion of the TLS handshake.
    void onCertificates(SSLSession session) {
        connection
                .login()
                .ifPresentOrElse(
                        login -> login.onHandshake(session),
                        () -> awaitPrincipal(security.principal(session, clientAddress())));
    }

    private InetAddress clientAddress() {
        return connection.clientAddress().getAddress();
    }

    /// Pauses reading until the principal is built. If that fails, no request is read.
    private void awaitPrincipal(CompletableFuture<KafkaPrincipal> principal) {
        if (principal.state() == Future.State.SUCCESS) {
            connection.prove(principal.resultNow());
            return;
        }
        frames.pause(ReadGate.NO_PRINCIPAL);
        var _ = principal.whenCompleteAsync(this::onPrincipal, connection.eventLoop());
    }

    private void onPrincipal(KafkaPrincipal principal, @Nullable Throwable failure) {
        if (failure == null) {
            connection.prove(principal);
            frames.goOn(ReadGate.NO_PRINCIPAL, ownContext);
        } else {
            var cause = failure instanceof CompletionException ? failure.getCause() : failure;
            end.refuse("failed to build the principal: " + cause);
        }
    }

    /// Handles a successful SASL authentication.
    private void onKnown(KafkaPrincipal who) {
        connection.prove(who);
        frames.allow(requestBytesMax);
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
        ownContext = context;
        connection =
                new ConnectionInfo(
                        listener(),
                        channel,
                        client,
                        local,
                        security.login(client.getAddress(), local.getAddress(), this::onKnown),
                        () -> end.noMoreInput());
        end =
                new ConnectionEnd(
                        context, connection, gate, frames, () -> requests.isDone(), finished);
        answers = new AnswerWriter(context, connection, end, activity);
        requests =
                new RequestFlow(
                        context,
                        connection,
                        decoder,
                        budget,
                        frames,
                        end,
                        answers,
                        quotas,
                        counts,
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
        activity.watch(requests::isIdle, () -> closeIdle(context));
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
        answers.onReadBegun();
        var time = connection.workTime();
        long begun = WorkTime.begin(time);
        frames.onBytes(context, (ByteBuf) message);
        WorkTime.end(time, begun);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        activity.touch();
        answers.onReadEnded();
    }

    /// Pauses reading while responses back up, so that a client that stops reading slows only
    /// itself.
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (end.isGone() || context.channel().isWritable()) {
            frames.goOn(ReadGate.ANSWERS_PILE_UP, context);
        } else {
            frames.pause(ReadGate.ANSWERS_PILE_UP);
        }
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void onFrame(ByteBuf frame) {
        requests.add(frame);
    }

    @Override
    public void onBadFrame(String reason) {
        end.refuse(reason);
    }

    @Override
    public void onNoMoreFrames() {
        end.onAllRead();
    }

    /// Begins to close the connection when the node shuts down; see [ConnectionEnd#stop()].
    void stop() {
        requests.liftPause();
        end.stop();
    }

    /// Called while other connections are waiting for memory; see [ConnectionEnd#closeIfStalled].
    void closeIfStalled(long silentMsMax) {
        requests.letGoOfMemory();
        end.closeIfStalled(activity, silentMsMax);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            end.noMoreInput();
        } else if (event instanceof ChannelOutputShutdownEvent) {
            end.noOutput();
            end.stop(); // The client sees the failure too and will stop sending.
        }
        end.closeIfGone();
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        activity.stop();
        requests.liftPause();
        end.onClosed();
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // An I/O error means that the client disconnected. The end-of-input event follows.
        if (!(cause instanceof IOException)) {
            FAILURES.event().setCause(cause).log("connection failed");
            requests.dropPostponed();
            end.abort();
        }
    }
}
