package io.moldau.broker.net;

import io.moldau.broker.api.RequestFailure;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.env.RepetitionLimiter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Processes the requests of one connection, from frame to response. A request starts when the
/// earlier ones allow it, and its response is written after theirs.
///
/// Confined to the connection's event loop.
final class RequestPipeline {
    private static final Logger LOGGER = LoggerFactory.getLogger(RequestPipeline.class);

    private final ChannelHandlerContext ctx;
    private final NettyClientConnection connection;
    private final RequestDecoder decoder;
    private final LargeRequests large;
    private final ConnectionWork work;
    private final FrameReader frames;
    private final ConnectionShutdown shutdown;
    private final ResponseWriter responses;
    private final ConnectionThrottle throttle;
    private final ConnectionStats stats;
    private final RequestTimes times;
    private final InFlightRequestQueue inFlightRequests = new InFlightRequestQueue();
    private final Deque<ByteBuf> pendingFrames = new ArrayDeque<>(1);
    private boolean starting;

    /// Whether a worker is decoding the next request.
    private boolean decoding;

    /// The arrival time of the first pending frame. The other pending frames arrived in the same
    /// read.
    private long arrivedNanos;

    RequestPipeline(
            ChannelHandlerContext ctx,
            NettyClientConnection connection,
            RequestDecoder decoder,
            LargeRequests large,
            ConnectionWork work,
            FrameReader frames,
            ConnectionShutdown shutdown,
            ResponseWriter responses,
            ClientQuotas quotas,
            ConnectionStats stats,
            RequestTimes times) {
        this.ctx = ctx;
        this.connection = connection;
        this.decoder = decoder;
        this.large = large;
        this.work = work;
        this.frames = frames;
        this.shutdown = shutdown;
        this.responses = responses;
        this.stats = stats;
        this.throttle =
                new ConnectionThrottle(
                        ctx, connection, frames, quotas, work, stats, this::startPending);
        this.times = times;
    }

    /// Returns true if the client has no request in flight and is not throttled.
    boolean isIdle() {
        return inFlightRequests.isEmpty() && !decoding && !throttle.isThrottled();
    }

    /// Ends throttling early if this connection holds memory while other connections are waiting
    /// for it; see [ConnectionThrottle#unthrottleEarly()].
    void onMemoryPressure() {
        if (!pendingFrames.isEmpty() || frames.hasPartialFrame()) {
            throttle.unthrottleEarly();
        }
    }

    /// Disables throttling because the connection is closing.
    void disableThrottling() {
        throttle.disable();
    }

    /// Returns true if the oldest request in flight started before `nanos`. Rebalances are ignored,
    /// because they wait for other clients.
    boolean isWaitingSince(long nanos) {
        var oldest = inFlightRequests.oldest();
        return oldest != null
                && !InFlightRequest.waitsForOtherClients(oldest.context.apiKey())
                && oldest.startedNanos() - nanos <= 0;
    }

    /// Thread-safe.
    @Nullable InFlightRequest oldest() {
        return inFlightRequests.oldest();
    }

    boolean isDone() {
        return inFlightRequests.isEmpty() && !decoding && pendingFrames.isEmpty();
    }

    /// Takes ownership of a frame.
    void add(ByteBuf frame) {
        if (pendingFrames.isEmpty()) {
            arrivedNanos = System.nanoTime();
        }
        pendingFrames.addLast(frame);
        startPending();
    }

    /// Discards the frames that have not started.
    void discardPending() {
        pendingFrames.forEach(this::release);
        pendingFrames.clear();
    }

    /// Starts pending requests in order as far as possible, and pauses reading while any remain.
    void startPending() {
        if (starting) {
            return; // Reentered by a synchronous response; the outer loop continues.
        }
        starting = true;
        try {
            while (!pendingFrames.isEmpty() && mayStart(pendingFrames.peekFirst())) {
                start(pendingFrames.pollFirst());
            }
        } finally {
            starting = false;
        }
        if (pendingFrames.isEmpty()) {
            frames.unpause(ReadGate.REQUEST_BACKLOG, ctx);
        } else {
            frames.pause(ReadGate.REQUEST_BACKLOG);
        }
        shutdown.closeIfDone();
    }

