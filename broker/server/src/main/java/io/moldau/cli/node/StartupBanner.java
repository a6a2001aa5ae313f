package io.moldau.cli.node;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.config.NodeRole;
import io.moldau.broker.net.BoundListener;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.DurabilitySummary;
import io.moldau.env.BuildInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/// The summary that a node prints when it is ready: data directories, advertised addresses,
/// durability of acknowledged records, and two example commands.
record StartupBanner(BrokerConfig config, BrokerNode node) {
    private static final long BYTES_PER_MB = 1 << 20;

    private static final String LOOPBACK_ONLY =
            "only this machine can connect; for other machines, start with --listen :9092 or set listeners";

    String text(CliSession session) {
        var lines = new ArrayList<String>();
        lines.add(
                session.bold("Moldau " + BuildInfo.version())
                        + session.dim(
                                "  node %s, ready %s".formatted(node.nodeId(), sinceStart())));
        addLine(session, lines, "data", dataDirectories());
        addLine(session, lines, "cluster", cluster());
        addLine(session, lines, "clients", clients());
        if (node.config().isOnLoopbackByDefault()) {
            addLine(session, lines, "network", LOOPBACK_ONLY);
        }
        node.adminUrl().ifPresent(url -> addLine(session, lines, "console", url));
        node.schemaRegistryUrl().ifPresent(url -> addLine(session, lines, "schemas", url));
        node.httpProduceUrl().ifPresent(url -> addLine(session, lines, "http", url));
        if (config.role() == NodeRole.CONTROLLER) {
            return String.join("\n", lines) + "\n";
        }
        addLine(session, lines, "durable", durability());
        addLine(session, lines, "memory", memory());
        var options = ExampleClientArgs.options(config, node.listeners());
        addLine(session, lines, "produce", "echo hello | moldau produce greetings " + options);
        addLine(session, lines, "consume", "moldau consume greetings " + options);
        return String.join("\n", lines) + "\n";
    }

    private static void addLine(CliSession session, List<String> lines, String name, String text) {
        lines.add("  " + session.dim("%-8s".formatted(name)) + " " + text);
    }

    /// Logs the same information as one event, for a node whose output is not a terminal.
    void log(Logger logger) {
        logger.atInfo()
                .addKeyValue("version", BuildInfo.version())
                .addKeyValue("commit", BuildInfo.commit())
                .addKeyValue("nodeId", node.nodeId())
                .addKeyValue("clusterId", node.clusterId())
                .addKeyValue("cluster", membership())
                .addKeyValue("dataDirectories", dataDirectories())
                .addKeyValue("role", config.role().description())
                .addKeyValue("clients", clients())
                .addKeyValue("durable", durability())
                .addKeyValue("memory", memory())
                .log("serving");
        if (node.config().isOnLoopbackByDefault()) {
            logger.atInfo().log(LOOPBACK_ONLY);
        }
        node.schemaRegistryUrl()
                .ifPresent(url ->
                        logger.atInfo().addKeyValue("url", url).log("schema registry available"));
        node.httpProduceUrl()
                .ifPresent(url ->
                        logger.atInfo().addKeyValue("url", url).log("HTTP produce port available"));
        // The admin port is bound in the background, which must not delay the event above.
        node.adminUrl()
                .ifPresent(url -> logger.atInfo().addKeyValue("url", url).log("console available"));
    }

    private String cluster() {
        return node.clusterId() + ", " + membership();
    }

    /// Describes the cluster's nodes, this node's quorum role and the address at which nodes join.
    private String membership() {
        var summary = node.clusterSummary();
        var joinAddress =
                summary.address()
                        .map(address -> "other nodes join at " + address)
                        .orElse("closed to other nodes");
        return summary.nodeIds().size() == 1
                ? "single node, " + joinAddress
                : "nodes %s, this node is %s, %s"
                        .formatted(
                                summary.nodeIds().stream()
                                        .map(String::valueOf)
                                        .collect(Collectors.joining(" ")),
                                (summary.isVoter() ? "a voter" : "an observer") + role(),
                                joinAddress);
    }

    private String role() {
        return config.role() == NodeRole.COMBINED ? "" : " (" + config.role().description() + ")";
    }

    private String clients() {
        return config.role() == NodeRole.CONTROLLER
                ? "none; clients connect to the brokers"
                : String.join(", ", addresses());
    }

    private String dataDirectories() {
        return node.dataDirs().stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    /// Returns the advertised address of each listener.
    private List<String> addresses() {
        return node.listeners().stream()
                .map(bound -> bound.name() + " " + advertisedAddress(bound))
                .toList();
    }

    private String advertisedAddress(BoundListener bound) {
        var advertised =
                config.listeners().stream()
                        .filter(spec -> spec.name().equals(bound.name()))
                        .map(ListenerSpec::advertised)
                        .flatMap(Optional::stream)
                        .findFirst();
        if (advertised.isPresent()) {
            return advertised.get().host() + ":" + advertised.get().port();
        }
        return ExampleClientArgs.isWildcard(bound)
                ? "the address that the client connects to, port " + bound.port()
                : bound.host() + ":" + bound.port();
    }

    private String durability() {
        var topics = node.currentConfig().topicDefaults();
        return DurabilitySummary.of(
                topics.writeCaching(), topics.flushMessages(), topics.flushMs());
    }

    private static String memory() {
        long heapMb = Runtime.getRuntime().maxMemory() / BYTES_PER_MB;
        var machineMb = System.getProperty("moldau.memory");
        return machineMb == null
                ? "heap up to %s MB".formatted(heapMb)
                : "heap up to %s of %s MB, the rest is page cache".formatted(heapMb, machineMb);
    }

    private static String sinceStart() {
        return ProcessHandle.current()
                .info()
                .startInstant()
                .map(start -> Duration.between(start, Instant.now()))
                .map(elapsed ->
                        String.format(Locale.ROOT, "after %.2f s", elapsed.toMillis() / 1000.0))
                .orElse("now");
    }
}
