package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.internode.PeerPlan;

/// What a node decides from its settings and directories before it writes or binds anything. The
/// start and `moldau check` share it, so that they cannot disagree.
public record StartPlan(DataInspection data, ClusterPlan cluster, PeerPlan peers) {
    /// @throws StartupException if the directories are rejected
    /// @throws InvalidSettingException if the settings give no cluster, or leave its port open
    public static StartPlan of(BrokerConfig config) {
        var data = DataInspection.of(config);
        var cluster = ClusterPlan.of(config);
        return new StartPlan(data, cluster, PeerPort.plan(cluster.config()));
    }
}
