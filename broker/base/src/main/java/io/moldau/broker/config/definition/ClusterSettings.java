package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.ofString;
import static io.moldau.broker.config.definition.Setting.optionalString;
import static io.moldau.broker.config.definition.Setting.password;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.ValidString;

/// Defines the settings for connections between nodes, failure detection, leader balancing and the
/// admin endpoint.
public final class ClusterSettings {
    public static final long STALL_TIMEOUT_MS_DEFAULT = 2_500;

    public static final Setting LISTEN =
            optionalString(
                            "cluster.listen",
                            "The address of the inter-node port, as HOST:PORT; all"
                                    + " traffic between nodes uses this port. With Kafka's"
                                    + " KRaft settings the default is the controller listener,"
                                    + " or port 9700 + node.id mod 100 on a broker-only node."
                                    + " Otherwise it is port 9094 on the host of the first"
                                    + " listener; if that port is in use, a node without peers"
                                    + " runs without it.")
                    .withValidator(ClusterSettingParser.ADDRESS);
    public static final Setting JOIN =
            withoutDefault(
                            "cluster.join",
                            ConfigDef.Type.LIST,
                            "The cluster.listen addresses of the other nodes, as HOST or"
                                    + " HOST:PORT separated by commas; the list may include"
                                    + " this node. New nodes that list each other bootstrap a"
                                    + " cluster together, or join the cluster that already"
                                    + " exists. Without this setting or a list of controllers,"
                                    + " the node is a single-node cluster that other nodes may"
                                    + " join. MOLDAU_JOIN and --join also set it.")
                    .withValidator(ClusterSettingParser.ADDRESSES);
    public static final Setting SECRET =
            password(
                    "cluster.secret",
                    "A shared secret of at least 16 characters with which both ends of a"
                            + " connection between nodes authenticate before any other traffic."
                            + " It does not encrypt the connection; use cluster.tls.* for"
                            + " that.");
    public static final Setting SECRET_FILE =
            optionalString(
                    "cluster.secret.file",
                    "A file whose first line is the cluster secret; an alternative to"
                            + " cluster.secret.");
    public static final Setting PREVIOUS_SECRET =
            password(
                    "cluster.secret.previous",
                    "The secret that cluster.secret replaces. This node also accepts it, and uses it"
                            + " for nodes that reject cluster.secret. Set it only for the first of"
                            + " the two rolling restarts that change the secret.");
    public static final Setting PREVIOUS_SECRET_FILE =
            optionalString(
                    "cluster.secret.previous.file",
                    "A file whose first line is the previous cluster secret; an alternative to"
                            + " cluster.secret.previous.");
    public static final Setting TLS_REQUIRED =
            ofBoolean(
                    "cluster.tls.required",
                    true,
                    "Whether a node with cluster.tls.certificate rejects nodes without TLS. Set it"
                            + " to false only for the first of the two rolling restarts that enable"
                            + " or disable TLS between nodes. A protected cluster needs cluster.secret for that.");
    public static final Setting SECRET_REQUIRED =
            ofBoolean(
                    "cluster.secret.required",
                    true,
                    "Whether this node rejects nodes that do not authenticate with the"
                            + " cluster secret. Set it to false only during the rolling"
                            + " restarts that add or remove the secret. If clients need a login or"
                            + " an ACL, the removal also needs cluster.protection=none.");
    public static final Setting PROTECTION =
            ofString(
                            "cluster.protection",
                            "auto",
                            "How the credentials of the controller or inter-broker listener"
                                    + " protect the inter-node port when neither"
                                    + " cluster.secret nor cluster.tls.* is set. auto: they are"
                                    + " required. A cluster that was bootstrapped without protection"
                                    + " stays open, but its nodes do not start if clients need a"
                                    + " login or an ACL. optional: they are used, but nodes"
                                    + " without them are accepted, for a rolling change."
                                    + " required: they are always required. none: anyone who"
                                    + " reaches the port can join.")
                    .withValidator(ValidString.in("auto", "optional", "required", "none"));
    public static final Setting BROKER_SESSION_TIMEOUT_MS =
            ofInt(
                            "broker.session.timeout.ms",
                            2000,
                            "How long the controller waits for a heartbeat before it fences"
                                    + " a node and elects other leaders for its partitions. A"
                                    + " node whose process has exited is fenced immediately.")
                    .withValidator(Range.atLeast(100));
    public static final Setting UNCLEAN_RECOVERY_TIMEOUT_MS =
            ofLong(
                            "unclean.recovery.timeout.ms",
                            10_000,
                            "How long a partition whose in-sync replicas may all have lost records, as in a power failure, waits for its absent replicas. It then elects the best log of the others, unless too few in-sync replicas have returned, or the former leader of a topic with write.caching=true is absent. An unclean election waits at most 5 s after the last answer.")
                    .withValidator(Range.atLeast(0));
    public static final Setting CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS =
            ofInt(
                            "controller.quorum.election.timeout.ms",
                            1000,
                            "A voter that receives no heartbeat from the controller starts an election after a random time between this and twice this. A value below 500 counts as 500.")
                    .withValidator(Range.atLeast(0));
    public static final Setting QUORUM_STALL_TIMEOUT_MS =
            ofInt(
                            "quorum.stall.timeout.ms",
                            1000,
                            "How long the controller may commit or apply nothing although changes are waiting, for example because its metadata disk hangs, before the other voters elect a new one. They wait longer if their own disks are slow.")
                    .withValidator(Range.atLeast(500));
    public static final Setting BROKER_STALL_TIMEOUT_MS =
            ofLong(
                            "broker.stall.timeout.ms",
                            STALL_TIMEOUT_MS_DEFAULT,
                            "How long a node may make no progress on the metadata log or a data"
                                    + " directory, while most other nodes do, before the controller"
                                    + " marks it as impaired and moves its leaderships. With -1, no"
                                    + " node or directory is marked as impaired, for any cause.")
                    .withValidator(ClusterSettingParser.STALL_TIMEOUT);
    public static final Setting BROKER_SLOW_THRESHOLD_MS =
            ofLong(
                            "broker.slow.threshold.ms",
                            400,
                            "The shortest interval between heartbeats, or wait for a disk, that"
                                    + " counts as a delay. A node or data directory is impaired if"
                                    + " delays fill 60 % of three times broker.stall.timeout.ms.")
                    .withValidator(Range.atLeast(300));
    public static final Setting BROKER_SLOW_SYNC_THRESHOLD_MS =
            ofLong(
                            "broker.slow.sync.threshold.ms",
                            20,
                            "The shortest median time of syncs that counts as slow. A log directory is"
                                    + " impaired if, for three times broker.stall.timeout.ms, its syncs"
                                    + " take this long and four times as long as those of half of the"
                                    + " nodes.")
                    .withValidator(Range.atLeast(20));
    public static final Setting BROKER_RECOVERY_TIME_MS =
            ofLong(
                            "broker.recovery.time.ms",
                            10_000,
                            "How long an impaired node or data directory must work without"
                                    + " delays before its replicas rejoin the ISR and may lead again."
                                    + " The time doubles with each repetition, up to 32 times this value.")
                    .withValidator(Range.atLeast(1_000));
    public static final Setting QUORUM_VOTER_REPLACE_AFTER_MS =
            ofLong(
                            ClusterSettingParser.REPLACE_AFTER,
                            600_000,
                            "How long a voter of the metadata quorum may be offline before"
                                    + " another node replaces it as a voter."
                                    + " quorum.voter.replace.after accepts the same value with"
                                    + " a unit, such as 10m.")
                    .withValidator(Range.atLeast(0));
    public static final Setting UPGRADE_FINALIZE_AFTER_MS =
            ofLong(
                            "cluster.upgrade.finalize.after.ms",
                            86_400_000,
                            "How long all nodes must have run a newer version before the"
                                    + " controller finalizes its feature level; until then, any"
                                    + " node can be downgraded to the previous version. The"
                                    + " period restarts when the controller changes. With -1,"
                                    + " only moldau cluster upgrade finalize completes the"
                                    + " upgrade.")
                    .withValidator(Range.atLeast(-1));
    public static final Setting CONTROLLED_SHUTDOWN_ENABLE =
            ofBoolean(
                    "controlled.shutdown.enable",
                    true,
                    "Whether a node transfers the leadership of its partitions to other"
                            + " nodes before it shuts down.");
    public static final Setting AUTO_LEADER_REBALANCE_ENABLE =
            ofBoolean(
                    "auto.leader.rebalance.enable",
                    true,
                    "Whether leadership moves back to a partition's preferred replica, the"
                            + " first in its assignment, once that replica is in sync.");
    public static final Setting LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS =
            ofLong(
                            "leader.imbalance.check.interval.seconds",
                            300,
                            "The interval between the controller's checks for partitions"
                                    + " that their preferred replica does not lead. An"
                                    + " additional check runs after a restart of the whole"
                                    + " cluster.")
                    .withValidator(Range.atLeast(1));
    public static final Setting REPLICA_LAG_TIME_MAX_MS =
            ofLong(
                    "replica.lag.time.max.ms",
                    30_000,
                    "A follower is removed from the ISR if it has not caught up with the"
                            + " leader's log end offset within this time.");
    public static final Setting ADMIN_LISTEN =
            optionalString(
                            "admin.listen",
                            "The address of the HTTP admin endpoint, as HOST:PORT; none"
                                    + " disables it. It serves the probes, the metrics and the admin API. The default is"
                                    + " 127.0.0.1:9644; if that port is in use, the node"
                                    + " runs without the endpoint.")
                    .withValidator(ClusterSettingParser.ADDRESS_OR_NONE);
    public static final Setting ADMIN_ALLOWED_HOSTS =
            ofList(
                    "admin.allowed.hosts",
                    "",
                    "Host names that the admin endpoint accepts in the Host header, besides"
                            + " IP addresses, localhost and the node's own names; *.suffix and"
                            + " * are patterns. If empty, probes and metrics on an address"
                            + " other than loopback accept any name.");
    public static final Setting ADMIN_TLS =
            ofBoolean(
                    "admin.tls",
                    false,
                    "Serves the whole admin endpoint, including probes and metrics, over HTTPS. It uses the TLS settings of the first listener with TLS in admin.listener.name, or else among all listeners. The admin API needs this for clients on other machines.");
    public static final Setting ADMIN_LISTENER_NAME =
            optionalString(
                    "admin.listener.name",
                    "The listeners whose mechanisms and principal builders authenticate the users of the admin API, separated by commas and tried in that order. The default is the first listener with SASL_SSL, or else with SASL_PLAINTEXT, SSL or PLAINTEXT.");
    public static final Setting ADMIN_METRICS_LOGIN_REQUIRED =
            ofBoolean(
                    "admin.metrics.login.required",
                    false,
                    "Whether all of /metrics needs the login of the admin API and DESCRIBE on the cluster. In a cluster without authentication, only the node's machine can then read it. If false, a cluster with authentication requires a login only for the series that name a topic, a group, a link or a client.");
    public static final Setting ADMIN_SESSION_TIMEOUT_MS =
            ofLong(
                            "admin.session.timeout.ms",
                            28_800_000,
                            "The time after a login at which a session of the admin API ends. A shorter connections.max.reauth.ms or token lifetime takes precedence.")
                    .withValidator(Range.between(1, Integer.MAX_VALUE));

