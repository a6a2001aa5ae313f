package io.moldau.broker.group;

import java.util.concurrent.CompletableFuture;

/// A [Caller] that receives its response through a future.
final class FutureCaller<A extends GroupResponse> implements Caller {
    private final Class<A> type;
    private final CompletableFuture<A> response = new CompletableFuture<>();

    FutureCaller(Class<A> type) {
        this.type = type;
    }

    CompletableFuture<A> response() {
        return response;
    }

    void complete(GroupResponse result) {
        response.complete(type.cast(result));
    }

    /// Fails the request, so that the client retries later or at another coordinator.
    void fail(Throwable cause) {
        response.completeExceptionally(cause);
    }
}
