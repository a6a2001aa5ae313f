package io.moldau.broker.net;

import io.moldau.broker.api.Failure;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.env.RareLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Processes the requests of one connection, from frame to response. A request starts when the
/// earlier ones allow it, and its response is written after theirs.
///
/// Confined to the connection's event loop.
final class RequestFlow {
    private static final Logger LOGGER = LoggerFactory.getLogger(RequestFlow.class);
    private static final RareLog FAILURES = new RareLog(LOGGER, Level.ERROR);

    private final ChannelHandlerContext ctx;
    private final ConnectionInfo connection;
    private final RequestDecoder decoder;
    private final MemoryBudget budget;
    private final FrameReader frames;
    private final ConnectionEnd end;
    private final AnswerWriter answers;
    private final Throttle throttle;
    private final ClientCounts counts;
    private final RequestTimes times;
    private final ExchangeQueue exchanges = new ExchangeQueue();
    private final Deque<ByteBuf> postponed = new ArrayDeque<>(1);
    private boolean starting;

    /// The arrival time of the first pending frame. The other pending frames arrived in the same
    /// read.
    private long arrivedNanos;

    /// @param budget the budget to which the memory of processed frames is released
    RequestFlow(
            ChannelHandlerContext ctx,
            ConnectionInfo connection,
            RequestDecoder decoder,
            MemoryBudget budget,
            FrameReader frames,
            ConnectionEnd end,
            AnswerWriter answers,
            ClientQuotas quotas,
            ClientCounts counts,
            RequestTimes times) {
        this.ctx = ctx;
        this.connection = connection;
        this.decoder = decoder;
        this.budget = budget;
        this.frames = frames;
        this.end = end;
        this.answers = answers;
        this.counts = counts;
        this.throttle = new Throttle(ctx, connection, frames, quotas, this::startPostponed);
        this.times = times;
    }

    /// Returns true if the client has no request in flight and is not throttled.
    boolean isIdle() {
        return exchanges.isEmpty() && !throttle.isPausing();
    }

    /// Ends throttling early if this connection holds memory while other connections are waiting
    /// for it; see [Throttle#cutShort()].
    void letGoOfMemory() {
        if (!postponed.isEmpty() || frames.holdsHalfFrame()) {
            throttle.cutShort();
        }
    }

    /// Disables throttling because the connection is closing.
    void liftPause() {
        throttle.lift();
    }

    boolean isDone() {
        return exchanges.isEmpty() && postponed.isEmpty();
    }

    /// Takes ownership of a frame and of its reservation in the memory budget.
    void add(ByteBuf frame) {
        if (postponed.isEmpty()) {
            arrivedNanos = System.nanoTime();
        }
        postponed.addLast(frame);
        startPostponed();
    }

    /// Discards the frames that have not started.
    void dropPostponed() {
        postponed.forEach(this::letGo);
        postponed.clear();
    }

    /// Starts pending requests in order as far as possible, and pauses reading while any remain.
    private void startPostponed() {
        if (starting) {
            return; // Reentered by a synchronous response; the outer loop continues.
        }
        starting = true;
        try {
            while (!postponed.isEmpty() && mayStart(postponed.peekFirst())) {
                start(postponed.pollFirst());
            }
        } finally {
            starting = false;
        }
        if (postponed.isEmpty()) {
            frames.goOn(ReadGate.REQUESTS_PILE_UP, ctx);
        } else {
            frames.pause(ReadGate.REQUESTS_PILE_UP);
        }
        end.closeIfDone();
    }

    private boolean mayStart(ByteBuf frame) {
        if (throttle.isPausing()) {
            return false;
        }
        if (exchanges.isEmpty()) {
            return true;
        }
        var handler = decoder.peekHandler(frame);
        return handler != null && exchanges.admits(handler) && throttle.allowsPipelining();
    }

    private void start(ByteBuf frame) {
        switch (decoder.decode(frame, connection)) {
            case RequestDecoder.Decoded.Call call -> call(call, frame);
            case RequestDecoder.Decoded.UnknownApiVersions unknown -> {
                letGo(frame);
                refuseApiVersions(unknown);
            }
            case RequestDecoder.Decoded.Refused(var reason) -> {
                letGo(frame);
                // A rejected request closes the connection.
                dropPostponed();
                end.refuse(reason);
            }
        }
    }

