package io.moldau.broker.api;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Decides which topics a client may fetch from.
@FunctionalInterface
public interface ReadableTopics {
    /// Allows every topic; used when no authorizer is configured.
    ReadableTopics ALL = (_, _) -> true;

    boolean contains(RequestContext context, String topic);

    /// Resolves the authorization decisions that may block, once for each fetch.
    ///
    /// @param topics the names of the topics to fetch from
    /// @return the instance whose [#contains] applies to this fetch
    default CompletableFuture<ReadableTopics> prepare(
            RequestContext context, Supplier<Set<String>> topics) {
        return CompletableFuture.completedFuture(this);
    }
}
