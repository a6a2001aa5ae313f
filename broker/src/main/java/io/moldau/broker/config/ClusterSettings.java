package io.moldau.broker.config;

import static io.moldau.broker.config.Setting.ofBoolean;
import static io.moldau.broker.config.Setting.ofInt;
import static io.moldau.broker.config.Setting.ofLong;
import static io.moldau.broker.config.Setting.ofType;
import static io.moldau.broker.config.Setting.unset;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/// How this node finds the others, and when they take it for dead.
final class ClusterSettings {
    static final List<Setting> ALL =
            List.of(
                    unset(
                                    "cluster.listen",
                                    ConfigDef.Type.STRING,
                                    "Where the other nodes reach this one, as HOST:PORT; everything"
                                            + " between nodes goes over this one port. If not set:"
                                            + " the controller listener with Kafka's KRaft settings, or"
                                            + " port 9700 + node.id mod 100 on a broker-only node;"
                                            + " otherwise the host of the first listener, port 9094. A node"
                                            + " without peers goes on without it when that"
                                            + " port is taken.")
                            .allowing(ClusterKeys.ADDRESS),
                    unset(
                                    "cluster.join",
                                    ConfigDef.Type.LIST,
                                    "The cluster addresses of other nodes, as HOST or HOST:PORT"
                                            + " separated by commas; this node's own may be among"
                                            + " them. Nodes that name each other found a cluster"
                                            + " together, or join the one that is there. Without it"
                                            + " a node is a cluster of one, which others may join."
                                            + " The environment variable MOLDAU_JOIN and --join set"
                                            + " it too.")
                            .allowing(ClusterKeys.ADDRESSES),
                    unset(
                            "cluster.tls.certificate",
                            ConfigDef.Type.STRING,
                            "The PEM file with the certificate, and the chain above it, that this"
                                    + " node shows the others. It is set together with"
                                    + " cluster.tls.key and cluster.tls.trusted, or none of them"
                                    + " is."),
                    unset(
                            "cluster.tls.key",
                            ConfigDef.Type.STRING,
                            "The PEM file with the private key of cluster.tls.certificate, in"
                                    + " PKCS#8 or OpenSSL's traditional form, not encrypted."),
                    unset(
                            "cluster.tls.trusted",
                            ConfigDef.Type.STRING,
                            "The PEM file with the certificates that the other nodes' own must come"
                                    + " from; both ends of a connection check."),
                    unset(
                            "cluster.secret",
                            ConfigDef.Type.PASSWORD,
                            "A word of 16 characters or more that only the nodes of this cluster"
                                    + " know. Each end of a connection between nodes proves that it"
                                    + " knows it before anything else is said. It does not encrypt:"
                                    + " where others could listen, cluster.tls.* does."),
                    unset(
                            "cluster.secret.file",
                            ConfigDef.Type.STRING,
                            "The file whose first line is the cluster.secret."),
                    ofBoolean(
                            "cluster.secret.required",
                            true,
                            "Whether this node speaks only with nodes that prove the"
                                    + " cluster.secret. False is for the time in which a running"
                                    + " cluster gets its secret node by node."),
                    ofType(
                                    "cluster.protection",
                                    ConfigDef.Type.STRING,
                                    "auto",
                                    "How the credentials of the controller or inter-broker listener"
                                            + " protect the port between nodes when neither"
                                            + " cluster.secret nor cluster.tls.* is set. auto: they"
                                            + " are required, except in a cluster that was founded"
                                            + " without protection. optional: they are used, but"
                                            + " nodes without them are accepted, for a rolling"
                                            + " change. required: they are always required. none:"
                                            + " anyone who reaches the port can join.")
                            .allowing(ValidString.in("auto", "optional", "required", "none")),
                    ofType(
                            "ssl.endpoint.identification.algorithm",
                            ConfigDef.Type.STRING,
                            "https",
                            "Whether a node that dials another with a listener's certificates"
                                    + " verifies the host name: https, or empty for no"
                                    + " verification."),
                    ofInt(
                                    "broker.session.timeout.ms",
                                    2000,
                                    "How long the controller may hear nothing from a node before it"
                                            + " takes its partitions away. A node whose process"
                                            + " ended is noticed at once.")
                            .allowing(Range.atLeast(100)),
                    ofLong(
                                    ClusterKeys.REPLACE_AFTER,
                                    600_000,
                                    "How long a voter of the metadata quorum may be away before"
                                            + " another node votes in its place."
                                            + " quorum.voter.replace.after takes the same with a"
                                            + " unit, such as 10m.")
                            .allowing(Range.atLeast(0)),
                    ofLong(
                                    "cluster.upgrade.finalize.after.ms",
                                    86_400_000,
                                    "How long all nodes must have run a newer version before the"
                                            + " cluster uses what only that version knows; until"
                                            + " then each can go back to the version before. It"
                                            + " begins anew when another node becomes the"
                                            + " controller. -1 waits for moldau cluster upgrade"
                                            + " finalize.")
                            .allowing(Range.atLeast(-1)),
                    ofBoolean(
                            "controlled.shutdown.enable",
                            true,
                            "Whether a node that is told to stop first hands its leadership to"
                                    + " others."),
                    ofBoolean(
                            "auto.leader.rebalance.enable",
                            true,
                            "Whether partitions go back to the first replica of their list when"
                                    + " that is in sync again."),
                    ofLong(
                                    "leader.imbalance.check.interval.seconds",
                                    300,
                                    "How often the controller looks for partitions that another"
                                            + " replica than the first leads; besides, once when a"
                                            + " whole cluster has started.")
                            .allowing(Range.atLeast(1)),
                    ofLong(
                            "replica.lag.time.max.ms",
                            30_000,
                            "A follower that was not at the end of the leader's log for so long"
                                    + " leaves the in-sync replicas."),
                    unset(
                                    "admin.listen",
                                    ConfigDef.Type.STRING,
                                    "Where /livez, /readyz, /metrics, /safe-to-stop and /segments"
                                            + " answer, as HOST:PORT; none for nowhere. If not set:"
                                            + " 127.0.0.1:9644, and nowhere when that is taken.")
                            .allowing(ClusterKeys.ADDRESS_OR_NONE),
                    ofType(
                            "admin.allowed.hosts",
                            ConfigDef.Type.LIST,
                            "",
                            "Host names that the admin port accepts in the Host header, besides IP"
                                    + " addresses, localhost and the node's own names; *.suffix"
                                    + " and * are patterns. If empty, probes and metrics on an"
                                    + " address other than loopback accept any name."));

    private ClusterSettings() {}
}
