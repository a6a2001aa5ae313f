package io.moldau.broker.net;

import io.moldau.env.RareLog;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Closes one connection in stages: the input ends ([#noMoreInput()]), the output ends
/// ([#noOutput()]), the channel closes, and finally all received requests have completed.
///
/// Confined to the connection's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // Write failures go to exceptionCaught.
final class ConnectionEnd {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionEnd.class);
    private static final RareLog REFUSALS = new RareLog(LOGGER, Level.WARN);

    private static final long STOP_LOOK_MS = 50;
    private static final int STOP_LOOKS_MAX = 40;
    private static final long RESET_LOOK_MS = 100;

    /// The Linux TCP state of a socket after a reset.
    private static final int TCP_CLOSE = 7;

    private final ChannelHandlerContext ctx;
    private final ConnectionInfo connection;
    private final ReadGate gate;
    private final FrameReader frames;
    private final BooleanSupplier allDone;
    private final CompletableFuture<Void> finished;

    private boolean allRead;
    private boolean gone;
    private boolean inputEnded;
    private boolean closeBegun;
    private boolean closed;

    /// True if a request that the client will not retry has started since the last check; see
    /// [#stop()].
    private boolean lastWordsSinceLook;

    /// @param allDone returns true if every frame that was read has been processed
    /// @param finished completed when the channel is closed and all of its requests have completed
    ConnectionEnd(
            ChannelHandlerContext ctx,
            ConnectionInfo connection,
            ReadGate gate,
            FrameReader frames,
            BooleanSupplier allDone,
            CompletableFuture<Void> finished) {
        this.ctx = ctx;
        this.connection = connection;
        this.gate = gate;
        this.frames = frames;
        this.allDone = allDone;
        this.finished = finished;
    }

    /// Returns true if no more responses are sent, because the client cannot read them or would
    /// match them to the wrong requests.
    boolean isGone() {
        return gone;
    }

    /// Stops reading. The connection closes after the requests that were already read have been
    /// processed and their responses sent.
    void noMoreInput() {
        if (!inputEnded) {
            inputEnded = true;
            connection.end();
            gate.end();
            frames.end();
            awaitReset();
        }
    }

    /// Discards all further responses, and resumes reading if it was paused because of unread
    /// responses.
    void noOutput() {
        if (!gone) {
            gone = true;
            frames.goOn(ReadGate.ANSWERS_PILE_UP, ctx);
        }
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
            closeOnceWritten();
        }
    }

    private void closeOnceWritten() {
        if (!closeBegun) {
            closeBegun = true;
            ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /// Rejects a frame that is malformed, not allowed or too large to buffer. It and all later
    /// input are discarded.
    void refuse(String reason) {
        REFUSALS.event()
                .addKeyValue("client", ctx.channel().remoteAddress())
                .addKeyValue("listener", connection.listener())
                .addKeyValue("reason", reason)
                .log("closing the connection: rejected a request");
        gate.end();
        frames.close();
        onAllRead();
    }

    /// Closes the connection because a response cannot be sent. The client must not mistake a later
    /// response for it, and should detect the failure promptly.
    void breakOff() {
        closeOnceWritten();
        noOutput();
        noMoreInput();
    }

    /// Closes the connection immediately after a failure that no request caused.
    void abort() {
        frames.close();
        allRead = true;
        ctx.close();
    }

    /// Closes the connection if it holds memory for a partial frame and has stopped sending.
    ///
    /// @param silentMsMax how long the connection may be idle
    void closeIfStalled(Activity activity, long silentMsMax) {
        if (frames.holdsHalfFrame() && gate.isOpen() && activity.silentMs() >= silentMsMax) {
            REFUSALS.event()
                    .addKeyValue("client", ctx.channel().remoteAddress())
                    .addKeyValue("silentMs", activity.silentMs())
                    .log("closing the connection: its incomplete request holds memory that other connections are waiting for");
            ctx.close();
        }
    }

    /// Records the start of a request.
    void onRequest(boolean wantsAnswer) {
        lastWordsSinceLook |= gone || !wantsAnswer;
    }

    /// Begins to close the connection when the node shuts down. A client that expects responses
    /// detects the disconnect and retries its unprocessed requests on another node. A producer with
    /// `acks=0` does not retry, so its requests are read as long as they keep arriving, up to a
    /// time limit.
    void stop() {
        stopSoon(STOP_LOOKS_MAX);
    }

    private void stopSoon(int looks) {
        lastWordsSinceLook = false;
        ctx.executor()
                .schedule(
                        () -> {
                            if (looks > 1 && (lastWordsSinceLook || !gate.isOpen())) {
                                stopSoon(looks - 1);
                            } else {
                                noMoreInput();
                            }
                        },
                        STOP_LOOK_MS,
                        TimeUnit.MILLISECONDS);
    }

    /// Closes the channel once both directions have ended. Otherwise the socket would wake the
    /// event loop repeatedly.
    void closeIfGone() {
        if (inputEnded && gone && !closed) {
            ctx.close();
        }
    }

    /// Polls the socket state for a reset. A client that has ended its output may still be reading
    /// or may have disconnected; only a write or the socket state shows which.
    private void awaitReset() {
        if (!closed && ctx.channel() instanceof EpollSocketChannel socket) {
            ctx.executor()
                    .schedule(
                            () -> {
                                if (!closed && socket.tcpInfo().state() == TCP_CLOSE) {
                                    ctx.close();
                                } else {
                                    awaitReset();
                                }
                            },
                            RESET_LOOK_MS,
                            TimeUnit.MILLISECONDS);
        }
    }

    /// Handles the closing of the channel.
    void onClosed() {
        closed = true;
        noOutput();
        noMoreInput();
        closeIfDone();
    }
}
