package io.moldau.broker.group;

import java.util.concurrent.CompletableFuture;

/// A [Caller] that receives its response through a future.
final class Call<A extends GroupAnswer> implements Caller {
    private final Class<A> type;
    private final CompletableFuture<A> answer = new CompletableFuture<>();

    Call(Class<A> type) {
        this.type = type;
    }

    CompletableFuture<A> answer() {
        return answer;
    }

    void complete(GroupAnswer given) {
        answer.complete(type.cast(given));
    }

    /// Fails the request, so that the client retries later or at another coordinator.
    void fail(Throwable why) {
        answer.completeExceptionally(why);
    }
}
