package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.ofLong;
import static io.moldau.broker.config.definition.Setting.ofString;
import static io.moldau.broker.config.definition.Setting.optionalString;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/// Defines the settings for listeners, sockets, threads and connection limits.
public final class NetworkSettings {
    public static final Setting LISTENERS =
            ofList(
                    "listeners",
                    "PLAINTEXT://localhost:9092",
                    "The addresses that the node binds, as NAME://host:port separated by"
                            + " commas; an empty host means all interfaces. The default is PLAINTEXT://:9092 in the container image, and if an advertised address, cluster.listen or another node is not on loopback.");
    public static final Setting ADVERTISED_LISTENERS =
            withoutDefault(
                    "advertised.listeners",
                    ConfigDef.Type.LIST,
                    "The addresses that Metadata responses give to clients, as"
                            + " NAME://host:port for each listener. A listener without an entry"
                            + " advertises its bound address or, if it is bound to all"
                            + " interfaces, the address that the client connected to.");
    public static final Setting ADVERTISED_PUBLISHED_HOST =
            withoutDefault(
                            "advertised.published.host",
                            ConfigDef.Type.STRING,
                            "The host that a single node in a container advertises to clients that connect through a published port, on listeners that would advertise the address that the client connected to; none disables this. Add :PORT if the container's host publishes another port. The container image sets it to localhost, except in Kubernetes.")
                    .withValidator(ClusterSettingParser.HOST);
    public static final Setting ADMIN_REMOTE_INSECURE =
            ofBoolean(
                    "admin.remote.insecure",
                    false,
                    "Serves the admin API and the console to other machines, such as a container's host, without TLS. In a cluster without authentication, whoever reaches the port then has all permissions; otherwise the login is still required. It changes the default of admin.listen to all interfaces.");
    public static final Setting LISTENER_SECURITY_PROTOCOL_MAP =
            ofString(
                    "listener.security.protocol.map",
                    "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT",
                    "The security protocol of each listener, as NAME:PROTOCOL separated by"
                            + " commas.");
    public static final Setting SECURITY_INTER_BROKER_PROTOCOL =
            ofString(
                            "security.inter.broker.protocol",
                            "PLAINTEXT",
                            "Selects the inter-broker listener by its security protocol, if"
                                    + " inter.broker.listener.name is not set.")
                    .withValidator(
                            ConfigDef.ValidString.in(
                                    "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"));
    public static final Setting INTER_BROKER_LISTENER_NAME =
            optionalString(
                    "inter.broker.listener.name",
                    "The inter-broker listener. Nodes do not replicate through it, but its"
                            + " host is the default host of cluster.listen, and its credentials"
                            + " can protect that port; see cluster.protection.");
    public static final Setting CONTROLLER_LISTENER_NAMES =
            withoutDefault(
                    "controller.listener.names",
                    ConfigDef.Type.LIST,
                    "The listeners that do not serve clients. With controller.quorum.voters"
                            + " or controller.quorum.bootstrap.servers, the first one is the"
                            + " inter-node port.");
    public static final Setting NUM_NETWORK_THREADS =
            ofInt(
                            "num.network.threads",
                            1,
                            "The minimum number of shard threads, which also read requests from sockets and"
                                    + " write responses; see num.io.threads. With a listener prefix, the number of"
                                    + " separate threads for the connections of that listener."
                                    + " By default, TLS listeners have separate threads if another listener has no TLS.")
                    .withValidator(Range.atLeast(1));
    public static final Setting NUM_IO_THREADS =
            ofInt(
                            "num.io.threads",
                            Math.max(1, Runtime.getRuntime().availableProcessors() - 1),
                            "The number of shard threads. Each partition and each connection belongs to one"
                                    + " of them. The default is one less than the number of processors, and at"
                                    + " least 1; Kafka's is 8. Replication is cheapest with the same number on all nodes. With several log directories,"
                                    + " this many serve the connections, and as many again are divided among the directories.")
                    .withValidator(Range.atLeast(1));
    public static final Setting SOCKET_SEND_BUFFER_BYTES =
            ofInt(
                    "socket.send.buffer.bytes",
                    -1,
                    "The size of the send buffer (SO_SNDBUF) of client connections. With -1, the"
                            + " operating system adapts it to the connection. Kafka's default is 102400.");
    public static final Setting SOCKET_RECEIVE_BUFFER_BYTES =
            ofInt(
                    "socket.receive.buffer.bytes",
                    -1,
                    "The size of the receive buffer (SO_RCVBUF) of client connections. With -1, the"
                            + " operating system adapts it to the connection. Kafka's default is 102400.");
    public static final Setting SOCKET_REQUEST_MAX_BYTES =
            ofInt(
                            "socket.request.max.bytes",
                            104857600,
                            "The maximum size of a request. A connection is closed if it"
                                    + " announces a larger one.")
                    .withValidator(Range.atLeast(1));
    public static final Setting SOCKET_LISTEN_BACKLOG_SIZE =
            ofInt(
                            "socket.listen.backlog.size",
                            50,
                            "The length of each listener's queue of connections that have"
                                    + " not been accepted yet.")
                    .withValidator(Range.atLeast(1));
    public static final Setting QUEUED_MAX_REQUEST_BYTES =
            ofLong(
                    "queued.max.request.bytes",
                    -1,
                    "The total size of in-flight requests at which connections with requests of"
                            + " 32 KiB or more wait. Reserves, mainly for smaller requests, can add half as much."
                            + " -1 means a third of the JVM's direct memory limit, at least 16 MiB.");
    public static final Setting MAX_CONNECTIONS =
            ofInt(
                            "max.connections",
                            Integer.MAX_VALUE,
                            "The maximum number of concurrent client connections to this"
                                    + " node. The limit on open files of the process can lower"
                                    + " it. If it is not set, the node accepts about 21 connections per MB of heap.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting MAX_CONNECTIONS_PER_IP =
            ofInt(
                            "max.connections.per.ip",
                            Integer.MAX_VALUE,
                            "The maximum number of concurrent connections from one IP"
                                    + " address. Up to as many more can finish the requests of clients that have left. With 0, only the addresses in"
                                    + " max.connections.per.ip.overrides can connect.")
                    .withValidator(Range.atLeast(0))
                    .clusterWide();
    public static final Setting MAX_CONNECTIONS_PER_IP_OVERRIDES =
            ofString(
                            "max.connections.per.ip.overrides",
                            "",
                            "Overrides of max.connections.per.ip for individual addresses,"
                                    + " as host:count separated by commas.")
                    .withValidator(SettingValidators.CONNECTIONS_PER_HOST)
                    .clusterWide();
    public static final Setting CONNECTIONS_MAX_IDLE_MS =
            ofLong(
                    "connections.max.idle.ms",
                    600_000,
                    "A client connection is closed after it has been idle for this long.");
    public static final Setting FETCH_MAX_BYTES =
            ofInt(
                            "fetch.max.bytes",
                            57671680,
                            "The maximum size of the records in one Fetch response, even if"
                                    + " the client requests more. The first batch is always"
                                    + " returned in full.")
                    .withValidator(Range.atLeast(1024));
    public static final Setting FETCH_SESSION_SLOTS =
            ofInt(
                            "max.incremental.fetch.session.cache.slots",
                            1000,
                            "The maximum number of fetch sessions on one node. Clients that"
                                    + " get no session send full fetch requests.")
                    .withValidator(Range.atLeast(0));

    public static final List<Setting> ALL =
            List.of(
                    LISTENERS,
                    ADVERTISED_LISTENERS,
                    ADVERTISED_PUBLISHED_HOST,
                    ADMIN_REMOTE_INSECURE,
                    LISTENER_SECURITY_PROTOCOL_MAP,
                    SECURITY_INTER_BROKER_PROTOCOL,
                    INTER_BROKER_LISTENER_NAME,
                    CONTROLLER_LISTENER_NAMES,
                    NUM_NETWORK_THREADS,
                    NUM_IO_THREADS,
                    SOCKET_SEND_BUFFER_BYTES,
                    SOCKET_RECEIVE_BUFFER_BYTES,
                    SOCKET_REQUEST_MAX_BYTES,
                    SOCKET_LISTEN_BACKLOG_SIZE,
                    QUEUED_MAX_REQUEST_BYTES,
                    MAX_CONNECTIONS,
                    MAX_CONNECTIONS_PER_IP,
                    MAX_CONNECTIONS_PER_IP_OVERRIDES,
                    CONNECTIONS_MAX_IDLE_MS,
                    FETCH_MAX_BYTES,
                    FETCH_SESSION_SLOTS);

    private NetworkSettings() {}
}
