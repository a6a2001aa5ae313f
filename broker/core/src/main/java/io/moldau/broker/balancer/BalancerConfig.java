package io.moldau.broker.balancer;

import static io.moldau.broker.config.definition.BalancerSettingDefinitions.DISK_LIMIT;
import static io.moldau.broker.config.definition.BalancerSettingDefinitions.ENABLE;
import static io.moldau.broker.config.definition.BalancerSettingDefinitions.INTERVAL;
import static io.moldau.broker.config.definition.BalancerSettingDefinitions.MOVES_PER_NODE;
import static io.moldau.broker.config.definition.BalancerSettingDefinitions.RESTORE_AFTER;
import static io.moldau.broker.config.definition.BalancerSettingDefinitions.THROTTLE;
import static io.moldau.broker.config.definition.BalancerSettingDefinitions.TOLERANCE_BYTES;
import static io.moldau.broker.config.definition.BalancerSettingDefinitions.TOLERANCE_PERCENT;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.quorum.balancer.BalancerSettings;
import io.moldau.quorum.balancer.plan.Thresholds;

/// Reads the balancer's settings.
public final class BalancerConfig {
    private BalancerConfig() {}

    public static BalancerSettings read(BrokerConfig config) {
        return new BalancerSettings(
                config.findBoolean(ENABLE),
                config.getBoolean(ClusterSettings.AUTO_LEADER_REBALANCE_ENABLE),
                config.getLong(RESTORE_AFTER),
                config.getLong(INTERVAL),
                config.getInt(MOVES_PER_NODE),
                config.getLong(THROTTLE),
                new Thresholds(
                        config.getInt(TOLERANCE_PERCENT),
                        config.getLong(TOLERANCE_BYTES),
                        config.getInt(DISK_LIMIT)));
    }
}
