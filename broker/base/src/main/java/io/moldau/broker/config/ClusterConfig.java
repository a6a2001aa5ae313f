package io.moldau.broker.config;

import io.moldau.broker.config.definition.ClusterSettingParser;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.TlsSettings;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;

/// The settings for this node's cluster membership, the inter-node port and the admin endpoint.
///
/// @param listen the bind address of the inter-node port; an empty host means all interfaces
/// @param listenRequired whether the settings require that port, so that a failure to bind it is
///   fatal
/// @param join the addresses of the other nodes, possibly including this one; empty for a
///   single-node cluster
/// @param joinSetting the name of the setting that `join` comes from
/// @param voterCount the number of voters in `controller.quorum.voters`; 0 if it is not used
/// @param host the name by which other nodes can reach this one, if the settings give one
/// @param admin the bind address of the admin endpoint; empty if it is disabled
/// @param adminRequired whether `admin.listen` is set
public record ClusterConfig(
        HostPort listen,
        boolean listenRequired,
        List<HostPort> join,
        String joinSetting,
        int voterCount,
        Optional<String> host,
        Optional<Tls> tls,
        Optional<ClusterSecret> secret,
        Optional<HostPort> admin,
        boolean adminRequired) {
    /// The inter-node port if neither `cluster.listen` nor Kafka's KRaft settings give one.
    public static final int DEFAULT_PORT = ClusterSettingParser.CLUSTER_PORT;

    private static final String JOIN = "cluster.join";
    private static final Pattern LITERAL_ADDRESS = Pattern.compile("[\\d.]+|[0-9a-fA-F:.]*:.*");
    private static final HostPort ADMIN =
            new HostPort("127.0.0.1", ClusterSettingParser.ADMIN_PORT);

    /// The PEM files for mutual TLS between nodes.
    ///
    /// @param required whether a node without TLS is rejected
    public record Tls(
            Path certificate,
            Path key,
            Optional<Password> keyPassword,
            Path trusted,
            boolean required) {}

    static ClusterConfig of(ConfiguredNode node) {
        var config = node.settings();
        Optional<HostPort> configuredListen =
                config.find(ClusterSettings.LISTEN)
                        .flatMap(text ->
                                ClusterSettingParser.parse(
                                        text, ClusterSettingParser.CLUSTER_PORT));
        List<HostPort> explicit =
                ClusterSettingParser.addresses(config.getList(ClusterSettings.JOIN));
        Optional<ControllerAddresses> controllers =
                explicit.isEmpty() ? ControllerAddresses.of(config) : Optional.empty();
        List<HostPort> join =
                controllers
                        .filter(addresses -> !addresses.namesOnlySelf(node))
                        .map(ControllerAddresses::addresses)
                        .orElse(explicit);
        Optional<String> admin = config.find(ClusterSettings.ADMIN_LISTEN);
        return new ClusterConfig(
                configuredListen.orElseGet(() -> defaultListen(node, controllers)),
                configuredListen.isPresent()
                        || !join.isEmpty()
                        || node.role() == NodeRole.CONTROLLER,
                join,
                controllers.map(ControllerAddresses::setting).orElse(JOIN),
                controllers.map(addresses -> addresses.voters().size()).orElse(0),
                controllers
                        .flatMap(addresses -> controllerHost(node, addresses))
                        .or(() -> advertisedHost(node.addressListener())),
                tls(config),
                ClusterSecret.of(config),
                admin.isEmpty()
                        ? Optional.of(ADMIN)
                        : admin.filter(text -> !text.equals(ClusterSettingParser.NONE))
                                .flatMap(text ->
                                        ClusterSettingParser.parse(
                                                text, ClusterSettingParser.ADMIN_PORT)),
                admin.isPresent());
    }

    /// Returns true if `join` may list any subset of the controllers, and a different one on each
    /// node.
    public boolean isPartialList() {
        return joinSetting.equals(ControllerAddresses.BOOTSTRAP_SERVERS);
    }

    private static HostPort defaultListen(
            ConfiguredNode node, Optional<ControllerAddresses> controllers) {
        if (controllers.isEmpty() && node.role() != NodeRole.CONTROLLER) {
            return new HostPort(hostOf(node), DEFAULT_PORT);
        }
        var listeners = node.controllerListeners();
        if (!listeners.isEmpty()) {
            return new HostPort(listeners.getFirst().host(), listeners.getFirst().port());
        }
        if (node.role() == NodeRole.BROKER) {
            return new HostPort(hostOf(node), brokerPort(node));
        }
        // The container images derive `listeners` from the advertised ones, without this one.
        var addresses = controllers.orElseThrow();
        int port = addresses.localAddress(node).orElseGet(addresses.addresses()::getFirst).port();
        return new HostPort(hostOf(node), isClientPort(port, node) ? DEFAULT_PORT : port);
    }

    /// Returns the port of a broker-only node. It depends only on the settings, so that a firewall
    /// rule can name it, and includes the node id, so that several brokers can share a host.
    private static int brokerPort(ConfiguredNode node) {
        int port =
                ClusterSettingParser.BROKER_PORT_FIRST
                        + Math.max(0, node.nodeId()) % ClusterSettingParser.BROKER_PORT_COUNT;
        while (isClientPort(port, node)) {
            port += ClusterSettingParser.BROKER_PORT_COUNT;
        }
        return port;
    }

    private static boolean isClientPort(int port, ConfiguredNode node) {
        return node.listeners().stream().anyMatch(listener -> listener.port() == port);
    }

    /// Returns this node's host in the list of controllers, or else the advertised host of its
    /// controller listener.
    private static Optional<String> controllerHost(
            ConfiguredNode node, ControllerAddresses addresses) {
        return addresses
                .localAddress(node)
                .map(HostPort::host)
                .filter(host -> !ControllerAddresses.isLocalOnly(host))
                .or(() ->
                        node.controllerListeners().stream()
                                .findFirst()
                                .flatMap(ClusterConfig::advertisedHost));
    }

    /// Returns the default bind host, which is the host of [ConfiguredNode#addressListener]. If
    /// that listener binds all interfaces but advertises a local IP address, that address is used,
    /// so that several nodes can share a machine. Host names are not resolved, because many
    /// machines resolve their own name to loopback.
    private static String hostOf(ConfiguredNode node) {
        ListenerSpec listener = node.addressListener();
        if (!HostPort.isWildcard(listener.host())) {
            return listener.host();
        }
        return advertisedHost(listener).filter(ClusterConfig::isLocalAddress).orElse("");
    }

    private static Optional<String> advertisedHost(ListenerSpec listener) {
        return listener.advertised().map(HostPort::host);
    }

    private static boolean isLocalAddress(String host) {
        if (!LITERAL_ADDRESS.matcher(host).matches()) {
            return false;
        }
        try {
            return HostPort.isLocal(InetAddress.getByName(host));
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    private static Optional<Tls> tls(SettingValues config) {
        var files =
                ClusterSettingParser.TLS.stream()
                        .map(SettingTable::require)
                        .map(config::find)
                        .toList();
        var missing =
                ClusterSettingParser.TLS.stream()
                        .filter(name -> config.find(SettingTable.require(name)).isEmpty())
                        .toList();
        if (missing.size() == files.size()) {
            return Optional.empty();
        }
        if (!missing.isEmpty()) {
            throw new InvalidSettingException(
                    "%s must be set together; %s is missing."
                            .formatted(
                                    String.join(", ", ClusterSettingParser.TLS),
                                    String.join(" and ", missing)));
        }
        var paths = files.stream().map(file -> Path.of(file.orElseThrow())).toList();
        return Optional.of(
                new Tls(
                        paths.get(0),
                        paths.get(1),
                        config.findPassword(TlsSettings.KEY_PASSWORD).map(Password::new),
                        paths.get(2),
                        config.getBoolean(ClusterSettings.TLS_REQUIRED)));
    }
}
