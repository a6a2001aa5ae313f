package io.moldau.broker.group;

import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Authorizes the topics that a regular expression matches, for the client of one heartbeat. Its
/// methods run on coordinator and network threads and must not block.
public interface TopicAuthorizer {
    /// For a node without an authorizer.
    TopicAuthorizer ALLOW_ALL =
            new TopicAuthorizer() {
                @Override
                public String principal() {
                    return "";
                }

                @Override
                public long aclVersion() {
                    return 0;
                }

                @Override
                public CompletableFuture<Set<String>> describable(Set<String> topics) {
                    return CompletableFuture.completedFuture(topics);
                }
            };

    String principal();

    /// Changes whenever earlier results of [#describable] must not be used any longer.
    long aclVersion();

    /// Those of `topics` on which the client has DESCRIBE. Fails if the authorizer cannot decide.
    CompletableFuture<Set<String>> describable(Set<String> topics);
}