    private boolean mayStart(ByteBuf frame) {
        if (throttle.isThrottled() || decoding || responses.hasBacklog()) {
            return false;
        }
        if (inFlightRequests.isEmpty()) {
            return true;
        }
        var handler = decoder.peekHandler(frame);
        return handler != null && inFlightRequests.canStart(handler) && throttle.allowsPipelining();
    }

    private void start(ByteBuf frame) {
        start(decoder.decode(frame, connection), frame, 0, false);
    }

    /// @param reservedBytes the memory that [LargeRequests] has reserved for the request
    private void start(
            RequestDecoder.Decoded decoded, ByteBuf frame, long reservedBytes, boolean offloaded) {
        switch (decoded) {
            case RequestDecoder.Decoded.Request request ->
                    dispatch(request, frame, reservedBytes, offloaded);
            case RequestDecoder.Decoded.Large request -> decodeLarge(request, frame);
            case RequestDecoder.Decoded.UnsupportedApiVersions unsupported -> {
                release(frame);
                rejectApiVersions(unsupported);
            }
            case RequestDecoder.Decoded.Rejected(var reason) -> {
                if (reservedBytes > 0) {
                    large.release(RequestDecoder.keyOf(frame), reservedBytes);
                }
                release(frame); // A rejected request closes the connection.
                discardPending();
                shutdown.reject(reason);
            }
        }
    }

    private void decodeLarge(RequestDecoder.Decoded.Large request, ByteBuf frame) {
        var admission = large.decode(request, frame, connection);
        if (admission.isDone()) {
            start(admission.join(), frame);
            return;
        }
        decoding = true;
        var _ =
                admission.thenAccept(admitted -> {
                    if (!work.offerTurn(() -> onDecoded(admitted, frame))) {
                        release(frame);
                    }
                });
    }

    private void onDecoded(LargeRequests.Admitted admitted, ByteBuf frame) {
        try {
            start(admitted, frame);
        } finally {
            decoding = false;
        }
        startPending();
    }

    private void start(LargeRequests.Admitted admitted, ByteBuf frame) {
        start(admitted.decoded(), frame, admitted.reservedBytes(), admitted.isOffloaded());
    }

    private void dispatch(
            RequestDecoder.Decoded.Request decoded,
            ByteBuf frame,
            long reservedBytes,
            boolean offloaded) {
        if (!throttle.tryStart(decoded.context(), decoded.request(), frame.readableBytes())) {
            large.release(decoded.context().apiKey(), reservedBytes);
            pendingFrames.addFirst(frame);
            return;
        }
        var handler = decoded.handler();
        boolean retainFrame = handler.keepsRequestBuffer();
        var inFlight =
                new InFlightRequest(
                        decoded.context(),
                        handler,
                        decoded.request(),
                        decoded.context().apiVersion(),
                        frame.readableBytes(),
                        frame);
        inFlight.reservedBytes = reservedBytes;
        inFlight.isOffloaded = offloaded;
        inFlight.markStarted(arrivedNanos, System.nanoTime(), times.observer());
        inFlightRequests.add(inFlight);
        shutdown.onRequest(inFlight.expectsResponse());
        stats.onRequest(inFlight.context.clientId(), inFlight.requestBytes);
        var future = large.handle(inFlight, () -> handle(decoded));
        if (!retainFrame) {
            release(inFlight.takeFrame());
        }
        if (InFlightRequest.waitsForOtherClients(inFlight.context.apiKey())) {
            large.release(inFlight); // The other members may need the memory to join.
            future = untilInputEnds(future);
        }
        if (future.isDone()) {
            var _ =
                    future.whenComplete(
                            (response, failure) -> complete(inFlight, response, failure));
        } else {
            inFlight.markWaiting();
            var _ =
                    future.whenComplete((response, failure) ->
                            completeOnEventLoop(inFlight, response, failure));
        }
    }

    /// A rebalance can take minutes, for which a client that has left must not keep its connection.
    /// The request keeps its effect on the group.
    private CompletableFuture<ApiMessage> untilInputEnds(CompletableFuture<ApiMessage> response) {
        var wait = response.copy();
        var deregister =
                connection.onEnd(() ->
                        wait.completeExceptionally(Errors.COORDINATOR_NOT_AVAILABLE.exception()));
        var _ = wait.whenComplete((_, _) -> deregister.run());
        return wait;
    }

