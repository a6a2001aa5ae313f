package io.moldau.broker.http;

import io.moldau.broker.http.RequestFraming.Rejection;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the service for one request on the thread of a handler, which waits for the connection
/// whenever it reads the body or writes a large response.
@NullMarked
final class RequestTask {
    private static final Logger LOGGER = LoggerFactory.getLogger(RequestTask.class);

    /// For a body or a response whose memory another client waits for.
    private static final long CONTENDED_TRANSFER_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final PendingRequest request;
    private final RequestSteps steps;
    private final HttpService service;
    private final Predicate<SSLSession> isTrusted;
    private long transferStartNanos;
    private boolean hasResponse;
    private boolean isAbandoned;

    private final class Stream implements HttpStream {
        private final HttpHeaders responseHeaders;

        /// Whether the request has held memory since before the previous read.
        private boolean holdsMemory;

        Stream(HttpHeaders responseHeaders) {
            this.responseHeaders = responseHeaders;
        }

        @Override
        public byte @Nullable [] read(Duration timeout) throws IOException {
            if (request.isComplete) {
                return null;
            }
            if (!holdsMemory) {
                transferStartNanos = System.nanoTime();
            }
            holdsMemory = request.memory.isCounted();
            await(steps.readStream(timeout));
            return request.takeReceived();
        }

        @Override
        public void write(HttpReply part) throws IOException {
            var head = request.isStreaming ? null : ResponseHead.ofChunked(part, responseHeaders);
            holdsMemory = false;
            transferStartNanos = System.nanoTime();
            var out = new PieceOutput((piece, _) -> await(steps.writeStream(head, piece)));
            part.body().writeTo(out);
            out.end();
        }
    }

    RequestTask(
            PendingRequest request,
            RequestSteps steps,
            HttpService service,
            Predicate<SSLSession> isTrusted) {
        this.request = request;
        this.steps = steps;
        this.service = service;
        this.isTrusted = isTrusted;
    }

    HttpStream openStream(HttpHeaders responseHeaders) {
        return new Stream(responseHeaders);
    }

    @SuppressWarnings("CatchingUnchecked") // Reported to the client.
    void handle(HttpExchange exchange) {
        try {
            var tls = exchange.tls();
            if (tls != null && !isTrusted.test(tls)) {
                steps.close(); // The next handshake tells the client why.
                return;
            }
            var reply = replyTo(exchange);
            request.memory.onHandled();
            var stream = exchange.stream();
            if (request.isStreaming && stream != null) {
                stream.write(reply);
                steps.endStream(reply.status() >= 400);
            } else {
                transfer(ResponseHead.of(reply, exchange.responseHeaders()), reply.body());
            }
        } catch (IOException | RuntimeException | Error failure) {
            if (!isAbandoned) {
                LOGGER.atError().setCause(failure).log("HTTP request failed");
                steps.reject(new Rejection(500, "The request failed. See the node's log."));
            }
            if (hasResponse) {
                steps.close();
            }
        } finally {
            request.memory.close();
        }
    }

    private HttpReply replyTo(HttpExchange exchange) throws IOException {
        try {
            return service.respond(exchange);
        } catch (MemoryShortageException _) {
            exchange.responseHeaders().set("Retry-After", "1");
            return service.error(request.head.uri(), 429, MemoryShortageException.MESSAGE);
        }
    }

    byte[] awaitBody(int bytesMax) throws IOException {
        receive(Math.min(bytesMax, PendingRequest.FIRST_BODY_BYTES));
        long length =
                request.isComplete
                        ? request.received.size()
                        : HttpUtil.getContentLength(request.head, (long) bytesMax);
        request.memory.awaitBody(Math.min(length, bytesMax));
        receive(bytesMax);
        var body = request.takeReceived();
        request.memory.onBodyRead(body.length);
        return body.length > bytesMax ? Arrays.copyOf(body, bytesMax) : body;
    }

    private void receive(int bytes) throws IOException {
        if (!request.isComplete && request.received.size() < bytes) {
            transferStartNanos = System.nanoTime();
            await(steps.readBody(bytes));
        }
    }

    /// Waits for the client if the response is counted, or is encoded while it is sent.
    private void transfer(HttpResponse head, HttpBody body) throws IOException {
        var bytes = bytesOf(body);
        transferStartNanos = System.nanoTime();
        if (bytes != null) {
            var sent = steps.respond(head, bytes);
            if (request.memory.isCounted()) {
                await(sent);
            }
        } else if (request.head.method().equals(HttpMethod.HEAD)) {
            var _ = steps.respond(head, ByteBuffer.allocate(0));
        } else {
            var out =
                    new PieceOutput((piece, isLast) -> {
                        await(steps.respondInPieces(hasResponse ? null : head, piece, isLast));
                        hasResponse = true;
                    });
            body.writeTo(out);
            out.end();
        }
    }

    static @Nullable ByteBuffer bytesOf(HttpBody body) {
        return body instanceof HttpBody.Bytes(var bytes) ? bytes : null;
    }

    /// @throws IOException if the request has timed out or has no connection
    private void await(Future<?> step) throws IOException {
        try {
            do {
                if (System.nanoTime() - transferStartNanos > CONTENDED_TRANSFER_NANOS_MAX
                        && request.memory.delaysOthers()) {
                    steps.close();
                }
            } while (!completesWithinASecond(step));
        } catch (CancellationException | ExecutionException e) {
            isAbandoned = true;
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
}
