package io.moldau.broker.config;

import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.config.definition.NodeSettings;
import io.moldau.broker.setting.InvalidSettingException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The id, the role and the listeners that the settings give this node.
///
/// @param listeners the client listeners; empty on a controller-only node
@NullMarked
record ConfiguredNode(SettingValues settings, List<ListenerSpec> listeners) {
    /// Returns the node id, or -1 if the cluster has yet to assign one.
    int nodeId() {
        return settings.getInt(NodeSettings.NODE_ID);
    }

    /// Returns the effective role. A node with a client listener is always a broker, because
    /// earlier releases placed partitions on such a node even with `process.roles=controller`.
    NodeRole role() {
        NodeRole role = NodeRole.of(settings.getList(NodeSettings.PROCESS_ROLES));
        return role == NodeRole.CONTROLLER && !listeners.isEmpty() ? NodeRole.COMBINED : role;
    }

    /// Returns the entries of `listeners` that are in `controller.listener.names`, in that order.
    List<ListenerSpec> controllerListeners() {
        return ListenerParser.readControllers(settings);
    }

    /// Returns the listener whose host is the default for the inter-node port. It ignores
    /// `security.inter.broker.protocol`, so that an upgrade keeps the node's address.
    ListenerSpec addressListener() {
        if (listeners.isEmpty()) {
            return controllerListeners().getFirst();
        }
        Optional<String> name = settings.find(NetworkSettings.INTER_BROKER_LISTENER_NAME);
        return listeners.stream()
                .filter(spec -> name.isEmpty() || spec.name().equalsIgnoreCase(name.get()))
                .findFirst()
                .orElseThrow(() ->
                        new InvalidSettingException(
                                "inter.broker.listener.name cannot be "
                                        + name.orElse("")
                                        + ": listeners has no listener with that name."));
    }
}
