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
import io.netty.handler.codec.http.HttpHeaders;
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
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
/// number of handlers. Runs on the event loop, except for [#handle] and the methods that it calls.
@NullMarked
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpConnection.class);

    /// The decoder limits the bytes of headers and trailers, but not their number.
    private static final int UNDECODED_LINES_MAX = 2 * HttpLimits.HEADERS_MAX;

    /// The start of a body, which is read before memory is reserved. Most bodies end there.
    private static final int FIRST_BODY_BYTES = HttpMemory.UNCOUNTED_BYTES;

    /// For a body or a response whose memory another client waits for.
    private static final long CONTENDED_TRANSFER_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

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

    /// A request and the progress of its body.
    private static final class Request {
        final HttpRequest head;
        final ExchangeMemory memory;
        ByteArrayOutputStream received = new ByteArrayOutputStream();

        /// The transfer that the handler waits for.
        CompletableFuture<Void> step = CompletableFuture.completedFuture(null);

        int wantedBytes;
        int pieceBytes;
        boolean isComplete;

        /// Whether an [HttpStream] has sent the head of the response.
        boolean isStreaming;

        /// Confined to the handler's thread, as are the next two.
        long transferStartNanos;

        boolean hasResponse;
        boolean isAbandoned;

        Request(HttpRequest head, ExchangeMemory memory) {
            this.head = head;
            this.memory = memory;
        }
    }

    private final class Stream implements HttpStream {
        private final Request current;
        private final HttpHeaders responseHeaders;

        /// Whether the request has held memory since before the previous read.
        private boolean holdsMemory;

        Stream(Request current, HttpHeaders responseHeaders) {
            this.current = current;
            this.responseHeaders = responseHeaders;
        }

        @Override
        public byte @Nullable [] read(Duration timeout) throws IOException {
            if (current.isComplete) {
                return null;
            }
            if (!holdsMemory) {
                current.transferStartNanos = System.nanoTime();
            }
            holdsMemory = current.memory.isCounted();
            awaitStep(
                    current,
                    State.HANDLING,
                    () -> {
                        enter(State.READING_STREAM, timeout);
                        advance();
                    });
            var bytes = current.received.toByteArray();
            current.received = new ByteArrayOutputStream(0);
            return bytes;
        }

        @Override
        public void write(HttpReply part) throws IOException {
            var head = current.isStreaming ? null : ResponseHead.ofChunked(part, responseHeaders);
            holdsMemory = false;
            current.transferStartNanos = System.nanoTime();
            var out =
                    new PieceOutput((piece, _) ->
                            awaitStep(current, State.HANDLING, () -> sendLines(head, piece)));
            part.body().writeTo(out);
            out.end();
        }

        /// Some clients parse each chunk by itself.
        private void sendLines(@Nullable HttpResponse head, ByteBuffer piece) {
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

        void end(HttpReply last) throws IOException {
            write(last);
            whileHandling(
                    current,
                    () -> {
                        if (last.status() >= 400) {
                            toClosing();
                            advance();
                        } else {
                            messageDeadlineNanos = System.nanoTime() + limits.message().toNanos();
                            sendPiece(ByteBuffer.allocate(0), true, () -> onSent(current));
                        }
                    });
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
    private @Nullable Request request;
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
    private void decodeBody(Request current, int wantedBytes) {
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
        var current = new Request(head, memory.forRequest(client));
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
        var stream =
                isChunked && head.protocolVersion().equals(HttpVersion.HTTP_1_1)
                        ? new Stream(current, responseHeaders)
                        : null;
        var exchange =
                new HttpExchange(
                        head.protocolVersion().text(),
                        head.method().name(),
                        RequestTarget.resolve(head),
                        head.headers(),
                        bytesMax -> awaitBody(current, bytesMax),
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
        handlers.execute(() -> handle(current, exchange));
    }

    /// Takes the start of a body that has arrived with its head, so that the handler need not wait
    /// for the event loop. A body of a fixed length cannot be malformed.
    private void receiveBuffered(Request current) {
        while (!current.isComplete
                && current.received.size() < FIRST_BODY_BYTES
                && (!decoded.isEmpty() || input.hasBytes())) {
            if (decoded.isEmpty()) {
                decodeBody(current, FIRST_BODY_BYTES);
            } else {
                var content = (HttpContent) decoded.remove();
                current.received.writeBytes(ByteBufUtil.getBytes(content.content()));
                current.isComplete = content instanceof LastHttpContent;
                content.release();
            }
        }
        current.pieceBytes = current.received.size();
    }

    @SuppressWarnings("CatchingUnchecked") // Reported to the client.
    private void handle(Request current, HttpExchange exchange) {
        try {
            var tls = exchange.tls();
            if (tls != null && !isTrusted.test(tls)) {
                whileHandling(current, this::close); // The next handshake tells the client why.
                return;
            }
            var reply = replyTo(current, exchange);
            current.memory.onHandled();
            if (current.isStreaming && exchange.stream() instanceof Stream stream) {
                stream.end(reply);
            } else {
                transfer(current, ResponseHead.of(reply, exchange.responseHeaders()), reply.body());
            }
        } catch (IOException | RuntimeException | Error failure) {
            if (!current.isAbandoned) {
                LOGGER.atError().setCause(failure).log("HTTP request failed");
                var rejection = new Rejection(500, "The request failed. See the node's log.");
                whileHandling(current, () -> reject(rejection));
            }
            if (current.hasResponse) {
                var _ = channel.close();
            }
        } finally {
            current.memory.close();
        }
    }

    private HttpReply replyTo(Request current, HttpExchange exchange) throws IOException {
        try {
            return service.respond(exchange);
        } catch (MemoryShortageException _) {
            exchange.responseHeaders().set("Retry-After", "1");
            return service.error(current.head.uri(), 429, MemoryShortageException.MESSAGE);
        }
    }

    private byte[] awaitBody(Request current, int bytesMax) throws IOException {
        receive(current, Math.min(bytesMax, FIRST_BODY_BYTES));
        long length =
                current.isComplete
                        ? current.received.size()
                        : HttpUtil.getContentLength(current.head, (long) bytesMax);
        current.memory.awaitBody(Math.min(length, bytesMax));
        receive(current, bytesMax);
        var body = current.received.toByteArray();
        current.received = new ByteArrayOutputStream(0);
        current.memory.onBodyRead(body.length);
        return body.length > bytesMax ? Arrays.copyOf(body, bytesMax) : body;
    }

    private void receive(Request current, int bytes) throws IOException {
        if (current.isComplete || current.received.size() >= bytes) {
            return;
        }
        current.transferStartNanos = System.nanoTime();
        awaitStep(
                current,
                State.HANDLING,
                () -> {
                    current.wantedBytes = bytes;
                    toNextPiece(State.READING_BODY);
                    advance();
                });
    }

    /// Waits for the client if the response is counted, or is encoded while it is sent.
    private void transfer(Request current, HttpResponse head, HttpBody body) throws IOException {
        var bytes = bytesOf(body);
        if (bytes != null && !current.memory.isCounted()) {
            whileHandling(current, () -> respond(current, head, bytes));
            return;
        }
        current.transferStartNanos = System.nanoTime();
        if (bytes != null) {
            awaitStep(current, State.HANDLING, () -> respond(current, head, bytes));
            return;
        }
        if (current.head.method().equals(HttpMethod.HEAD)) {
            whileHandling(current, () -> respond(current, head, ByteBuffer.allocate(0)));
            return;
        }
        var out = new PieceOutput((piece, isLast) -> awaitPiece(current, head, piece, isLast));
        body.writeTo(out);
        out.end();
    }

    private static @Nullable ByteBuffer bytesOf(HttpBody body) {
        return body instanceof HttpBody.Bytes(var bytes) ? bytes : null;
    }

    private void awaitPiece(Request current, HttpResponse head, ByteBuffer piece, boolean isLast)
            throws IOException {
        boolean isFirst = !current.hasResponse;
        awaitStep(
                current,
                isFirst ? State.HANDLING : State.RESPONDING,
                () -> {
                    if (isFirst) {
                        sendHead(withConnectionHeaders(current, head));
                    }
                    sendPiece(
                            piece,
                            isLast,
                            isLast ? () -> onSent(current) : () -> current.step.complete(null));
                });
        current.hasResponse = true;
    }

    /// Runs `start` on the event loop, and waits until that completes [Request#step].
    ///
    /// @throws IOException if the request has timed out or has no connection
    private void awaitStep(Request current, State expected, Runnable start) throws IOException {
        var step = new CompletableFuture<Void>();
        try {
            channel.eventLoop()
                    .execute(() -> {
                        if (current.equals(request) && state == expected) {
                            current.step = step;
                            start.run();
                        } else {
                            step.cancel(false);
                        }
                    });
            do {
                if (System.nanoTime() - current.transferStartNanos > CONTENDED_TRANSFER_NANOS_MAX
                        && current.memory.delaysOthers()) {
                    var _ = channel.close();
                }
            } while (!completesWithinASecond(step));
        } catch (RejectedExecutionException | CancellationException | ExecutionException e) {
            current.isAbandoned = true;
            throw new IOException("the request has ended", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private static boolean completesWithinASecond(Future<?> step)
            throws InterruptedException, ExecutionException {
        try {
            var _ = step.get(1, TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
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
            // The server is closed.
        }
    }

    private void onContent(Request current, HttpContent content) {
        if (content.decoderResult().isFailure()) {
            reject(RequestFraming.BAD_BODY);
            return;
        }
        var bytes = content.content();
        current.isComplete = content instanceof LastHttpContent;
        if (state == State.READING_STREAM) {
            current.received.writeBytes(ByteBufUtil.getBytes(bytes));
            if (current.isComplete || current.received.size() >= FIRST_BODY_BYTES) {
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

    private void respond(Request current, HttpResponse head, ByteBuffer body) {
        send(withConnectionHeaders(current, head), body, () -> onSent(current));
    }

    private HttpResponse withConnectionHeaders(Request current, HttpResponse head) {
        if (!staysOpenAfter(current)) {
            head.headers().set("Connection", "close");
        } else if (!current.head.protocolVersion().isKeepAliveDefault()) {
            head.headers()
                    .set("Connection", "keep-alive")
                    .set("Keep-alive", "timeout=" + limits.idle().toSeconds());
        }
        return head;
    }

    private boolean staysOpenAfter(Request current) {
        return !isDraining && HttpUtil.isKeepAlive(current.head);
    }

    private void onSent(Request current) {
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
        send(head, requireNonNull(bytesOf(reply.body())), this::toClosing);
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

    private void endRequest(Request current) {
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
    private void toHandling(Request current) {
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
