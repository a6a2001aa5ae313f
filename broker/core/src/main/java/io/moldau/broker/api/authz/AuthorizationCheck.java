package io.moldau.broker.api.authz;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/// Authorizes a request and builds the error response for whatever is denied.
///
/// @param <Q> the generated request class
/// @param <S> the generated response class
@FunctionalInterface
interface AuthorizationCheck<Q extends ApiMessage, S extends ApiMessage> {
    /// @param next the next check, or the handler. A check may pass it only part of `request` or
    ///   not call it at all, and may modify its response
    CompletableFuture<S> apply(
            AuthorizationContext<Q, S> context, Q request, Function<Q, CompletableFuture<S>> next);

    /// Returns a check that applies this check and then `other`.
    default AuthorizationCheck<Q, S> and(AuthorizationCheck<Q, S> other) {
        return (context, request, next) ->
                apply(context, request, allowed -> other.apply(context, allowed, next));
    }
}
