package io.moldau.broker.config;

import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.SchemaRegistrySettings;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Rejects settings that give one port to two servers of a node. A port that is open only by
/// default is not checked, because the node starts without it.
@NullMarked
final class PortConflicts {
    private final Map<String, HostPort> addressesByUser = new LinkedHashMap<>();

    private PortConflicts() {}

    /// @throws InvalidSettingException if two addresses overlap
    static void check(BrokerConfig config) {
        var ports = new PortConflicts();
        for (var listener : config.listeners()) {
            ports.add(
                    "the listener " + listener.name(),
                    new HostPort(listener.host(), listener.port()));
        }
        var cluster = config.cluster();
        if (config.find(ClusterSettings.LISTEN).isPresent()) {
            ports.add(ClusterSettings.LISTEN.name(), cluster.listen());
        } else if (cluster.listenRequired()) {
            ports.addressesByUser.put("the port between nodes", cluster.listen());
        }
        if (cluster.adminRequired()) {
            cluster.admin()
                    .ifPresent(admin -> ports.add(ClusterSettings.ADMIN_LISTEN.name(), admin));
        }
        RegistryEndpoint.addressIn(config)
                .ifPresent(registry -> ports.add(SchemaRegistrySettings.LISTEN.name(), registry));
    }

    private void add(String user, HostPort address) {
        addressesByUser.forEach((other, taken) -> {
            if (address.port() != 0
                    && address.port() == taken.port()
                    && overlap(address.host(), taken.host())) {
                throw new InvalidSettingException(
                        "%s has port %s, which %s also uses; give each its own port."
                                .formatted(user, address.port(), other));
            }
        });
        addressesByUser.put(user, address);
    }

    /// Returns true if a port cannot be bound on both hosts.
    static boolean overlap(String host, String other) {
        return HostPort.isWildcard(host)
                || HostPort.isWildcard(other)
                || host.equalsIgnoreCase(other);
    }
}
