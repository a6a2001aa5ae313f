package io.moldau.benchmarks.quorum;

import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.controller.ControllerSettings;
import io.moldau.quorum.controller.HealthSettings;
import org.jspecify.annotations.NullMarked;

/// The default timeouts of a node, multiplied by a factor. A node that gets a hundredth of two
/// cores can need longer to respond than the defaults allow.
@NullMarked
record NodeTimeouts(int factor) {
    QuorumConfig.Timeouts quorum() {
        var defaults = QuorumConfig.Timeouts.DEFAULTS;
        return new QuorumConfig.Timeouts(
                factor * defaults.electionMs(), factor * defaults.stallMs());
    }

    ControllerSettings controller() {
        var defaults = ControllerSettings.DEFAULTS;
        var health = defaults.health();
        return new ControllerSettings(
                factor * defaults.sessionTimeoutMs(),
                defaults.reconnectGraceMs(),
                defaults.replaceVoterAfterMs(),
                defaults.autoRebalance(),
                defaults.rebalanceIntervalMs(),
                defaults.offsetsReplicationFactor(),
                defaults.transactionsReplicationFactor(),
                defaults.finalizeAfterMs(),
                factor * defaults.recoveryTimeoutMs(),
                new HealthSettings(
                        factor * health.stallTimeoutMs(),
                        factor * health.slowThresholdMs(),
                        health.recoveryMs(),
                        health.slowSyncMs()));
    }
}
