package io.moldau.broker.app;

import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand.RemoveExpiredTokens;
import io.moldau.quorum.MetadataQuorum;

/// Removes expired delegation tokens from the metadata. Authentication rejects an expired token
/// even before it is removed.
record ExpiredTokenRemover(MetadataQuorum quorum, int nodeId, Clock clock) {
    /// Only the controller submits the removal.
    void removeExpired() {
        var image = quorum.image();
        long nowMs = clock.wallMs();
        if (image.controllerId() == nodeId
                && image.tokens().values().stream().anyMatch(token -> token.hasExpired(nowMs))) {
            var _ = quorum.submit(new RemoveExpiredTokens(nowMs));
        }
    }
}
