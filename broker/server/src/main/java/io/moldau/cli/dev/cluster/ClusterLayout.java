package io.moldau.cli.dev.cluster;

import static java.util.Map.entry;

import io.moldau.broker.config.HttpEndpoint.Service;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.dev.fault.FaultRules;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/// The addresses and settings of the nodes of a test cluster.
///
/// Applications use the listener `CLIENT`. If it authenticates or authorizes them, the control
/// endpoint uses a listener of its own, `CONTROL`, as a super user with a random password.
final class ClusterLayout {
    private static final int INTER_NODE_PORT_OFFSET = 100;
    private static final String PROTOCOL_MAP = "listener.security.protocol.map";
    private static final String CONTROL_USER = FaultRules.EXEMPT_CLIENT_ID;
    private static final String PLAIN_LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    private static final Set<String> MANAGED =
            Set.of(
                    "listeners",
                    "advertised.listeners",
                    "node.id",
                    "broker.id",
                    "log.dir",
                    "log.dirs",
                    "metadata.log.dir",
                    "cluster.listen",
                    "cluster.join",
                    "process.roles",
                    "controller.quorum.voters",
                    "controller.quorum.bootstrap.servers");

    /// Groups form without delay, and a nearly full disk of a build machine is usable.
    private static final Map<String, String> TEST_DEFAULTS =
            Map.ofEntries(
                    entry("log.write.caching", "true"),
                    entry("group.initial.rebalance.delay.ms", "0"),
                    entry("group.min.session.timeout.ms", "100"),
                    entry("group.consumer.heartbeat.interval.ms", "100"),
                    entry("group.consumer.min.heartbeat.interval.ms", "100"),
                    entry("group.consumer.assignment.interval.ms", "0"),
                    entry("group.share.heartbeat.interval.ms", "100"),
                    entry("group.share.min.heartbeat.interval.ms", "100"),
                    entry("group.share.assignment.interval.ms", "0"),
                    entry("group.streams.heartbeat.interval.ms", "100"),
                    entry("group.streams.min.heartbeat.interval.ms", "100"),
                    entry("group.streams.assignment.interval.ms", "0"),
                    entry("group.streams.initial.rebalance.delay.ms", "0"),
                    entry("offsets.topic.num.partitions", "3"),
                    entry("transaction.state.log.num.partitions", "3"),
                    entry("disk.min.free.bytes", "0"),
                    entry("disk.reserve.bytes", "0"));

    /// Without fetch sessions every Fetch request names its topics, so a rule can select it.
    /// Leaders move only when a test causes it.
    private static final Map<String, String> FAULT_DEFAULTS =
            Map.of(
                    "max.incremental.fetch.session.cache.slots",
                    "0",
                    "auto.leader.rebalance.enable",
                    "false");

    private final ClusterSpec spec;
    private final Path directory;
    private final List<String> clientAddresses;
    private final List<String> peerAddresses;
    private final List<String> controlAddresses;
    private final String controlPassword;
    private final HttpAddresses admin;
    private final HttpAddresses registry;
    private final HttpAddresses httpProduce;

    ClusterLayout(ClusterSpec spec, Path directory, PortReservations ports) {
        for (var name : spec.settings().keySet()) {
            if (MANAGED.contains(name)) {
                throw new CliException(
                        ExitStatus.BAD_SETTING,
                        "%s cannot be set: a test cluster chooses its own node ids, addresses and directories. Fixed ports are an option of the cluster."
                                .formatted(name));
            }
        }
        this.spec = spec;
        this.directory = directory;
        clientAddresses = reserve(ports, spec.ports());
        // The metadata stores these addresses, so persistent data needs the same ports each time.
        peerAddresses =
                reserve(
                        ports,
                        spec.ports().stream()
                                .map(port -> spec.ephemeral() ? 0 : port + INTER_NODE_PORT_OFFSET)
                                .toList());
        controlAddresses =
                isSecured()
                        ? reserve(ports, spec.ports().stream().map(_ -> 0).toList())
                        : clientAddresses;
        admin = HttpAddresses.ofAdmin(spec.settings(), spec.nodeCount(), ports::reserve);
        registry =
                HttpAddresses.of(
                        Service.REGISTRY, spec.settings(), spec.nodeCount(), ports::reserve);
        httpProduce =
                HttpAddresses.of(
                        Service.PRODUCE, spec.settings(), spec.nodeCount(), ports::reserve);
        controlPassword = isSecured() ? UUID.randomUUID().toString() : "";
    }

