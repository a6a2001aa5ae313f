package io.moldau.broker.app;

import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand.RemoveExpiredTokens;
import io.moldau.quorum.MetadataQuorum;

/// Removes expired delegation tokens from the metadata. Authentication rejects an expired token
/// even before it is removed.
record ExpiredTokenRemover(MetadataQuorum quorum, Clock clock) {
    /// Only the controller submits the removal.
    void removeExpired() {
        var role = quorum.controllerRole();
        long nowMs = clock.wallMs();
        if (role.isPresent()
                && quorum.image().tokens().values().stream()
                        .anyMatch(token -> token.hasExpired(nowMs))) {
            var _ = quorum.submit(role.get(), new RemoveExpiredTokens(nowMs));
        }
    }
}
