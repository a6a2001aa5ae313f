package io.moldau.broker.net;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.security.SaslAuthenticateHandler;
import io.moldau.broker.traffic.ClientObserver;
import io.moldau.broker.traffic.RequestTimes;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// A request that has started, and its response until that is written.
final class InFlightRequest {
    private enum State {
        /// The handler is processing the request.
        IN_PROGRESS,
        /// The response is ready and waits for the responses to earlier requests.
        RESPONSE_READY,
        /// The request completed and the protocol defines no response.
        NO_RESPONSE,
        /// No response can be sent, so the connection must be closed.
        FAILED
    }

    final RequestContext context;
    final RequestHandler<ApiMessage, ApiMessage> handler;
    final ApiMessage request;

    /// The version of the response body.
    final short responseVersion;

    final int requestBytes;

    /// The observer at the start of the request, which also receives its other events.
    ClientObserver observer = ClientObserver.NONE;

    /// The part of the [ResponseBudget] that the request holds; see [LargeRequests].
    long reservedBytes;

    boolean isOffloaded;
    boolean isListing;

    /// Accessed only by [ConnectionMonitor].
    private boolean isOverdue;

    private @Nullable EncodedResponse encoded;
    private State state = State.IN_PROGRESS;
    private @Nullable ApiMessage response;
    private @Nullable ByteBuf frame;
    private long arrivedNanos;
    private long startedNanos;
    private long completedNanos;

    /// @param requestBytes the size of the request on the wire
    /// @param frame the buffer that backs the request's records, retained until the handler
    ///   completes; null if the request does not refer to it
    InFlightRequest(
            RequestContext context,
            RequestHandler<ApiMessage, ApiMessage> handler,
            ApiMessage request,
            short responseVersion,
            int requestBytes,
            @Nullable ByteBuf frame) {
        this.context = context;
        this.handler = handler;
        this.request = request;
        this.responseVersion = responseVersion;
        this.requestBytes = requestBytes;
        this.frame = frame;
    }

    /// Transfers the frame to the caller, which must release it. Later calls return null.
    @Nullable ByteBuf takeFrame() {
        var taken = frame;
        frame = null;
        return taken;
    }

    void markStarted(long arrivedAtNanos, long nowNanos, ClientObserver currentObserver) {
        observer = currentObserver;
        observer.onStarted(context.listener(), context.apiKey(), responseVersion, requestBytes);
        arrivedNanos = arrivedAtNanos;
        startedNanos = nowNanos;
    }

    long startedNanos() {
        return startedNanos;
    }

    /// Returns true, once, if the request has a deadline of its own that is before `nanos`.
    boolean becomesOverdue(long nanos) {
        int timeoutMs =
                switch (request) {
                    case FetchRequestData fetch -> fetch.maxWaitMs();
                    case ShareFetchRequestData fetch -> fetch.maxWaitMs();
                    case ProduceRequestData produce -> produce.timeoutMs();
                    case DeleteRecordsRequestData delete -> delete.timeoutMs();
                    case ListOffsetsRequestData list when list.timeoutMs() > 0 -> list.timeoutMs();
                    default -> Integer.MAX_VALUE;
                };
        boolean wasOverdue = isOverdue;
        isOverdue |= nanos - startedNanos > TimeUnit.MILLISECONDS.toNanos(Math.max(0, timeoutMs));
        return isOverdue && !wasOverdue;
    }

    /// Returns true for the requests of a rebalance.
    static boolean waitsForOtherClients(ApiKeys api) {
        return api == ApiKeys.JOIN_GROUP || api == ApiKeys.SYNC_GROUP;
    }

    /// Returns true for the requests with which a client can change its own credential. An envelope
    /// can hold a request of the admin API.
    boolean mayChangeCredentials() {
        var api = context.apiKey();
        return api == ApiKeys.ALTER_USER_SCRAM_CREDENTIALS
                || api == ApiKeys.ALTER_CONFIGS
                || api == ApiKeys.INCREMENTAL_ALTER_CONFIGS
                || api == ApiKeys.ENVELOPE;
    }

    boolean fetchesRecords() {
        return context.apiKey() == ApiKeys.FETCH || context.apiKey() == ApiKeys.SHARE_FETCH;
    }

    /// Called if the handler has returned without a response. The APIs that continue on a shard
    /// mark the end of their local time there.
    void markWaiting() {
        var api = context.apiKey();
        if (api != ApiKeys.PRODUCE && api != ApiKeys.FETCH && api != ApiKeys.LIST_OFFSETS) {
            context.localTime().end();
        }
    }

    void markCompleted(long nowNanos) {
        completedNanos = nowNanos;
    }

    /// Records the request's latencies. Called after its response, if any, was written to the
    /// channel.
    void recordTimes(RequestTimes times, long nowNanos) {
        times.add(
                context.apiKey(),
                arrivedNanos,
                startedNanos,
                context.localTime().endNanos(completedNanos),
                completedNanos,
                nowNanos);
    }

    /// Returns false for a Produce request with `acks=0`, the only request that has no response.
    boolean expectsResponse() {
        return !(request instanceof ProduceRequestData produce && produce.acks() == 0);
    }

    /// Returns true if a null response leaves the connection open. The last raw SASL token of an
    /// exchange may have no response.
    boolean mayOmitResponse() {
        return !expectsResponse()
                || context.apiVersion() == SaslAuthenticateHandler.RAW_TOKEN_VERSION;
    }

    void setResponse(ApiMessage message) {
        state = State.RESPONSE_READY;
        response = message;
    }

    /// @param bytes null if the response could not be encoded
    void setEncoded(@Nullable EncodedResponse bytes) {
        state = bytes == null ? State.FAILED : State.RESPONSE_READY;
        encoded = bytes;
    }

    /// Like [#takeResponse()], for a response that is already encoded.
    @Nullable EncodedResponse takeEncoded() {
        var taken = encoded;
        encoded = null;
        return taken;
    }

    void setNoResponse() {
        state = State.NO_RESPONSE;
    }

    void setFailed() {
        state = State.FAILED;
    }

    boolean isInProgress() {
        return state == State.IN_PROGRESS;
    }

    boolean isFailed() {
        return state == State.FAILED;
    }

    /// Transfers the response to the caller, which must send or discard it. Returns null if there
    /// is none or it was already taken.
    @Nullable ApiMessage takeResponse() {
        var taken = response;
        response = null;
        return taken;
    }
}
