package io.moldau.broker.guard;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/// Authorizes a request and builds the error response for whatever is denied.
///
/// @param <Q> the generated request class
/// @param <S> the generated response class
@FunctionalInterface
interface Check<Q extends ApiMessage, S extends ApiMessage> {
    /// @param next the next check, or the handler. A check may pass it only part of `request` or
    ///     not call it at all, and may modify its response
    CompletableFuture<S> apply(Call<Q, S> call, Q request, Function<Q, CompletableFuture<S>> next);

    /// Returns a check that applies this check and then `other`.
    default Check<Q, S> and(Check<Q, S> other) {
        return (call, request, next) -> apply(call, request, rest -> other.apply(call, rest, next));
    }
}
