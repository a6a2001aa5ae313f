package io.moldau.broker.net;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.traffic.RequestTimes;
import io.netty.buffer.ByteBuf;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// A request that has started, and its response until that is written.
final class Exchange {
    private enum State {
        /// The handler is processing the request.
        OPEN,
        /// The response is ready and waits for the responses to earlier requests.
        ANSWERED,
        /// The request completed and the protocol defines no response.
        SILENT,
        /// No response can be sent, so the connection must be closed.
        BROKEN
    }

    final RequestContext context;
    final RequestHandler<ApiMessage, ApiMessage> handler;
    final ApiMessage request;

    /// The version of the response body.
    final short answerVersion;

    final int requestBytes;

    private State state = State.OPEN;
    private @Nullable ApiMessage answer;
    private @Nullable ByteBuf frame;
    private long arrivedNanos;
    private long begunNanos;
    private long answerKnownNanos;

    /// @param requestBytes the size of the request on the wire
    /// @param frame the buffer that backs the request's records, retained until the handler
    ///     completes; null if the request does not refer to it
    Exchange(
            RequestContext context,
            RequestHandler<ApiMessage, ApiMessage> handler,
            ApiMessage request,
            short answerVersion,
            int requestBytes,
            @Nullable ByteBuf frame) {
        this.context = context;
        this.handler = handler;
        this.request = request;
        this.answerVersion = answerVersion;
        this.requestBytes = requestBytes;
        this.frame = frame;
    }

    /// Transfers the frame to the caller, which must release it. Later calls return null.
    @Nullable ByteBuf takeFrame() {
        var taken = frame;
        frame = null;
        return taken;
    }

    void begun(long arrivedAtNanos, long nowNanos) {
        arrivedNanos = arrivedAtNanos;
        begunNanos = nowNanos;
    }

    void answerKnown(long nowNanos) {
        answerKnownNanos = nowNanos;
    }

    /// Records the request's latencies. Called after its response, if any, was written to the
    /// channel.
    void countIn(RequestTimes times, long nowNanos) {
        times.add(context.apiKey(), arrivedNanos, begunNanos, answerKnownNanos, nowNanos);
    }

    /// Returns false for a Produce request with `acks=0`, the only request that has no response.
    boolean wantsAnswer() {
        return !(request instanceof ProduceRequestData produce && produce.acks() == 0);
    }

    void answer(ApiMessage message) {
        state = State.ANSWERED;
        answer = message;
    }

    void stayingSilent() {
        state = State.SILENT;
    }

    void broken() {
        state = State.BROKEN;
    }

    boolean isOpen() {
        return state == State.OPEN;
    }

    boolean isBroken() {
        return state == State.BROKEN;
    }

    /// Transfers the response to the caller, which must send or discard it. Returns null if there
    /// is none or it was already taken.
    @Nullable ApiMessage takeAnswer() {
        var taken = answer;
        answer = null;
        return taken;
    }
}
