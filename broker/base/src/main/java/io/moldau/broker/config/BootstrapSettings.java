package io.moldau.broker.config;

import io.moldau.broker.config.definition.LogSettings;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.ConfigOp;
import java.util.ArrayList;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/// Derives the cluster-wide config of a new cluster from the static config of its first node.
@NullMarked
final class BootstrapSettings {
    private static final String MIN_ISR = LogSettings.MIN_INSYNC_REPLICAS.name();
    private static final String UNCLEAN = LogSettings.UNCLEAN_LEADER_ELECTION_ENABLE.name();

    private BootstrapSettings() {}

    /// Returns the command with which the first node of a cluster initializes
    /// [CommonSettings#ELECTION_SETTINGS]. Values that it does not set are left to the defaults.
    ///
    /// @param newNodes the number of nodes that bootstrap the cluster; 0 if it is restored
    static AlterConfigs command(BrokerConfig firstNode, ClusterImage image, int newNodes) {
        // In Kafka, writes were subject to the brokers' value, not the controller's.
        boolean isImported = image.kafkaImport().hasStarted();
        boolean setsMinIsr =
                firstNode.staticConfig().containsKey(MIN_ISR)
                        && !(isImported && firstNode.role() == NodeRole.CONTROLLER);
        var initialValues = new ArrayList<ConfigChange>();
        if (!isImported) {
            new TreeMap<>(ReplicationDefaults.initialEntries(newNodes, setsMinIsr, image))
                    .forEach((name, value) -> initialValues.add(ifAbsent(name, value)));
        }
        if (setsMinIsr) {
            int minIsr = firstNode.getInt(LogSettings.MIN_INSYNC_REPLICAS);
            initialValues.add(ifAbsent(MIN_ISR, Integer.toString(minIsr)));
            initialValues.addAll(ReplicationDefaults.chosenMark(image));
        }
        if (firstNode.getBoolean(LogSettings.UNCLEAN_LEADER_ELECTION_ENABLE)) {
            initialValues.add(ifAbsent(UNCLEAN, "true"));
        }
        return new AlterConfigs(CommonSettings.ALL_NODES, initialValues, false);
    }

    /// Sets a value only if it is absent. Subtracting nothing keeps an existing value and otherwise
    /// stores the fallback. Every version applies the command this way.
    private static ConfigChange ifAbsent(String name, String value) {
        return new ConfigChange(name, ConfigOp.SUBTRACT, "", value);
    }
}
