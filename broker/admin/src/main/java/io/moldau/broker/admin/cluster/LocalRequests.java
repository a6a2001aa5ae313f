package io.moldau.broker.admin.cluster;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.api.Auditor;
import io.moldau.broker.api.Futures;
import io.moldau.broker.api.RecordPayload;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestFailure;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.RequestRouter;
import io.moldau.broker.api.authz.ClientPermissions;
import io.moldau.broker.quota.ClientQuotaUsage;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.shard.WorkTime;
import io.moldau.log.batch.BatchLayout;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Passes the Kafka requests of a [Caller] to this node's handlers, within the caller's quotas.
/// Thread-safe.
public final class LocalRequests {
    /// There is no connection to mute, so a throttled response is delayed instead. The usage stays
    /// recorded, so that a longer throttle time affects the following requests.
    private static final long THROTTLE_MS_MAX = 2_000;

    private final RequestRouter router;
    private final ClientQuotas quotas;
    private final EventLoop loop;
    private final Executor workers;
    private final Auditor auditor;
    private final Function<RequestContext, ClientPermissions> permissions;
    private final int copiedBytesMax;

    /// @param router its handlers authorize the requests
    /// @param loop the event loop on which the handlers are called
    /// @param workers run the parts of a request that are too long for `loop`
    /// @param copiedBytesMax of a larger batch, a fetch returns only the header
    public LocalRequests(
            RequestRouter router,
            ClientQuotas quotas,
            EventLoop loop,
            Executor workers,
            Function<RequestContext, ClientPermissions> permissions,
            Auditor auditor,
            int copiedBytesMax) {
        this.copiedBytesMax = copiedBytesMax;
        this.auditor = auditor;
        this.router = router;
        this.quotas = quotas;
        this.loop = loop;
        this.workers = workers;
        this.permissions = permissions;
    }

    Auditor auditor() {
        return auditor;
    }

    /// @param key the request under which a denial is recorded
    ClientPermissions permissions(Caller caller, ApiKeys key, String auditName) {
        try {
            return permissions.apply(
                    new RequestContext(
                            key,
                            key.latestVersion(false),
                            0,
                            caller.clientId(),
                            connect(caller),
                            auditName));
        } catch (AuthorizerNotReadyException _) {
            throw authorizerNotReady();
        }
    }

    private static ApiException authorizerNotReady() {
        return ApiException.of(
                Errors.BROKER_NOT_AVAILABLE, "The node's authorizer has not started yet.");
    }

    private CallerConnection connect(Caller caller) {
        return new CallerConnection(caller, loop, workers, new ClientQuotaUsage(quotas), auditor);
    }

    /// Returns the response, whose records are on the heap.
    CompletableFuture<ApiMessage> handle(Caller caller, ApiMessage request, short version) {
        var connection = connect(caller);
        var context =
                new RequestContext(
                        ApiKeys.forId(request.apiKey()), version, 0, caller.clientId(), connection);
        int requestBytes = request.size(new ObjectSerializationCache(), version);
        if (caller.throttlesItself() && request instanceof ProduceRequestData) {
            return CompletableFuture.completedFuture(request)
                    .thenComposeAsync(
                            _ -> produceWithoutDelay(context, connection, request, requestBytes),
                            loop);
        }
        return admit(connection, request, version)
                .thenComposeAsync(_ -> call(context, request), loop)
                .thenApplyAsync(this::withRecordsOnHeap, Futures.BACKGROUND_EXECUTOR)
                .thenComposeAsync(
                        response ->
                                throttle(response, connection.usage().end(request, requestBytes)),
                        loop);
    }

    /// Must run on the loop. The response has the throttle time.
    private CompletableFuture<ApiMessage> produceWithoutDelay(
            RequestContext context, CallerConnection connection, ApiMessage request, int bytes) {
        var usage = connection.usage();
        var _ =
                usage.begin(
                        connection.principal().getName(),
                        connection.clientId(),
                        request,
                        context.apiVersion());
        return call(context, request)
                .thenApplyAsync(
                        response -> {
                            if (response == null) {
                                throw authorizerNotReady();
                            }
                            long throttleMs =
                                    Math.min(usage.end(request, bytes), Integer.MAX_VALUE);
                            return ((ProduceResponseData) response)
                                    .setThrottleTimeMs((int) throttleMs);
                        },
                        loop);
    }

    /// The reader of a fetch waits itself, so that it can release its permit; see [ApiCall#send].
    private static CompletableFuture<ApiMessage> throttle(ApiMessage response, long throttleMs) {
        long delayMs = Math.min(throttleMs, THROTTLE_MS_MAX);
        return response instanceof FetchResponseData fetch
                ? CompletableFuture.completedFuture(fetch.setThrottleTimeMs((int) delayMs))
                : delay(delayMs).thenApply(_ -> response);
    }

    private CompletableFuture<Void> admit(
            CallerConnection connection, ApiMessage request, short version) {
        return CompletableFuture.supplyAsync(
                        () ->
                                connection
                                        .usage()
                                        .begin(
                                                connection.principal().getName(),
                                                connection.clientId(),
                                                request,
                                                version),
                        loop)
                .thenCompose(delayMs ->
                        delayMs == 0
                                ? delay(0)
                                : delay(delayMs)
                                        .thenCompose(_ -> admit(connection, request, version)));
    }

    static CompletableFuture<Void> delay(long delayMs) {
        return delayMs == 0
                ? CompletableFuture.completedFuture(null)
                : new CompletableFuture<Void>()
                        .completeOnTimeout(null, delayMs, TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("unchecked") // The API key determines the message classes.
    private CompletableFuture<ApiMessage> call(RequestContext context, ApiMessage request) {
        var handler =
                (RequestHandler<ApiMessage, ApiMessage>)
                        router.handler(request.apiKey()).orElseThrow();
        var time = context.connection().workTime();
        long startNanos = WorkTime.begin(time);
        try {
            return handler.handle(context, request)
                    .exceptionally(failure -> {
                        var mapped = RequestFailure.of(context.apiKey(), failure);
                        if (mapped.error() == Errors.UNKNOWN_SERVER_ERROR) {
                            throw new CompletionException(mapped.cause());
                        }
                        return handler.errorResponse(request, mapped.error(), mapped.message());
                    });
        } finally {
            if (startNanos != 0) {
                WorkTime.end(time, startNanos);
            }
        }
    }

    private ApiMessage withRecordsOnHeap(@Nullable ApiMessage response) {
        if (response == null) {
            throw authorizerNotReady();
        }
        if (response instanceof FetchResponseData fetch) {
            try {
                fetch.responses().forEach(topic -> topic.partitions().forEach(this::copyRecords));
            } finally {
                RecordPayload.releaseAll(fetch);
            }
        }
        return response;
    }

    private void copyRecords(FetchResponseData.PartitionData partition) {
        if (partition.records() instanceof RecordPayload payload) {
            var bytes =
                    new byte
                            [payload.sizeInBytes() > copiedBytesMax
                                    ? BatchLayout.HEADER_BYTES
                                    : payload.sizeInBytes()];
            payload.readFully(ByteBuffer.wrap(bytes));
            partition.setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)));
            payload.release();
        }
    }
}
