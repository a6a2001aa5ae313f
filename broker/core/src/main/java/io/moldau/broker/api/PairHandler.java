package io.moldau.broker.api;

import io.moldau.broker.client.StandbyAccess;
import io.moldau.broker.pair.WriteGate;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PairRole;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/// Moves the clients of a pair from a cluster that is not its primary to the one that is.
///
/// To an application, the cluster looks stopped: its connections are closed, already at
/// ApiVersions. It then finds the primary among its bootstrap servers, as it must after a disaster.
/// No client is sent to an address that it was not configured with, and none learns the leader
/// epochs of a standby, which would make the primary's look stale.
///
/// [Administrators][StandbyAccess] are served. They do not move to the other cluster, so their
/// writes get an error that they do not retry. That only explains the fence, and does not enforce
/// it.
@NullMarked
public final class PairHandler<Q extends ApiMessage, S extends ApiMessage>
        extends DelegatingHandler<Q, S> {
    private static final short TAGGED_API_VERSIONS = 3;

    private final Supplier<ClusterImage> image;
    private final WriteGate gate;

    private PairHandler(
            RequestHandler<Q, S> handler, Supplier<ClusterImage> image, WriteGate gate) {
        super(handler);
        this.image = image;
        this.gate = gate;
    }

    public static List<RequestHandler<?, ?>> wrap(
            List<RequestHandler<?, ?>> handlers, Supplier<ClusterImage> image, WriteGate gate) {
        return handlers.stream()
                .<RequestHandler<?, ?>>map(handler -> new PairHandler<>(handler, image, gate))
                .toList();
    }

    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        var link = image.get().links().pairLink();
        if (link == null || isLoginWithoutClientId(context)) {
            return handler.handle(context, request);
        }
        if (gate.isPrimary(link)) {
            var response = handler.handle(context, request);
            return isOfMember(request) ? response.thenApply(PairHandler::withRejoin) : response;
        }
        if (!isServed(context.clientId(), link)) {
            return disconnect(context, link);
        }
        boolean isWrite = isRetriedWrite(request);
        var refusal = isWrite || asksForRole(context) ? gate.check(link) : null;
        if (refusal == null || refusal.isBrief()) {
            return handler.handle(context, request);
        }
        if (isWrite) {
            return CompletableFuture.completedFuture(
                    errorResponse(request, Errors.POLICY_VIOLATION, refusal.message()));
        }
        return handler.handle(context, request)
                .thenApply(response -> {
                    if (response instanceof ApiVersionsResponseData versions) {
                        StandbyAccess.addRefusal(versions, refusal.message());
                    }
                    return response;
                });
    }

    private static boolean isOfMember(ApiMessage request) {
        return switch (request) {
            case ConsumerGroupHeartbeatRequestData heartbeat -> heartbeat.memberEpoch() > 0;
            case ShareGroupHeartbeatRequestData heartbeat -> heartbeat.memberEpoch() > 0;
            case StreamsGroupHeartbeatRequestData heartbeat -> heartbeat.memberEpoch() > 0;
            default -> false;
        };
    }

    /// A member that comes from the other cluster finds no group, which is fatal in Java.
    private static <S> S withRejoin(S response) {
        short notFound = Errors.GROUP_ID_NOT_FOUND.code();
        short unknown = Errors.UNKNOWN_MEMBER_ID.code();
        if (response instanceof ConsumerGroupHeartbeatResponseData consumer
                && consumer.errorCode() == notFound) {
            consumer.setErrorCode(unknown);
        } else if (response instanceof ShareGroupHeartbeatResponseData share
                && share.errorCode() == notFound) {
            share.setErrorCode(unknown);
        } else if (response instanceof StreamsGroupHeartbeatResponseData streams
                && streams.errorCode() == notFound) {
            streams.setErrorCode(unknown);
        }
        return response;
    }

    /// Only a standby receives the primary's new records.
    private static boolean isServed(String clientId, Link link) {
        return StandbyAccess.isAdministrator(clientId)
                || (StandbyAccess.isReader(clientId) && Pairs.is(link, PairRole.STANDBY));
    }

    private CompletableFuture<S> disconnect(RequestContext context, Link link) {
        RepetitionLimiter.atInfo(
                        LoggerFactory.getLogger(PairHandler.class),
                        "disconnecting an application: this cluster is not the primary; to read it, use a client.id that begins with moldau-",
                        context.clientId())
                .addKeyValue("link", link.getName())
                .addKeyValue("clientId", context.clientId())
                .addKeyValue("client", context.connection().clientAddress())
                .log();
        context.connection().close();
        return CompletableFuture.completedFuture(null);
    }

    /// Returns true if the fence would reject the request with a retriable error.
    private boolean isRetriedWrite(Q request) {
        return switch (key()) {
            case PRODUCE -> ((ProduceRequestData) request).acks() != 0;
            case INIT_PRODUCER_ID ->
                    ((InitProducerIdRequestData) request).transactionalId() != null;
            case OFFSET_COMMIT,
                    JOIN_GROUP,
                    CONSUMER_GROUP_HEARTBEAT,
                    SHARE_GROUP_HEARTBEAT,
                    STREAMS_GROUP_HEARTBEAT ->
                    true;
            default -> false;
        };
    }

    /// The explanation has the primary's address, so it needs a login.
    private static boolean asksForRole(RequestContext context) {
        return context.apiKey() == ApiKeys.API_VERSIONS
                && context.apiVersion() >= TAGGED_API_VERSIONS
                && hasLoggedIn(context);
    }

    /// Java's admin client sends its default ID only after the login, and a token after
    /// SaslHandshake v0 has no header. The next request decides.
    private boolean isLoginWithoutClientId(RequestContext context) {
        return context.clientId().isEmpty()
                && (key() == ApiKeys.SASL_HANDSHAKE
                        || key() == ApiKeys.SASL_AUTHENTICATE
                        || (key() == ApiKeys.API_VERSIONS && !hasLoggedIn(context)));
    }

    private static boolean hasLoggedIn(RequestContext context) {
        return context.connection()
                .saslAuthenticator()
                .map(login -> login.isAuthenticated())
                .orElse(true);
    }
}
