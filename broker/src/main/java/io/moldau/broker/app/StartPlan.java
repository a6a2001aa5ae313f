package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.internode.PeerProtectionPlan;

/// The decisions that a node derives from its settings and directories before it writes or binds
/// anything. Startup and `moldau check` share this class, so that they cannot disagree.
public record StartPlan(DataInspection data, ClusterPlan cluster, PeerProtectionPlan peers) {
    /// @throws StartupException if the directories are rejected
    /// @throws InvalidSettingException if the node can neither bootstrap nor join a cluster, or if
    ///   the port between nodes would lack the required protection
    public static StartPlan of(BrokerConfig config) {
        var data = DataInspection.of(config);
        var cluster = ClusterPlan.of(config);
        return new StartPlan(data, cluster, PeerPort.plan(cluster.config()));
    }
}
