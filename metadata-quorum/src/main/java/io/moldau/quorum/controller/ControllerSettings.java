package io.moldau.quorum.controller;

/// The controller's timeouts and policies.
///
/// @param sessionTimeoutMs `broker.session.timeout.ms`: the time without heartbeats after which a
///   node is fenced
/// @param reconnectGraceMs how long a node may take to open a new session after its session has
///   failed, if its port still accepts connections
/// @param replaceVoterAfterMs `quorum.voter.replace.after.ms`: how long a voter may be offline
///   before it is replaced
/// @param autoRebalance `auto.leader.rebalance.enable`
/// @param rebalanceIntervalMs `leader.imbalance.check.interval.seconds`
/// @param offsetsReplicationFactor `offsets.topic.replication.factor`: the target for
///   `__consumer_offsets` as nodes join
/// @param transactionsReplicationFactor `transaction.state.log.replication.factor`: the target for
///   `__transaction_state`
/// @param finalizeAfterMs `cluster.upgrade.finalize.after.ms`: how long all nodes must have
///   supported a feature level before it is finalized; -1 leaves finalization to an operator
/// @param recoveryTimeoutMs `unclean.recovery.timeout.ms`: how long an election that compares logs
///   waits for the replicas that have not answered
public record ControllerSettings(
        long sessionTimeoutMs,
        long reconnectGraceMs,
        long replaceVoterAfterMs,
        boolean autoRebalance,
        long rebalanceIntervalMs,
        int offsetsReplicationFactor,
        int transactionsReplicationFactor,
        long finalizeAfterMs,
        long recoveryTimeoutMs,
        HealthSettings health) {
    public static final ControllerSettings DEFAULTS =
            new ControllerSettings(
                    2000,
                    500,
                    600_000,
                    true,
                    300_000,
                    3,
                    3,
                    86_400_000,
                    10_000,
                    HealthSettings.DEFAULTS);
}