    /// Calls the handler. Anything that it throws fails only this request.
    private static CompletableFuture<ApiMessage> handle(RequestDecoder.Decoded.Request decoded) {
        try {
            return decoded.handler().handle(decoded.context(), decoded.request());
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void rejectApiVersions(RequestDecoder.Decoded.UnsupportedApiVersions unsupported) {
        var request = RequestDecoder.emptyApiVersionsRequest();
        var inFlight =
                new InFlightRequest(
                        unsupported.context(), unsupported.handler(), request, (short) 0, 0, null);
        inFlight.markStarted(arrivedNanos, System.nanoTime(), times.observer());
        inFlightRequests.add(inFlight);
        var error = Errors.UNSUPPORTED_VERSION;
        complete(
                inFlight,
                unsupported.handler().errorResponse(request, error, error.message()),
                null);
    }

    private void completeOnEventLoop(
            InFlightRequest inFlight, ApiMessage response, Throwable failure) {
        if (!work.offer(() -> complete(inFlight, response, failure))) {
            // The connection is closed, so no other thread accesses this request.
            release(inFlight.takeFrame());
            ResponseWriter.discard(response);
        }
    }

    private void complete(
            InFlightRequest inFlight, ApiMessage response, @Nullable Throwable failure) {
        release(inFlight.takeFrame());
        long nowNanos = System.nanoTime();
        work.addElapsed(nowNanos);
        throttle.onRequestCompleted(inFlight, response);
        inFlight.markCompleted(nowNanos);
        if (failure != null) {
            fail(inFlight, failure);
        } else if (response == null && !inFlight.mayOmitResponse()) {
            inFlight.setFailed();
        } else if (response == null) {
            inFlight.setNoResponse();
        } else if (LargeRequests.isLarge(inFlight, response)) {
            work.workers().execute(() -> encodeOnWorker(inFlight, response));
        } else {
            inFlight.setResponse(response);
        }
        writeCompleted();
    }

    private void encodeOnWorker(InFlightRequest inFlight, ApiMessage response) {
        var encoded = responses.encode(inFlight, response);
        Runnable write =
                () -> {
                    inFlight.setEncoded(encoded);
                    writeCompleted();
                };
        if (!work.offer(write) && encoded != null) {
            encoded.release();
        }
    }

    private void writeCompleted() {
        if (inFlightRequests.drainTo(this::write)) {
            responses.scheduleFlush();
            startPending();
        }
    }

    private void write(InFlightRequest inFlight) {
        int bytes = responses.write(inFlight);
        large.onWritten(inFlight, bytes);
        stats.onResponse(bytes);
        inFlight.recordTimes(times, System.nanoTime());
    }

    /// Completes a failed request with an error response. If the client expects no response,
    /// closing the connection is the only way to report the failure.
    private static void fail(InFlightRequest inFlight, Throwable failure) {
        var requestFailure = RequestFailure.of(inFlight.context.apiKey(), failure);
        if (requestFailure.error() == Errors.UNKNOWN_SERVER_ERROR) {
            RepetitionLimiter.atError(LOGGER, "request failed")
                    .addKeyValue("api", inFlight.context.apiKey())
                    .addKeyValue("version", inFlight.context.apiVersion())
                    .setCause(requestFailure.cause())
                    .log();
        }
        if (inFlight.expectsResponse()) {
            respondWithError(inFlight, requestFailure.error(), requestFailure.message());
        } else {
            inFlight.setFailed();
        }
    }

    private static void respondWithError(InFlightRequest inFlight, Errors error, String message) {
        try {
            inFlight.setResponse(inFlight.handler.errorResponse(inFlight.request, error, message));
        } catch (RuntimeException | Error e) {
            RepetitionLimiter.atError(LOGGER, "failed to build an error response")
                    .addKeyValue("api", inFlight.context.apiKey())
                    .setCause(e)
                    .log();
            inFlight.setFailed();
        }
    }

    private void release(@Nullable ByteBuf frame) {
        if (frame != null) {
            frames.release(frame);
        }
    }
}
