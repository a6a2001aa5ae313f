package io.moldau.broker.http;

import static java.util.Objects.requireNonNull;

import io.moldau.broker.http.RequestFraming.Rejection;
import io.moldau.env.FairMemory;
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
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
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
/// number of handlers. Runs on the event loop; a [RequestTask] runs each handler.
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
        /// The handler waits for any part of the body; see [HttpStream].
        READING_STREAM,
        RESPONDING,
        /// Many clients read the response only after they have sent the whole body, and lose it if
        /// the connection is reset (RFC 9112, section 9.6).
        DISCARDING_BODY,
        /// The last response is in the socket. Closing it while input is unread would reset the
        /// connection, and drop what the client has not received yet.
        CLOSING,
        CLOSED
    }

    private final class Steps implements RequestSteps {
        private final PendingRequest current;

        Steps(PendingRequest current) {
            this.current = current;
        }

        @Override
        public Future<?> readBody(int bytes) {
            return start(
                    State.HANDLING,
                    () -> {
                        current.wantedBytes = bytes;
                        toNextPiece(State.READING_BODY);
                        advance();
                    });
        }

        @Override
        public Future<?> readStream(Duration timeout) {
            return start(
                    State.HANDLING,
                    () -> {
                        enter(State.READING_STREAM, timeout);
                        advance();
                    });
        }

        @Override
        public Future<?> respond(HttpResponse head, ByteBuffer body) {
            return start(
                    State.HANDLING,
                    () -> send(withConnectionHeaders(current, head), body, () -> onSent(current)));
        }

        @Override
        public Future<?> respondInPieces(
                @Nullable HttpResponse head, ByteBuffer piece, boolean isLast) {
            return start(
                    head == null ? State.RESPONDING : State.HANDLING,
                    () -> {
                        if (head != null) {
                            sendHead(withConnectionHeaders(current, head));
                        }
                        sendPiece(
                                piece,
                                isLast,
                                isLast ? () -> onSent(current) : () -> current.step.complete(null));
                    });
        }

        @Override
        public Future<?> writeStream(@Nullable HttpResponse head, ByteBuffer piece) {
            return start(State.HANDLING, () -> sendLines(current, head, piece));
        }

        @Override
        public void endStream(boolean hasFailed) {
            var _ =
                    start(
                            State.HANDLING,
                            () -> {
                                if (hasFailed) {
                                    toClosing();
                                    advance();
                                } else {
                                    messageDeadlineNanos =
                                            System.nanoTime() + limits.message().toNanos();
                                    sendPiece(ByteBuffer.allocate(0), true, () -> onSent(current));
                                }
                            });
        }

        @Override
        public void reject(Rejection rejection) {
            var _ = start(State.HANDLING, () -> HttpConnection.this.reject(rejection));
        }

        @Override
        public void close() {
            var _ = channel.close();
        }

        /// Runs `action` on the event loop, unless the request has timed out or has no connection.
        private Future<?> start(State expected, Runnable action) {
            var step = new CompletableFuture<Void>();
            try {
                channel.eventLoop()
                        .execute(() -> {
                            if (current.equals(request) && state == expected) {
                                current.step = step;
                                action.run();
                            } else {
                                step.cancel(false);
                            }
                        });
            } catch (RejectedExecutionException _) {
                step.cancel(false); // The server is closed.
            }
            return step;
        }
    }

    private final SocketChannel channel;
    private final HttpService service;
    private final HttpLimits limits;
    private final Executor handlers;
    private final Predicate<SSLSession> isTrusted;
    private final HttpMemory memory;
    private final String client;
    private final FairMemory.Reservation headMemory;
    private final HttpInput input = new HttpInput(this::advance);
    private final Queue<HttpObject> decoded = new ArrayDeque<>();
    private State state = State.IDLE;
    private @Nullable PendingRequest request;
    private @Nullable Future<?> timer;
    private long messageDeadlineNanos;
    private int undecodedLines;
    private int undecodedBytes;
    private int undecodedBytesMax = HttpMemory.UNCOUNTED_BYTES;
    private long discardedBytes;
    private boolean isAdvancing;
    private boolean hasReceivedBytes;
    private boolean isDraining;

    HttpConnection(
            SocketChannel channel,
            HttpService service,
            HttpServer.Options options,
            Predicate<SSLSession> isTrusted) {
        this.channel = channel;
        this.service = service;
        this.limits = options.limits();
        this.handlers = options.handlers();
        this.memory = options.memory().get();
        this.client = channel.remoteAddress().getAddress().getHostAddress();
        this.headMemory = memory.heads().reservationOf(client);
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

    /// Makes the current request the last one.
    void closeAfterRequest() {
        isDraining = true;
        if (state == State.IDLE) {
            close();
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
                } else if (input.hasBytes() && state == State.READING_BODY) {
                    decodeBody(requireNonNull(request), request.wantedBytes);
                } else if (input.hasBytes()) {
                    decode(input.take());
                } else if (state == State.READING_BODY || state == State.READING_STREAM) {
                    reject(RequestFraming.BAD_BODY);
                } else {
                    close();
                }
            }
            if (state == State.READING_STREAM && requireNonNull(request).received.size() > 0) {
                toHandling(request);
            }
        } finally {
            isAdvancing = false;
        }
        channel.config().setAutoRead(needsInput());
    }

    private boolean needsInput() {
        return switch (state) {
            case IDLE, READING_HEAD, READING_BODY, READING_STREAM, DISCARDING_BODY, CLOSING -> true;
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

    /// A body of a fixed length has no lines to count and no further requests, so the decoder gets
    /// it in large pieces. All decoded content must have been received.
    private void decodeBody(PendingRequest current, int wantedBytes) {
        long length = HttpUtil.getContentLength(current.head, 0L);
        int bytes = (int) Math.min(length, wantedBytes) - current.received.size();
        if (bytes > 0) {
            channel.pipeline().context(input).fireChannelRead(input.take(bytes));
        } else {
            decode(input.take());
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
        undecodedBytes += slice.readableBytes();
        channel.pipeline().context(input).fireChannelRead(slice);
        if (undecodedLines > UNDECODED_LINES_MAX) {
            reject(RequestFraming.TOO_MANY_HEADERS);
        } else if (undecodedBytes > undecodedBytesMax) {
            // The decoder keeps its largest buffer, and the request has a copy.
            undecodedBytesMax = undecodedBytes;
            if (!headMemory.tryResize(2L * undecodedBytes)) {
                reject(new Rejection(429, MemoryShortageException.MESSAGE));
            }
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        undecodedLines = 0;
        undecodedBytes = 0;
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
        var current = new PendingRequest(head, memory.forRequest(client));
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
        var responseHeaders = new DefaultHttpHeaders();
        boolean isChunked = HttpUtil.isTransferEncodingChunked(head);
        var task = new RequestTask(current, new Steps(current), service, isTrusted);
        var stream =
                isChunked && head.protocolVersion().equals(HttpVersion.HTTP_1_1)
                        ? task.openStream(responseHeaders)
                        : null;
        var exchange =
                new HttpExchange(
                        head.protocolVersion().text(),
                        head.method().name(),
                        RequestTarget.resolve(head),
                        head.headers(),
                        task::awaitBody,
                        stream,
                        responseHeaders,
                        current.memory,
                        channel.remoteAddress(),
                        channel.localAddress(),
                        tls == null ? null : tls.engine().getSession());
        enter(State.HANDLING, limits.handler());
        if (!isChunked) {
            receiveBuffered(current);
        }
        handlers.execute(() -> task.handle(exchange));
    }

    /// Takes the start of a body that has arrived with its head, so that the handler need not wait
    /// for the event loop. A body of a fixed length cannot be malformed.
    private void receiveBuffered(PendingRequest current) {
        while (!current.isComplete
                && current.received.size() < PendingRequest.FIRST_BODY_BYTES
                && (!decoded.isEmpty() || input.hasBytes())) {
            if (decoded.isEmpty()) {
                decodeBody(current, PendingRequest.FIRST_BODY_BYTES);
            } else {
                var content = (HttpContent) decoded.remove();
                current.received.writeBytes(ByteBufUtil.getBytes(content.content()));
                current.isComplete = content instanceof LastHttpContent;
                content.release();
            }
        }
        current.pieceBytes = current.received.size();
    }

    private void onContent(PendingRequest current, HttpContent content) {
        if (content.decoderResult().isFailure()) {
            reject(RequestFraming.BAD_BODY);
            return;
        }
        var bytes = content.content();
        current.isComplete = content instanceof LastHttpContent;
        if (state == State.READING_STREAM) {
            current.received.writeBytes(ByteBufUtil.getBytes(bytes));
            if (current.isComplete || current.received.size() >= PendingRequest.FIRST_BODY_BYTES) {
                toHandling(current);
            }
            return;
        }
        current.pieceBytes += bytes.readableBytes();
        if (current.pieceBytes >= HttpLimits.PIECE_BYTES) {
            current.pieceBytes -= HttpLimits.PIECE_BYTES;
            toNextPiece(state);
        }
        if (state == State.READING_BODY) {
            current.received.writeBytes(ByteBufUtil.getBytes(bytes));
            if (current.isComplete || current.received.size() >= current.wantedBytes) {
                toHandling(current);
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

    /// Some clients parse each chunk by itself.
    private void sendLines(PendingRequest current, @Nullable HttpResponse head, ByteBuffer piece) {
        if (!current.isStreaming) {
            current.isStreaming = true;
            sendHead(withConnectionHeaders(current, requireNonNull(head)));
        }
        enter(State.RESPONDING, limits.piece());
        var written = channel.newSucceededFuture();
        for (var rest = Unpooled.wrappedBuffer(piece); rest.isReadable(); ) {
            int before = rest.bytesBefore((byte) '\n');
            int length = before < 0 ? rest.readableBytes() : before + 1;
            written = channel.write(new DefaultHttpContent(rest.readRetainedSlice(length)));
        }
        channel.flush();
        var _ =
                written.addListener(result -> {
                    if (result.isSuccess()) {
                        toHandling(current);
                    } else {
                        close();
                    }
                });
    }

    private HttpResponse withConnectionHeaders(PendingRequest current, HttpResponse head) {
        if (!staysOpenAfter(current)) {
            head.headers().set("Connection", "close");
        } else if (!current.head.protocolVersion().isKeepAliveDefault()) {
            head.headers()
                    .set("Connection", "keep-alive")
                    .set("Keep-alive", "timeout=" + limits.idle().toSeconds());
        }
        return head;
    }

    private boolean staysOpenAfter(PendingRequest current) {
        return !isDraining && HttpUtil.isKeepAlive(current.head);
    }

    private void onSent(PendingRequest current) {
        current.step.complete(null);
        if (current.isComplete) {
            endRequest(current);
        } else {
            toNextPiece(State.DISCARDING_BODY);
        }
    }

    /// Sends the last response of the connection, unless the request already has its response.
    private void reject(Rejection rejection) {
        if (state == State.DISCARDING_BODY || (request != null && request.isStreaming)) {
            toClosing();
            advance();
            return;
        }
        toNextPiece(State.RESPONDING);
        var target = request == null ? "" : request.head.uri();
        var reply = service.error(target, rejection.status(), rejection.message());
        var head = ResponseHead.of(reply, EmptyHttpHeaders.INSTANCE);
        head.headers().set("Connection", "close");
        send(head, requireNonNull(RequestTask.bytesOf(reply.body())), this::toClosing);
    }

    private void send(HttpResponse head, ByteBuffer body, Runnable onSent) {
        boolean isHead = request != null && request.head.method().equals(HttpMethod.HEAD);
        sendHead(head);
        sendPiece(isHead ? ByteBuffer.allocate(0) : body.slice(), true, onSent);
    }

    private void sendHead(HttpResponse head) {
        messageDeadlineNanos = System.nanoTime() + limits.message().toNanos();
        var _ = channel.write(head);
    }

    /// Writes a piece only when the socket has taken the previous one, so that the copies for TLS
    /// and for the system call stay small.
    private void sendPiece(ByteBuffer rest, boolean endsBody, Runnable onSent) {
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
                        : () -> sendPiece(rest, endsBody, onSent);
        var content =
                isLast && endsBody
                        ? new DefaultLastHttpContent(piece)
                        : new DefaultHttpContent(piece);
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

    private void endRequest(PendingRequest current) {
        request = null;
        if (staysOpenAfter(current)) {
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
        abandonStep();
        var tls = channel.pipeline().get(SslHandler.class);
        var notified = tls == null ? channel.newSucceededFuture() : tls.closeOutbound();
        var _ =
                notified.addListener(_ -> {
                    var _ = channel.shutdownOutput();
                });
    }

    /// Ends the step that the handler waits for.
    private void toHandling(PendingRequest current) {
        enter(State.HANDLING, limits.handler());
        current.step.complete(null);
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
            case READING_STREAM -> toHandling(requireNonNull(request));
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
        abandonStep();
        headMemory.close();
    }

    private void releaseDecoded() {
        decoded.forEach(ReferenceCountUtil::release);
        decoded.clear();
    }

    private void abandonStep() {
        if (request != null) {
            request.step.cancel(false);
        }
    }
}
