package io.moldau.broker.net;

import io.moldau.env.RepetitionLimiter;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes one connection in stages: the input ends ([#endInput()]), the output ends
/// ([#endOutput()]), the channel closes, and finally all received requests have completed.
///
/// Confined to the connection's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // Write failures go to exceptionCaught.
final class ConnectionShutdown {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionShutdown.class);

    private static final long STOP_CHECK_INTERVAL_MS = 25;
    private static final int STOP_CHECKS_MAX = 80;
    private static final long RESET_CHECK_INTERVAL_MS = 100;

    /// The Linux TCP state of a socket after a reset.
    private static final int TCP_CLOSE = 7;

    private final ChannelHandlerContext ctx;
    private final NettyClientConnection connection;
    private final ReadGate gate;
    private final FrameReader frames;
    private final ResponseQueue responses;
    private final BooleanSupplier allDone;
    private final CompletableFuture<Void> finished;

    private boolean allRead;
    private boolean outputEnded;
    private boolean inputEnded;
    private boolean closeStarted;
    private boolean closed;

    /// True if a request that the client will not retry has started since the last check; see
    /// [#stop()].
    private boolean sawNonRetriedRequest;

    /// @param allDone returns true if every frame that was read has been processed
    /// @param finished completed when the channel is closed and all of its requests have completed
    ConnectionShutdown(
            ChannelHandlerContext ctx,
            NettyClientConnection connection,
            ReadGate gate,
            FrameReader frames,
            ResponseQueue responses,
            BooleanSupplier allDone,
            CompletableFuture<Void> finished) {
        this.ctx = ctx;
        this.connection = connection;
        this.gate = gate;
        this.frames = frames;
        this.responses = responses;
        this.allDone = allDone;
        this.finished = finished;
    }

    /// Returns true if no more responses are sent, because the client cannot read them or would
    /// match them to the wrong requests.
    boolean isOutputEnded() {
        return outputEnded;
    }

    /// Stops reading. The connection closes after the requests that were already read have been
    /// processed and their responses sent.
    void endInput() {
        if (!inputEnded) {
            inputEnded = true;
            connection.end();
            gate.end();
            frames.end();
            scheduleResetCheck();
        }
    }

    /// Discards all further responses.
    void endOutput() {
        outputEnded = true;
    }

    /// Records that no more frames will arrive.
    void onAllRead() {
        allRead = true;
        closeIfDone();
    }

    void closeIfDone() {
        if (!allRead || !allDone.getAsBoolean()) {
            return;
        }
        if (closed) {
            finished.complete(null);
        } else {
            closeAfterFlush();
        }
    }

    private void closeAfterFlush() {
        if (!closeStarted) {
            closeStarted = true;
            responses.whenEmpty(() ->
                    ctx.writeAndFlush(Unpooled.EMPTY_BUFFER)
                            .addListener(ChannelFutureListener.CLOSE));
        }
    }

    /// Rejects a frame that is malformed, not allowed or too large to buffer. It and all later
    /// input are discarded.
    void reject(String reason) {
        RepetitionLimiter.atWarn(LOGGER, "closing the connection: rejected a request")
                .addKeyValue("client", ctx.channel().remoteAddress())
                .addKeyValue("listener", connection.listener())
                .addKeyValue("reason", reason)
                .log();
        gate.end();
        frames.close();
        onAllRead();
    }

    /// Closes the connection because its credential is no longer valid. No further input is read.
    ///
    /// @param sendsResponse whether the request in flight still gets its response
    void revoke(boolean sendsResponse) {
        RepetitionLimiter.atInfo(
                        LOGGER,
                        "closing the connection: its credential was removed or changed, or has expired")
                .addKeyValue("client", ctx.channel().remoteAddress())
                .addKeyValue("listener", connection.listener())
                .addKeyValue("principal", connection.principal())
                .log();
        gate.end();
        if (sendsResponse) {
            frames.close();
            onAllRead();
        } else {
            responses.flush(); // The response to the change may have just been written.
            endOutput();
            abort();
        }
    }

    /// Closes the connection because a response cannot be sent. The client must not mistake a later
    /// response for it, and should detect the failure promptly.
    void closeOnMissingResponse() {
        closeAfterFlush();
        endOutput();
        endInput();
    }

    /// Closes the connection immediately after a failure that no request caused.
    void abort() {
        frames.close();
        allRead = true;
        ctx.close();
    }

    /// Closes the connection if it holds memory for a partial frame and has stopped sending. The
    /// time in which the node did not read it, such as a wait for memory, does not count.
    ///
    /// @param idleMsMax how long the connection may be idle
    void closeIfStalled(IdleTracker idleTracker, long idleMsMax) {
        if (frames.hasPartialFrame()
                && gate.isOpenFor(idleMsMax)
                && idleTracker.idleMs() >= idleMsMax) {
            RepetitionLimiter.atWarn(
                            LOGGER,
                            "closing the connection: its incomplete request holds memory that other"
                                    + " connections are waiting for")
                    .addKeyValue("client", ctx.channel().remoteAddress())
                    .addKeyValue("idleMs", idleTracker.idleMs())
                    .log();
            ctx.close();
        }
    }

    /// Closes the connection because it has held `bytes` of scarce memory without progress.
    void closeForMemory(long bytes) {
        RepetitionLimiter.atWarn(
                        LOGGER,
                        "closing the connection: it has received nothing for a long time, and its"
                                + " responses hold memory that other connections need")
                .addKeyValue("client", ctx.channel().remoteAddress())
                .addKeyValue("heldBytes", bytes)
                .log();
        // Bypass TLS, which would wait for seconds to send close_notify.
        var first = ctx.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    /// Records the start of a request.
    void onRequest(boolean expectsResponse) {
        sawNonRetriedRequest |= outputEnded || !expectsResponse;
    }

    /// Begins to close the connection when the node shuts down. A client that expects responses
    /// detects the disconnect and retries its unprocessed requests on another node. A producer with
    /// `acks=0` does not retry, so its requests are read as long as they keep arriving, up to a
    /// time limit.
    void stop() {
        scheduleStopCheck(STOP_CHECKS_MAX, false);
    }

    /// The input ends after two idle checks in a row. One proves nothing, because a busy event loop
    /// can reach it without having read the socket.
    private void scheduleStopCheck(int remainingChecks, boolean wasIdle) {
        sawNonRetriedRequest = false;
        ctx.executor()
                .schedule(
                        () -> {
                            boolean isIdle = !sawNonRetriedRequest && gate.isOpen();
                            if (remainingChecks > 1 && !(isIdle && wasIdle)) {
                                scheduleStopCheck(remainingChecks - 1, isIdle);
                            } else {
                                endInput();
                            }
                        },
                        STOP_CHECK_INTERVAL_MS,
                        TimeUnit.MILLISECONDS);
    }

    /// Closes the channel once both directions have ended. Otherwise the socket would wake the
    /// event loop repeatedly.
    void closeIfBothEnded() {
        if (inputEnded && outputEnded && !closed) {
            ctx.close();
        }
    }

    /// Polls the socket state for a reset. A client that has ended its output may still be reading
    /// or may have disconnected; only a write or the socket state shows which.
    private void scheduleResetCheck() {
        if (!closed && ctx.channel() instanceof EpollSocketChannel socket) {
            ctx.executor()
                    .schedule(
                            () -> {
                                if (!closed && socket.tcpInfo().state() == TCP_CLOSE) {
                                    ctx.close();
                                } else {
                                    scheduleResetCheck();
                                }
                            },
                            RESET_CHECK_INTERVAL_MS,
                            TimeUnit.MILLISECONDS);
        }
    }

    /// Handles the closing of the channel.
    void onClosed() {
        closed = true;
        endOutput();
        endInput();
        closeIfDone();
    }
}
