package io.moldau.broker.api.security;

import io.moldau.broker.api.RequestContext;
import io.moldau.metadata.MetadataCommand.SecurityCommand;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/// Submits a client's change of a user or an ACL.
@NullMarked
@FunctionalInterface
public interface AccessChanges {
    /// An accepted change completes when every live node has applied it.
    CompletableFuture<Outcome> submit(RequestContext client, SecurityCommand change);
}
