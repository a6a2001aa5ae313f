package io.moldau.broker.config;

import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.NodeSettings;
import io.moldau.broker.config.definition.SettingTable;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Decides from the settings alone whether a node that does not belong to a cluster yet may start.
///
/// These checks apply to a node with an empty data directory. A node that already has metadata
/// opens it in any case.
public final class ClusterRequirements {
    private static final String ZOOKEEPER = "zookeeper.connect";

    private ClusterRequirements() {}

    /// Returns the Kafka settings that imply other nodes, as text for a message. Empty if there are
    /// none, or if `cluster.join` is set, which takes precedence over them.
    public static Optional<String> impliedBy(BrokerConfig config) {
        if (!config.getList(ClusterSettings.JOIN).isEmpty()) {
            return Optional.empty();
        }
        var controllers = ControllerAddresses.of(config);
        if (controllers.isPresent()) {
            return controllers
                    .filter(named -> !named.namesOnlySelf(config.node()))
                    .map(named -> text(named.setting(), config));
        }
        if (config.role() == NodeRole.BROKER) {
            return Optional.of(text(NodeRole.SETTING, config));
        }
        return config.originals().getOrDefault(ZOOKEEPER, "").isBlank()
                ? Optional.empty()
                : replicatedSetting(config).map(setting -> ZOOKEEPER + " with " + setting);
    }

    /// Returns the first configured setting that needs more than one broker.
    private static Optional<String> replicatedSetting(BrokerConfig config) {
        return new TreeMap<>(config.originals())
                .entrySet().stream()
                        .filter(ClusterRequirements::needsSeveralBrokers)
                        .map(setting -> setting.getKey() + "=" + setting.getValue())
                        .findFirst();
    }

    private static boolean needsSeveralBrokers(Map.Entry<String, String> setting) {
        String name = setting.getKey();
        boolean countsReplicas =
                name.endsWith(".replication.factor")
                        || name.endsWith(".min.isr")
                        || name.equals("min.insync.replicas");
        return countsReplicas
                && setting.getValue().matches("\\+?\\d{1,9}")
                && Integer.parseInt(setting.getValue()) > 1;
    }

    /// Returns the reason why a node with an empty data directory must not start; empty if it may.
    public static Optional<String> rejection(BrokerConfig config) {
        return clientListenerOnController(config)
                .or(() -> roleContradictsVoters(config))
                .or(() -> noPeers(config));
    }

    private static Optional<String> clientListenerOnController(BrokerConfig config) {
        boolean controllerOnly =
                NodeRole.of(config.getList(NodeSettings.PROCESS_ROLES)) == NodeRole.CONTROLLER;
        return controllerOnly && !config.listeners().isEmpty()
                ? Optional.of(
                        ("process.roles=controller allows no client listener, but listeners has %s,"
                                        + " which controller.listener.names does not name; remove"
                                        + " that listener, or set process.roles=broker,controller.")
                                .formatted(config.listeners().getFirst().name()))
                : Optional.empty();
    }

    private static Optional<String> roleContradictsVoters(BrokerConfig config) {
        if (!config.cluster().joinSetting().equals(ControllerAddresses.VOTERS)
                || config.getList(NodeSettings.PROCESS_ROLES).isEmpty()
                || config.nodeId() < 0) {
            return Optional.empty();
        }
        boolean listed =
                ControllerAddresses.of(config).orElseThrow().voters().containsKey(config.nodeId());
        if (listed != (config.role() == NodeRole.BROKER)) {
            return Optional.empty();
        }
        return Optional.of(
                "%s %s node.id=%s, which contradicts %s; correct one of the three settings."
                        .formatted(
                                text(ControllerAddresses.VOTERS, config),
                                listed ? "names" : "does not name",
                                config.nodeId(),
                                text(NodeRole.SETTING, config)));
    }

    private static Optional<String> noPeers(BrokerConfig config) {
        if (!config.cluster().join().isEmpty()) {
            return Optional.empty();
        }
        String remedy =
                config.role() == NodeRole.BROKER
                        ? "set controller.quorum.bootstrap.servers or MOLDAU_JOIN to the addresses"
                                + " of the controllers, or set ignored.settings=process.roles"
                        : "Moldau does not use ZooKeeper, so set MOLDAU_JOIN (cluster.join) to the"
                                + " host names of all brokers, as in"
                                + " MOLDAU_JOIN=kafka1,kafka2,kafka3, or set"
                                + " ignored.settings=zookeeper.connect";
        return impliedBy(config)
                .map(settings ->
                        ("%s means that this node is one of several, but no setting says where the"
                                        + " others are: %s to run a cluster of one.")
                                .formatted(settings, remedy));
    }

    private static String text(String name, BrokerConfig config) {
        return name + "=" + String.join(",", config.getList(SettingTable.require(name)));
    }
}