    private void call(RequestDecoder.Decoded.Call call, ByteBuf frame) {
        boolean wasTimed = connection.workTime() != null;
        if (!throttle.admits(call.context(), call.request(), frame.readableBytes())) {
            postponed.addFirst(frame);
            return;
        }
        var handler = call.handler();
        boolean keep = handler.keepsRequestBuffer();
        var exchange =
                new Exchange(
                        call.context(),
                        handler,
                        call.request(),
                        call.context().apiVersion(),
                        frame.readableBytes(),
                        keep ? frame : null);
        exchange.begun(arrivedNanos, System.nanoTime());
        exchanges.add(exchange);
        end.onRequest(exchange.wantsAnswer());
        counts.onRequest(exchange.context.clientId(), exchange.requestBytes);
        // The callers measure thread time only once an earlier request has resolved the quota.
        long begun = wasTimed ? 0 : throttle.beginWork();
        var future = handle(call);
        throttle.endWork(begun);
        if (!keep) {
            letGo(frame);
        }
        if (future.isDone()) {
            var _ = future.whenComplete((answer, failure) -> complete(exchange, answer, failure));
        } else {
            var _ =
                    future.whenComplete(
                            (answer, failure) -> completeLater(exchange, answer, failure));
        }
    }

    /// Calls the handler. Anything that it throws fails only this request.
    private static CompletableFuture<ApiMessage> handle(RequestDecoder.Decoded.Call call) {
        try {
            return call.handler().handle(call.context(), call.request());
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void refuseApiVersions(RequestDecoder.Decoded.UnknownApiVersions unknown) {
        var request = RequestDecoder.anyApiVersionsRequest();
        var exchange =
                new Exchange(unknown.context(), unknown.handler(), request, (short) 0, 0, null);
        exchange.begun(arrivedNanos, System.nanoTime());
        exchanges.add(exchange);
        var error = Errors.UNSUPPORTED_VERSION;
        complete(exchange, unknown.handler().errorResponse(request, error, error.message()), null);
    }

    private void completeLater(Exchange exchange, ApiMessage answer, Throwable failure) {
        try {
            ctx.executor()
                    .execute(() -> {
                        long begun = throttle.beginWork();
                        complete(exchange, answer, failure);
                        throttle.endWork(begun);
                    });
        } catch (RejectedExecutionException e) {
            // The event loop has terminated and closed the connection, so no other thread accesses
            // this request.
            LOGGER.atDebug().setCause(e).log("discarding a response: the socket server is closed");
            letGo(exchange.takeFrame());
            AnswerWriter.discard(answer);
        }
    }

    private void complete(Exchange exchange, ApiMessage answer, @Nullable Throwable failure) {
        letGo(exchange.takeFrame());
        throttle.onAnswer(exchange, answer);
        exchange.answerKnown(System.nanoTime());
        if (failure != null) {
            fail(exchange, failure);
        } else if (answer == null) {
            exchange.stayingSilent();
        } else {
            exchange.answer(answer);
        }
        if (exchanges.drainTo(this::write)) {
            answers.flushSoon();
            startPostponed();
        }
    }

    private void write(Exchange exchange) {
        counts.onAnswer(answers.write(exchange));
        exchange.countIn(times, System.nanoTime());
    }

    /// Completes a failed request with an error response. If the client expects no response,
    /// closing the connection is the only way to report the failure.
    private static void fail(Exchange exchange, Throwable failure) {
        var known = Failure.of(exchange.context.apiKey(), failure);
        if (known.error() == Errors.UNKNOWN_SERVER_ERROR) {
            FAILURES.event()
                    .addKeyValue("api", exchange.context.apiKey())
                    .addKeyValue("version", exchange.context.apiVersion())
                    .setCause(known.cause())
                    .log("request failed");
        }
        if (exchange.wantsAnswer()) {
            answerError(exchange, known.error(), known.message());
        } else {
            exchange.broken();
        }
    }

    private static void answerError(Exchange exchange, Errors error, String message) {
        try {
            exchange.answer(exchange.handler.errorResponse(exchange.request, error, message));
        } catch (RuntimeException | Error e) {
            FAILURES.event()
                    .addKeyValue("api", exchange.context.apiKey())
                    .setCause(e)
                    .log("failed to build an error response");
            exchange.broken();
        }
    }

    private void letGo(@Nullable ByteBuf frame) {
        if (frame != null) {
            int bytes = frame.capacity();
            frame.release();
            budget.giveBack(bytes);
        }
    }
}
