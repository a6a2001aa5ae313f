package io.moldau.broker.app;

import io.moldau.broker.shard.Shard;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand.ForgetTokens;
import io.moldau.quorum.MetadataQuorum;

/// Removes expired delegation tokens from the metadata. Authentication rejects an expired token
/// even before it is removed.
final class TokenSweep {
    private final MetadataQuorum quorum;
    private final int self;
    private final Clock clock;

    private TokenSweep(MetadataQuorum quorum, int self, Clock clock) {
        this.quorum = quorum;
        this.self = self;
        this.clock = clock;
    }

    /// Schedules a periodic check, which runs until `shard` stops.
    static void begin(MetadataQuorum quorum, int self, long pauseMs, Shard shard, Clock clock) {
        shard.repeat(() -> pauseMs, new TokenSweep(quorum, self, clock)::sweep);
    }

    /// Only the controller submits the removal.
    private void sweep() {
        var image = quorum.image();
        long nowMs = clock.wallMs();
        if (image.controllerId() == self
                && image.tokens().values().stream().anyMatch(token -> token.hasExpired(nowMs))) {
            var _ = quorum.submit(new ForgetTokens(nowMs));
        }
    }
}
