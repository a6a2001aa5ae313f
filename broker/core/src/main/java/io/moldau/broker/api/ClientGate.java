package io.moldau.broker.api;

import io.moldau.proto.backup.BackupCall;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Closes the connection instead of handling a request while the node's metadata is not fit to
/// serve it. The client then tries another node.
public final class ClientGate<Q extends ApiMessage, S extends ApiMessage>
        extends DelegatingHandler<Q, S> {
    private static final Set<ApiKeys> ALWAYS_SERVED =
            EnumSet.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE);

    /// The requests that the clients of the node's remaining partitions need.
    private static final Set<ApiKeys> SERVED_WHILE_STALE =
            EnumSet.of(
                    ApiKeys.PRODUCE,
                    ApiKeys.FETCH,
                    ApiKeys.LIST_OFFSETS,
                    ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                    ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
                    ApiKeys.PUSH_TELEMETRY);

    private final BooleanSupplier isStale;
    private final BooleanSupplier isRestoring;
    private final BooleanSupplier isCreatingUsers;

    private ClientGate(
            RequestHandler<Q, S> handler,
            BooleanSupplier isStale,
            BooleanSupplier isRestoring,
            BooleanSupplier isCreatingUsers) {
        super(handler);
        this.isStale = SERVED_WHILE_STALE.contains(handler.key()) ? () -> false : isStale;
        this.isRestoring = isRestoring;
        this.isCreatingUsers = isCreatingUsers;
    }

    /// @param isStale whether the node cannot apply metadata, so that a response would be stale or
    ///   would never come
    /// @param isRestoring whether the cluster is being restored or bootstrapped, so that topics,
    ///   ACLs or nodes may be missing
    /// @param isCreatingUsers whether the users that the node was started with may be missing
    public static RequestRouter wrap(
            RequestRouter router,
            BooleanSupplier isStale,
            BooleanSupplier isRestoring,
            BooleanSupplier isCreatingUsers) {
        return new RequestRouter(
                router.handlers().stream()
                        .<RequestHandler<?, ?>>map(handler ->
                                ALWAYS_SERVED.contains(handler.key())
                                        ? handler
                                        : new ClientGate<>(
                                                handler, isStale, isRestoring, isCreatingUsers))
                        .toList());
    }

    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        if (request instanceof SaslAuthenticateRequestData) {
            boolean mayLackUser = isRestoring.getAsBoolean() || isCreatingUsers.getAsBoolean();
            var response = handler.handle(context, request);
            return mayLackUser ? response.thenApply(ClientGate::hideFailedLogin) : response;
        }
        return isStale.getAsBoolean() || (isRestoring.getAsBoolean() && !isBackupCall(request))
                ? CompletableFuture.completedFuture(null)
                : handler.handle(context, request);
    }

    /// The user may not be restored or created yet, and clients do not retry after this error.
    private static <S> @Nullable S hideFailedLogin(@Nullable S response) {
        return response instanceof SaslAuthenticateResponseData login
                        && login.errorCode() == Errors.SASL_AUTHENTICATION_FAILED.code()
                ? null
                : response;
    }

    private static boolean isBackupCall(ApiMessage request) {
        return request instanceof EnvelopeRequestData envelope
                && EnvelopePayload.of(envelope).request() instanceof BackupCall;
    }
}
