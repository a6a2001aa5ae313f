package io.moldau.cli;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.config.NodeRole;
import io.moldau.broker.net.BoundListener;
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
final class Banner {
    private static final long BYTES_PER_MB = 1 << 20;

    private final BrokerConfig config;
    private final BrokerNode node;

    Banner(BrokerConfig config, BrokerNode node) {
        this.config = config;
        this.node = node;
    }

    String text(Session session) {
        var lines = new ArrayList<String>();
        lines.add(
                session.bold("Moldau " + Version.number())
                        + session.dim(
                                "  node %s, ready %s".formatted(node.nodeId(), sinceStart())));
        line(session, lines, "data", dataDirectories());
        line(session, lines, "cluster", cluster());
        line(session, lines, "clients", clients());
        if (config.role() == NodeRole.CONTROLLER) {
            return String.join("\n", lines) + "\n";
        }
        line(session, lines, "durable", durability());
        line(session, lines, "memory", memory());
        var options = ClientLine.options(config, node.listeners());
        line(session, lines, "produce", "echo hello | moldau produce greetings " + options);
        line(session, lines, "consume", "moldau consume greetings " + options);
        return String.join("\n", lines) + "\n";
    }

    private static void line(Session session, List<String> lines, String name, String text) {
        lines.add("  " + session.dim("%-8s".formatted(name)) + " " + text);
    }

    /// Logs the same information as one event, for a node whose output is not a terminal.
    void log(Logger logger) {
        logger.atInfo()
                .addKeyValue("version", Version.number())
                .addKeyValue("nodeId", node.nodeId())
                .addKeyValue("clusterId", node.clusterId())
                .addKeyValue("cluster", others())
                .addKeyValue("dataDirectories", dataDirectories())
                .addKeyValue("role", config.role().description())
                .addKeyValue("clients", clients())
                .addKeyValue("durable", durability())
                .addKeyValue("memory", memory())
                .log("serving");
    }

    private String cluster() {
        return node.clusterId() + ", " + others();
    }

    /// Describes the cluster's nodes, this node's quorum role and the address at which nodes join.
    private String others() {
        var summary = node.cluster();
        var port =
                summary.address().map(at -> "other nodes join at " + at).orElse("closed to other nodes");
        return summary.nodeIds().size() == 1
                ? "single node, " + port
                : "nodes %s, this node is %s, %s"
                        .formatted(
                                summary.nodeIds().stream()
                                        .map(String::valueOf)
                                        .collect(Collectors.joining(" ")),
                                (summary.votes() ? "a voter" : "an observer") + role(),
                                port);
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
        return node.listeners().stream().map(bound -> bound.name() + " " + told(bound)).toList();
    }

    private String told(BoundListener bound) {
        var advertised =
                config.listeners().stream()
                        .filter(spec -> spec.name().equals(bound.name()))
                        .map(ListenerSpec::advertised)
                        .flatMap(Optional::stream)
                        .findFirst();
        if (advertised.isPresent()) {
            return advertised.get().host() + ":" + advertised.get().port();
        }
        return ClientLine.isEverywhere(bound)
                ? "the address that the client connects to, port " + bound.port()
                : bound.host() + ":" + bound.port();
    }

    private String durability() {
        var topics = config.topicDefaults();
        var worth = Durability.of(topics.flushMessages(), topics.flushMs());
        boolean byDefault = topics.flushMessages() == Long.MAX_VALUE;
        return byDefault ? worth + "; log.flush.interval.messages=1 flushes before acknowledging" : worth;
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
                .map(took -> String.format(Locale.ROOT, "after %.2f s", took.toMillis() / 1000.0))
                .orElse("now");
    }
}
