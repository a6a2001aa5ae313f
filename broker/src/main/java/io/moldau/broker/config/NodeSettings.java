package io.moldau.broker.config;

import static io.moldau.broker.config.Setting.ofInt;
import static io.moldau.broker.config.Setting.ofType;
import static io.moldau.broker.config.Setting.unset;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Who this node is and where it keeps its data.
final class NodeSettings {
    static final List<Setting> ALL =
            List.of(
                    ofInt(
                                    "node.id",
                                    -1,
                                    "This node's number in its cluster; -1 lets the cluster give"
                                            + " one, which the node keeps.")
                            .allowing(Range.atLeast(-1)),
                    ofInt("broker.id", -1, "The older name of node.id.")
                            .allowing(Range.atLeast(-1)),
                    unset(
                                    NodeRole.SETTING,
                                    ConfigDef.Type.LIST,
                                    "broker: the node holds partitions, and never founds a cluster"
                                            + " or becomes a voter. controller: it votes, holds no"
                                            + " partitions and has no client listener. Both if not set.")
                            .allowing(ConfigDef.ValidList.in("broker", "controller")),
                    ofType(
                            ControllerAddresses.VOTERS,
                            ConfigDef.Type.LIST,
                            "",
                            "All controllers, as ID@HOST:PORT separated by commas. They found one"
                                    + " cluster, with the controller listener as the port between"
                                    + " nodes, and brokers join it. cluster.join takes precedence."),
                    ofType(
                            ControllerAddresses.BOOTSTRAP_SERVERS,
                            ConfigDef.Type.LIST,
                            "",
                            "Some or all controllers, as HOST:PORT separated by commas; used like"
                                    + " controller.quorum.voters if that is not set. A controller"
                                    + " that names only itself founds the cluster."),
                    unset(
                            "broker.rack",
                            ConfigDef.Type.STRING,
                            "The rack or zone of this node; replicas of one partition are spread"
                                    + " over racks."),
                    unset(
                            "moldau.cluster.id",
                            ConfigDef.Type.STRING,
                            "The id that a new cluster takes; a node whose data belong to another"
                                    + " cluster refuses to start. Without it a new cluster makes"
                                    + " up its own. The environment variable CLUSTER_ID sets it"
                                    + " too."),
                    ofType(
                            "log.dir",
                            ConfigDef.Type.LIST,
                            "/tmp/kafka-logs",
                            "The directory of the partitions' logs, if log.dirs is not set."),
                    unset(
                            "log.dirs",
                            ConfigDef.Type.LIST,
                            "The directories of the partitions' logs, separated by commas; each"
                                    + " partition lives in one of them."),
                    unset(
                            "metadata.log.dir",
                            ConfigDef.Type.STRING,
                            "The directory of the cluster's metadata; the first of log.dirs if not"
                                    + " set."),
                    unset(
                            Plugins.PATH,
                            ConfigDef.Type.LIST,
                            "Jars, or directories of jars, with the classes that settings name:"
                                    + " authorizers, policies, callback handlers and other Kafka plug-ins."
                                    + " The CLASSPATH environment variable is searched first."));

    private NodeSettings() {}
}