    private static List<String> reserve(PortReservations reservations, List<Integer> ports) {
        return ports.stream()
                .map(port -> PortReservations.HOST + ":" + reservations.reserve(port))
                .toList();
    }

    private boolean isSecured() {
        return !spec.users().isEmpty()
                || spec.settings().containsKey(PROTOCOL_MAP)
                || spec.settings().containsKey("authorizer.class.name");
    }

    List<String> clientAddresses() {
        return clientAddresses;
    }

    HttpAddresses registry() {
        return registry;
    }

    List<NodeSpec> nodes() {
        return IntStream.rangeClosed(1, spec.nodeCount())
                .mapToObj(id -> new NodeSpec(id, settings(id), spec.users()))
                .toList();
    }

    private Map<String, String> settings(int id) {
        var settings = new HashMap<String, String>();
        if (spec.ephemeral()) {
            settings.putAll(TEST_DEFAULTS);
        }
        if (spec.faults()) {
            settings.putAll(FAULT_DEFAULTS);
        }
        settings.put("admin.listen", "none");
        settings.put(
                PROTOCOL_MAP,
                spec.users().isEmpty() ? "CLIENT:PLAINTEXT" : "CLIENT:SASL_PLAINTEXT");
        if (!spec.users().isEmpty()) {
            settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512");
        }
        settings.putAll(LocalStore.prepare(spec.settings(), directory));

        settings.putAll(admin.settingsOf(id));
        settings.putAll(registry.settingsOf(id));
        settings.putAll(httpProduce.settingsOf(id));
        settings.put("node.id", Integer.toString(id));
        settings.put("log.dirs", directory.resolve("node-" + id).toString());
        settings.put("listeners", "CLIENT://" + clientAddresses.get(id - 1));
        // A single ephemeral node needs no inter-node port, and starts faster without it.
        if (spec.nodeCount() > 1 || !spec.ephemeral()) {
            settings.put("cluster.listen", peerAddresses.get(id - 1));
            settings.put("cluster.join", String.join(",", peerAddresses));
            settings.putAll(LocalSecret.settings(settings, directory));
        }
        if (isSecured()) {
            addControlListener(settings, controlAddresses.get(id - 1));
        }
        return settings;
    }

    private void addControlListener(Map<String, String> settings, String address) {
        settings.merge("listeners", ",CONTROL://" + address, String::concat);
        settings.merge(PROTOCOL_MAP, ",CONTROL:SASL_PLAINTEXT", String::concat);
        settings.merge("super.users", "User:" + CONTROL_USER, (users, user) -> users + ";" + user);
        settings.put("listener.name.control.sasl.enabled.mechanisms", "PLAIN");
        settings.put(
                "listener.name.control.plain.sasl.jaas.config",
                PLAIN_LOGIN + "user_%s=\"%s\";".formatted(CONTROL_USER, controlPassword));
    }

    /// Returns the settings of a client that is authorized for all operations.
    ///
    /// @param bootstrapIds the nodes from which the client gets its first metadata
    Map<String, Object> controlClientSettings(List<Integer> bootstrapIds) {
        var addresses = bootstrapIds.stream().map(id -> controlAddresses.get(id - 1)).toList();
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", String.join(",", addresses));
        settings.put("client.id", FaultRules.EXEMPT_CLIENT_ID);
        // While no node runs, bootstrapping again would queue one more request at each attempt.
        settings.put("metadata.recovery.strategy", "none");
        settings.put("reconnect.backoff.ms", 5);
        settings.put("reconnect.backoff.max.ms", 20);
        settings.put("retry.backoff.ms", 5);
        settings.put("retry.backoff.max.ms", 100);
        // The admin client finds the successor of a stopped controller only by a periodic update.
        settings.put("metadata.max.age.ms", 1_000);
        settings.put("request.timeout.ms", 5_000);
        settings.put("socket.connection.setup.timeout.ms", 1_000);
        settings.put("enable.metrics.push", false);
        settings.put("metric.reporters", "");
        if (isSecured()) {
            settings.put("security.protocol", "SASL_PLAINTEXT");
            settings.put("sasl.mechanism", "PLAIN");
            settings.put(
                    "sasl.jaas.config",
                    PLAIN_LOGIN
                            + "username=\"%s\" password=\"%s\";"
                                    .formatted(CONTROL_USER, controlPassword));
        }
        return settings;
    }
}
