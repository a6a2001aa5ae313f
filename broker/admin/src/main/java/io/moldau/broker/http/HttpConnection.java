package io.moldau.broker.http;

import static java.util.Objects.requireNonNull;

import io.moldau.broker.http.RequestFraming.Rejection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the requests of one connection, one after the other. Each [State] has a timeout.
///
/// The socket is read only in the states that need input. So a client that disconnects keeps
/// counting against the limit of connections while its request is handled, and cannot start any
/// number of handlers. Runs on the event loop, except for [#handle] and [#awaitBody].
@NullMarked
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpConnection.class);

    /// The decoder limits the bytes of headers and trailers, but not their number.
    private static final int UNDECODED_LINES_MAX = 2 * HttpLimits.HEADERS_MAX;

    private enum State {
        IDLE,
        READING_HEAD,
        HANDLING,
        READING_BODY,
        RESPONDING,
        /// Many clients read the response only after they have sent the whole body, and lose it if
        /// the connection is reset (RFC 9112, section 9.6).
        DISCARDING_BODY,
        /// The last response is in the socket. Closing it while input is unread would reset the
        /// connection, and drop what the client has not received yet.
        CLOSING,
        CLOSED
    }

    /// A request and the progress of its body.
    private static final class Request {
        final HttpRequest head;
        final CompletableFuture<byte[]> body = new CompletableFuture<>();
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        int wantedBytes;
        int pieceBytes;
        boolean isComplete;

        Request(HttpRequest head) {
            this.head = head;
        }

        void abandonBody() {
            if (!body.isDone()) {
                body.completeExceptionally(new IOException("the request has ended"));
            }
        }
    }

    private final SocketChannel channel;
    private final HttpService service;
    private final HttpLimits limits;
    private final Executor handlers;
    private final Predicate<SSLSession> isTrusted;
    private final HttpInput input = new HttpInput(this::advance);
    private final Queue<HttpObject> decoded = new ArrayDeque<>();
    private State state = State.IDLE;
    private @Nullable Request request;
    private @Nullable Future<?> timer;
    private long messageDeadlineNanos;
    private int undecodedLines;
    private long discardedBytes;
    private boolean isAdvancing;
    private boolean hasReceivedBytes;

    HttpConnection(
            SocketChannel channel,
            HttpService service,
            HttpLimits limits,
            Executor handlers,
            Predicate<SSLSession> isTrusted) {
        this.channel = channel;
        this.service = service;
        this.limits = limits;
        this.handlers = handlers;
        this.isTrusted = isTrusted;
    }

    /// Adds the handlers to the pipeline. Nothing is read before [#advance].
    ///
    /// @param isTls whether the connection starts with a handshake
    void open(boolean isTls) {
        var decoder = RequestFraming.decoder(limits.headBytesMax());
        channel.pipeline().addLast(new HttpResponseEncoder(), input, decoder, this);
        if (isTls) {
            toReadingHead();
        } else {
            toIdle();
        }
    }

    /// Consumes the input that the state needs, and reads the socket if that is not enough.
    void advance() {
        if (isAdvancing) {
            return;
        }
        isAdvancing = true;
        try {
            while (needsInput() && (!decoded.isEmpty() || input.hasBytes() || input.isEnded())) {
                if (state == State.IDLE) {
                    toReadingHead();
                } else if (state == State.CLOSING) {
                    discardUntilEnd();
                } else if (!decoded.isEmpty()) {
                    onDecoded(decoded.remove());
                } else if (input.hasBytes()) {
                    decode(input.take());
                } else if (state == State.READING_BODY) {
                    reject(RequestFraming.BAD_BODY);
                } else {
                    close();
                }
            }
        } finally {
            isAdvancing = false;
        }
        channel.config().setAutoRead(needsInput());
    }

    private boolean needsInput() {
        return switch (state) {
            case IDLE, READING_HEAD, READING_BODY, DISCARDING_BODY, CLOSING -> true;
            case HANDLING, RESPONDING, CLOSED -> false;
        };
    }

    private void discardUntilEnd() {
        releaseDecoded();
        discardedBytes += input.discard();
        if (input.isEnded() || discardedBytes > HttpLimits.DISCARDED_BYTES_MAX) {
            close();
        }
    }

    private void decode(ByteBuf slice) {
        if (!hasReceivedBytes
                && slice.isReadable()
                && !RequestFraming.canStartWith(slice.getByte(slice.readerIndex()))) {
            slice.release();
            reject(RequestFraming.NOT_HTTP);
            return;
        }
        hasReceivedBytes = true;
        slice.forEachByte(value -> {
            undecodedLines += value == '\n' ? 1 : 0;
            return true;
        });
        channel.pipeline().context(input).fireChannelRead(slice);
        if (undecodedLines > UNDECODED_LINES_MAX) {
            reject(RequestFraming.TOO_MANY_HEADERS);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        undecodedLines = 0;
        decoded.add((HttpObject) message);
    }

    private void onDecoded(HttpObject message) {
        try {
            if (message instanceof HttpRequest head) {
                onHead(head);
            } else {
                onContent(requireNonNull(request), (HttpContent) message);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void onHead(HttpRequest head) {
        var current = new Request(head);
        request = current;
        discardedBytes = 0;
        var rejection = RequestFraming.check(head);
        if (rejection.isPresent()) {
            reject(rejection.get());
            return;
        }
        if (HttpUtil.is100ContinueExpected(head)) {
            var _ =
                    channel.writeAndFlush(
                            new DefaultFullHttpResponse(
                                    HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
        var tls = channel.pipeline().get(SslHandler.class);
        var exchange =
                new HttpExchange(
                        head.protocolVersion().text(),
                        head.method().name(),
                        RequestTarget.resolve(head),
                        head.headers(),
                        bytesMax -> awaitBody(current, bytesMax),
                        new DefaultHttpHeaders(),
                        channel.remoteAddress(),
                        channel.localAddress(),
                        tls == null ? null : tls.engine().getSession());
        enter(State.HANDLING, limits.handler());
        handlers.execute(() -> handle(current, exchange));
    }

    @SuppressWarnings("CatchingUnchecked") // Reported to the client.
    private void handle(Request current, HttpExchange exchange) {
        try {
            var tls = exchange.tls();
            if (tls != null && !isTrusted.test(tls)) {
                whileHandling(current, this::close); // The next handshake tells the client why.
                return;
            }
            var reply = service.respond(exchange);
            var head = ResponseHead.of(reply, exchange.responseHeaders());
            whileHandling(current, () -> respond(current, head, reply.body()));
        } catch (IOException | RuntimeException | Error failure) {
            if (!(failure instanceof IOException && current.body.isCompletedExceptionally())) {
                LOGGER.atError().setCause(failure).log("HTTP request failed");
                var rejection = new Rejection(500, "The request failed. See the node's log.");
                whileHandling(current, () -> reject(rejection));
            }
        }
    }

    private byte[] awaitBody(Request current, int bytesMax) throws IOException {
        whileHandling(
                current,
                () -> {
                    current.wantedBytes = bytesMax;
                    toNextPiece(State.READING_BODY);
                    advance();
                });
        try {
            return current.body.join();
        } catch (CompletionException e) {
            throw new IOException("the body did not arrive", e.getCause());
        }
    }

    /// Runs `action` on the event loop, unless the request has timed out or has no connection.
    private void whileHandling(Request current, Runnable action) {
        try {
            channel.eventLoop()
                    .execute(() -> {
                        if (current.equals(request) && state == State.HANDLING) {
                            action.run();
                        }
                    });
        } catch (RejectedExecutionException _) {
            current.abandonBody(); // The server is closed.
        }
    }

    private void onContent(Request current, HttpContent content) {
        if (content.decoderResult().isFailure()) {
            reject(RequestFraming.BAD_BODY);
            return;
        }
        var bytes = content.content();
        current.isComplete = content instanceof LastHttpContent;
        current.pieceBytes += bytes.readableBytes();
        if (current.pieceBytes >= HttpLimits.PIECE_BYTES) {
            current.pieceBytes -= HttpLimits.PIECE_BYTES;
            toNextPiece(state);
        }
        if (state == State.READING_BODY) {
            int length =
                    Math.min(bytes.readableBytes(), current.wantedBytes - current.received.size());
            current.received.writeBytes(ByteBufUtil.getBytes(bytes, bytes.readerIndex(), length));
            if (current.isComplete || current.received.size() == current.wantedBytes) {
                enter(State.HANDLING, limits.handler());
                current.body.complete(current.received.toByteArray());
            }
            return;
        }
        discardedBytes += bytes.readableBytes();
        if (current.isComplete) {
            endRequest(current);
        } else if (discardedBytes > HttpLimits.DISCARDED_BYTES_MAX) {
            close();
        }
    }

    private void respond(Request current, HttpResponse head, ByteBuffer body) {
        if (!HttpUtil.isKeepAlive(current.head)) {
            head.headers().set("Connection", "close");
        } else if (!current.head.protocolVersion().isKeepAliveDefault()) {
            head.headers()
                    .set("Connection", "keep-alive")
                    .set("Keep-alive", "timeout=" + limits.idle().toSeconds());
        }
        send(
                head,
                body,
                () -> {
                    if (current.isComplete) {
                        endRequest(current);
                    } else {
                        toNextPiece(State.DISCARDING_BODY);
                    }
                });
    }

    /// Sends the last response of the connection, unless the request already has its response.
    private void reject(Rejection rejection) {
        if (state == State.DISCARDING_BODY) {
            toClosing();
            return;
        }
        toNextPiece(State.RESPONDING);
        var target = request == null ? "" : request.head.uri();
        var reply = service.error(target, rejection.status(), rejection.message());
        var head = ResponseHead.of(reply, EmptyHttpHeaders.INSTANCE);
        head.headers().set("Connection", "close");
        send(head, reply.body(), this::toClosing);
    }

    private void send(HttpResponse head, ByteBuffer body, Runnable onSent) {
        boolean isHead = request != null && request.head.method().equals(HttpMethod.HEAD);
        messageDeadlineNanos = System.nanoTime() + limits.message().toNanos();
        var _ = channel.write(head);
        sendPiece(isHead ? ByteBuffer.allocate(0) : body.slice(), onSent);
    }

    /// Writes a piece only when the socket has taken the previous one, so that the copies for TLS
    /// and for the system call stay small.
    private void sendPiece(ByteBuffer rest, Runnable onSent) {
        if (state == State.CLOSED) {
            return;
        }
        toNextPiece(State.RESPONDING);
        int length = Math.min(HttpLimits.PIECE_BYTES, rest.remaining());
        var piece = Unpooled.wrappedBuffer(rest.slice(rest.position(), length));
        boolean isLast = !rest.position(rest.position() + length).hasRemaining();
        Runnable next =
                isLast
                        ? () -> {
                            onSent.run();
                            advance();
                        }
                        : () -> sendPiece(rest, onSent);
        var content = isLast ? new DefaultLastHttpContent(piece) : new DefaultHttpContent(piece);
        var _ =
                channel.writeAndFlush(content)
                        .addListener(written -> {
                            if (written.isSuccess()) {
                                channel.eventLoop().execute(next);
                            } else {
                                close();
                            }
                        });
    }

    private void endRequest(Request current) {
        request = null;
        if (HttpUtil.isKeepAlive(current.head)) {
            toIdle();
        } else {
            toClosing();
        }
    }

    /// Ends the output, so that the client closes the connection.
    private void toClosing() {
        if (state == State.CLOSED) {
            return;
        }
        enter(State.CLOSING, limits.idle());
        abandonBody();
        var tls = channel.pipeline().get(SslHandler.class);
        var notified = tls == null ? channel.newSucceededFuture() : tls.closeOutbound();
        var _ =
                notified.addListener(_ -> {
                    var _ = channel.shutdownOutput();
                });
    }

    private void toIdle() {
        enter(State.IDLE, limits.idle());
    }

    private void toReadingHead() {
        messageDeadlineNanos = System.nanoTime() + limits.message().toNanos();
        enter(State.READING_HEAD, limits.head());
    }

    private void toNextPiece(State next) {
        long remainingNanos = messageDeadlineNanos - System.nanoTime();
        enter(next, Duration.ofNanos(Math.min(limits.piece().toNanos(), remainingNanos)));
    }

    private void enter(State next, Duration timeout) {
        if (state == State.CLOSED) {
            return;
        }
        state = next;
        cancelTimer();
        timer =
                channel.eventLoop()
                        .schedule(this::onTimeout, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void onTimeout() {
        switch (state) {
            case READING_BODY ->
                    reject(
                            new Rejection(
                                    408,
                                    "The body arrived too slowly. Send at least %s bytes every %s s."
                                            .formatted(
                                                    HttpLimits.PIECE_BYTES,
                                                    limits.piece().toSeconds())));
            case HANDLING ->
                    reject(
                            new Rejection(
                                    503,
                                    "The node did not complete the request within %s s. A change may still take effect."
                                            .formatted(limits.handler().toSeconds())));
            case IDLE, READING_HEAD, RESPONDING, DISCARDING_BODY, CLOSING, CLOSED -> close();
        }
        advance();
    }

    private void close() {
        state = State.CLOSED;
        var _ = channel.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // The TLS handler wraps its failures in a DecoderException.
        boolean isOfClient = cause instanceof IOException || cause instanceof DecoderException;
        (isOfClient ? LOGGER.atDebug() : LOGGER.atError())
                .addKeyValue("client", channel.remoteAddress())
                .setCause(cause)
                .log("HTTP connection failed");
        close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        state = State.CLOSED;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        cancelTimer();
        releaseDecoded();
        abandonBody();
    }

    private void releaseDecoded() {
        decoded.forEach(ReferenceCountUtil::release);
        decoded.clear();
    }

    private void abandonBody() {
        if (request != null) {
            request.abandonBody();
        }
    }
}
