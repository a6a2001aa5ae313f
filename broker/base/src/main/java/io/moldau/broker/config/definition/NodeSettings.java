package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.optionalString;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the settings for a node's identity, role, data directories and plug-in path.
public final class NodeSettings {
    public static final Setting NODE_ID =
            ofInt(
                            "node.id",
                            -1,
                            "The id of this node, unique in its cluster. With -1, the"
                                    + " cluster assigns an id, which the node keeps across"
                                    + " restarts.")
                    .withValidator(Range.atLeast(-1));
    public static final Setting PROCESS_ROLES =
            withoutDefault(
                            "process.roles",
                            ConfigDef.Type.LIST,
                            "The roles of this node; both if not set. A node with only"
                                    + " broker hosts partitions, and never bootstraps a cluster"
                                    + " or becomes a voter. A node with only controller votes"
                                    + " in the metadata quorum, hosts no partitions and has no"
                                    + " client listener.")
                    .withValidator(ConfigDef.ValidList.in("broker", "controller"));
    public static final Setting CONTROLLER_QUORUM_VOTERS =
            ofList(
                    "controller.quorum.voters",
                    "",
                    "All controllers, as ID@HOST:PORT separated by commas. They bootstrap"
                            + " one cluster, with the controller listener as the inter-node"
                            + " port, and brokers join it. cluster.join takes precedence.");
    public static final Setting CONTROLLER_QUORUM_BOOTSTRAP_SERVERS =
            ofList(
                    "controller.quorum.bootstrap.servers",
                    "",
                    "Some or all controllers, as HOST:PORT separated by commas; used like"
                            + " controller.quorum.voters if that is not set. A controller that"
                            + " lists only itself bootstraps the cluster.");
    public static final Setting BROKER_RACK =
            optionalString(
                    "broker.rack",
                    "The rack or availability zone of this node. The replicas of a"
                            + " partition are spread across racks.");
    public static final Setting BROKER_RACK_REQUIRED =
            ofBoolean(
                    "broker.rack.required",
                    false,
                    "Whether a new node refuses to start if broker.rack is empty, as when it comes"
                            + " from a label that is missing. A node that already has data starts,"
                            + " and logs a warning.");
    public static final Setting MOLDAU_CLUSTER_ID =
            optionalString(
                    "moldau.cluster.id",
                    "The id of a new cluster; if not set, a random id is generated. A node"
                            + " does not start if its data belongs to a cluster with a"
                            + " different id. CLUSTER_ID also sets it.");
    public static final String KAFKA_LOG_DIR = "/tmp/kafka-logs";
    public static final Setting LOG_DIR =
            ofList(
                    "log.dir",
                    KAFKA_LOG_DIR,
                    "The data directory, if log.dirs is not set. If neither is set, the directory is ~/.local/share/moldau or that of the package. Kafka's default applies only if it holds a node, and in the container image.");
    public static final Setting LOG_DIRS =
            withoutDefault(
                    "log.dirs",
                    ConfigDef.Type.LIST,
                    "The data directories for partition logs, separated by commas. Each"
                            + " replica is stored in one of them.");
    public static final Setting METADATA_LOG_DIR =
            optionalString(
                    "metadata.log.dir",
                    "The directory for the log and snapshots of the metadata quorum; the"
                            + " first of log.dirs if not set.");
    public static final Setting PLUGIN_PATH =
            withoutDefault(
                    "plugin.path",
                    ConfigDef.Type.LIST,
                    "Jars, or directories of jars, with the classes that settings name:"
                            + " authorizers, policies, callback handlers and other Kafka"
                            + " plug-ins. The CLASSPATH environment variable is searched"
                            + " first.");

    public static final List<Setting> ALL =
            List.of(
                    NODE_ID,
                    ofInt(
                                    "broker.id",
                                    -1,
                                    "The older name of node.id. If both are set, they must be"
                                            + " equal.")
                            .withValidator(Range.atLeast(-1)),
                    PROCESS_ROLES,
                    CONTROLLER_QUORUM_VOTERS,
                    CONTROLLER_QUORUM_BOOTSTRAP_SERVERS,
                    BROKER_RACK,
                    BROKER_RACK_REQUIRED,
                    MOLDAU_CLUSTER_ID,
                    LOG_DIR,
                    LOG_DIRS,
                    METADATA_LOG_DIR,
                    PLUGIN_PATH);

    private NodeSettings() {}
}