    public static final List<Setting> ALL =
            List.of(
                    LISTEN,
                    JOIN,
                    optionalString(
                            "cluster.tls.certificate",
                            "The PEM file with the certificate chain that this node presents to"
                                    + " other nodes. It must be set together with cluster.tls.key and"
                                    + " cluster.tls.trusted."),
                    optionalString(
                            "cluster.tls.key",
                            "The PEM file with the private key for cluster.tls.certificate, in"
                                    + " PKCS#8 or OpenSSL's traditional format. If it is encrypted,"
                                    + " ssl.key.password is its password."),
                    optionalString(
                            "cluster.tls.trusted",
                            "The PEM file with the trusted certificates for connections between"
                                    + " nodes. Both ends of a connection verify the other's certificate"
                                    + " against it."),
                    TLS_REQUIRED,
                    SECRET,
                    SECRET_FILE,
                    PREVIOUS_SECRET,
                    PREVIOUS_SECRET_FILE,
                    SECRET_REQUIRED,
                    PROTECTION,
                    ofString(
                            "ssl.endpoint.identification.algorithm",
                            "https",
                            "Whether a node verifies the host name when it connects to another node"
                                    + " with a listener's certificates: https, or empty for no"
                                    + " verification."),
                    BROKER_SESSION_TIMEOUT_MS,
                    CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS,
                    QUORUM_STALL_TIMEOUT_MS,
                    BROKER_STALL_TIMEOUT_MS,
                    BROKER_SLOW_THRESHOLD_MS,
                    BROKER_SLOW_SYNC_THRESHOLD_MS,
                    BROKER_RECOVERY_TIME_MS,
                    QUORUM_VOTER_REPLACE_AFTER_MS,
                    UNCLEAN_RECOVERY_TIMEOUT_MS,
                    UPGRADE_FINALIZE_AFTER_MS,
                    CONTROLLED_SHUTDOWN_ENABLE,
                    AUTO_LEADER_REBALANCE_ENABLE,
                    LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS,
                    REPLICA_LAG_TIME_MAX_MS,
                    ADMIN_LISTEN,
                    ADMIN_ALLOWED_HOSTS,
                    ADMIN_TLS,
                    ADMIN_LISTENER_NAME,
                    ADMIN_METRICS_LOGIN_REQUIRED,
                    ADMIN_SESSION_TIMEOUT_MS);

    private ClusterSettings() {}
}
