package io.moldau.broker.api;

import io.moldau.metadata.Acls;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.UserImage;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Decides which topics a client may fetch from.
@FunctionalInterface
public interface ReadableTopics {
    /// Allows every topic; used when no authorizer is configured.
    ReadableTopics ALL = (_, _) -> true;

    boolean contains(RequestContext context, String topic);

    /// Returns true if a fetch that was authorized with `acls` and `users` must be authorized
    /// again.
    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    default boolean mayHaveChanged(Acls acls, Map<String, UserImage> users, ClusterImage current) {
        return acls != current.acls() || users != current.users();
    }

    /// Resolves the authorization decisions that may block, once for each fetch.
    ///
    /// @param topics the names of the topics to fetch from
    /// @return the instance whose [#contains] applies to this fetch
    default CompletableFuture<ReadableTopics> prepare(
            RequestContext context, Supplier<Set<String>> topics) {
        return CompletableFuture.completedFuture(this);
    }
}
