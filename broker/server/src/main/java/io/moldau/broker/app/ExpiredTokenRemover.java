package io.moldau.broker.app;

import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand.RemoveExpiredTokens;
import io.moldau.quorum.MetadataQuorum;

/// Removes expired delegation tokens from the metadata. Authentication rejects an expired token
/// even before it is removed.
final class ExpiredTokenRemover {
    private final MetadataQuorum quorum;
    private final int nodeId;
    private final Clock clock;

    private ExpiredTokenRemover(MetadataQuorum quorum, int nodeId, Clock clock) {
        this.quorum = quorum;
        this.nodeId = nodeId;
        this.clock = clock;
    }

    /// Schedules a periodic check, which runs until `shard` stops.
    static void start(
            MetadataQuorum quorum, int nodeId, long intervalMs, Shard shard, Clock clock) {
        shard.repeat(
                () -> intervalMs, new ExpiredTokenRemover(quorum, nodeId, clock)::removeExpired);
    }

    /// Only the controller submits the removal.
    private void removeExpired() {
        var image = quorum.image();
        long nowMs = clock.wallMs();
        if (image.controllerId() == nodeId
                && image.tokens().values().stream().anyMatch(token -> token.hasExpired(nowMs))) {
            var _ = quorum.submit(new RemoveExpiredTokens(nowMs));
        }
    }
}
