package io.moldau.quorum.controller;

/// The deadlines by which the controller finds impaired nodes and data directories.
///
/// @param stallTimeoutMs `broker.stall.timeout.ms`: the time without progress after which metadata
///   or a data directory is stalled; -1 disables all impairments
/// @param slowThresholdMs `broker.slow.threshold.ms`: the shortest delay that counts toward being
///   slow; must exceed the heartbeat interval
/// @param recoveryMs `broker.recovery.time.ms`: the time without delays after which a first
///   impairment ends
/// @param slowSyncMs `broker.slow.sync.threshold.ms`: the shortest sync time that can be slow
public record HealthSettings(
        long stallTimeoutMs, long slowThresholdMs, long recoveryMs, long slowSyncMs) {
    public static final HealthSettings DEFAULTS = new HealthSettings(2500, 400, 10_000, 20);

    boolean isEnabled() {
        return stallTimeoutMs > 0;
    }

    /// Returns the period over which delays are added up.
    long windowMs() {
        return 3 * stallTimeoutMs;
    }

    /// Returns the delay that is not yet a stall, but may become one.
    long longDelayMs() {
        return stallTimeoutMs / 2;
    }
}
