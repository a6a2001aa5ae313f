package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/// The configuration and command lines of the nodes of one cluster. Node ids start at 1.
final class NodeCommands {
    /// The heap and performance options that Kafka's start scripts use by default.
    private static final List<String> KAFKA_JVM_OPTIONS =
            List.of(
                    "-Xms1g",
                    "-Xmx1g",
                    "-XX:+UseG1GC",
                    "-XX:MaxGCPauseMillis=20",
                    "-XX:InitiatingHeapOccupancyPercent=35",
                    "-XX:+ExplicitGCInvokesConcurrent",
                    "-XX:MaxInlineLevel=15",
                    "-Djava.awt.headless=true");

    private enum Listener {
        CLIENT,
        QUORUM,
        ADMIN,
        /// Kafka's plaintext listener for replication, if the client listener uses TLS.
        REPLICATION
    }

    private final BrokerType type;
    private final Options options;
    private final Path home;
    private final List<Integer> ports;
    private final String clusterId = Uuid.randomUuid().toString();

    NodeCommands(BrokerType type, Options options, Path home) throws IOException {
        this.type = type;
        this.options = options;
        this.home = home;
        this.ports =
                freePorts(
                        (options.nodes + ScaleOutWorkload.ADDED_NODES) * Listener.values().length);
    }

    /// Chooses ports below the ephemeral range, so that no outgoing connection takes the port of a
    /// stopped node.
    private static List<Integer> freePorts(int count) throws IOException {
        var ports = new ArrayList<Integer>();
        for (int port = ThreadLocalRandom.current().nextInt(12_000, 19_000);
                ports.size() < count;
                port++) {
            try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                ports.add(socket.getLocalPort());
            } catch (IOException e) {
                if (port >= 20_000) {
                    throw new IOException("cannot find free ports on the loopback interface", e);
                }
            }
        }
        return ports;
    }

    String bootstrapServers() {
        return joinNodes(id -> address(id, Listener.CLIENT));
    }

    Path dataDirectory(int id) {
        return home.resolve("data-" + id);
    }

    /// Returns the command that prepares an empty data directory; empty if none is needed.
    List<String> format(int id) throws IOException {
        if (type == BrokerType.MOLDAU) {
            return List.of();
        }
        var voters =
                joinNodes(voter ->
                        voter + "@" + address(voter, Listener.QUORUM) + ":" + new Uuid(1, voter));
        return kafkaJava(
                List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"),
                "kafka.tools.StorageTool",
                "format",
                "--cluster-id",
                clusterId,
                "--config",
                writeProperties(id),
                id > options.nodes
                        ? "--no-initial-controllers"
                        : "--initial-controllers=" + voters);
    }

    List<String> start(int id) throws IOException {
        return switch (type) {
            case KAFKA -> kafkaJava(KAFKA_JVM_OPTIONS, "kafka.Kafka", writeProperties(id));
            case MOLDAU ->
                    List.of(
                            options.moldau.toAbsolutePath().toString(),
                            "start",
                            "--config",
                            writeProperties(id));
        };
    }

    void configureEnvironment(Map<String, String> environment) {
        // Both systems run on the same JDK.
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        if (options.steady) {
            environment.merge(
                    "MOLDAU_JVM_OPTS", CompilerThreads.JVM_OPTION, (user, own) -> user + " " + own);
        }
    }

    private List<String> kafkaJava(List<String> jvmOptions, String... arguments) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        if (options.steady) {
            command.add(CompilerThreads.JVM_OPTION);
        }
        command.addAll(List.of("-cp", options.kafkaLibs.toAbsolutePath() + "/*"));
        command.addAll(List.of(arguments));
        return command;
    }

    private String writeProperties(int id) throws IOException {
        int minIsr = Math.max(1, options.nodes - 1);
        var settings = new LinkedHashMap<String, Object>();
        settings.put("node.id", id);
        settings.put("log.dirs", dataDirectory(id));
        settings.put("default.replication.factor", options.nodes);
        settings.put("min.insync.replicas", minIsr);
        settings.put("offsets.topic.replication.factor", options.nodes);
        settings.put("transaction.state.log.replication.factor", options.nodes);
        settings.put("transaction.state.log.min.isr", minIsr);
        settings.put("share.coordinator.state.topic.replication.factor", options.nodes);
        settings.put("share.coordinator.state.topic.min.isr", minIsr);
        if (options.steady) {
            // Each round waits until the files of its topics are removed.
            settings.put("log.segment.delete.delay.ms", 1000);
            if (type == BrokerType.KAFKA) {
                settings.put("log.initial.task.delay.ms", 1000);
            }
        }
        options.certificate.ifPresent(certificate -> settings.putAll(certificate.brokerSettings()));
        var clientListener =
                (options.tls ? "SSL://" : "PLAINTEXT://") + address(id, Listener.CLIENT);
        var quorum = joinNodes(node -> address(node, Listener.QUORUM));
        switch (type) {
            case KAFKA -> {
                var replication =
                        options.tls ? ",PLAINTEXT://" + address(id, Listener.REPLICATION) : "";
                settings.put("process.roles", "broker,controller");
                settings.put(
                        "listeners",
                        clientListener
                                + replication
                                + ",CONTROLLER://"
                                + address(id, Listener.QUORUM));
                settings.put("controller.listener.names", "CONTROLLER");
                if (options.tls) {
                    settings.put(
                            "listener.security.protocol.map",
                            "SSL:SSL,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
                }
                settings.put("controller.quorum.bootstrap.servers", quorum);
            }
            case MOLDAU -> {
                settings.put("listeners", clientListener);
                settings.put("admin.listen", address(id, Listener.ADMIN));
                settings.put("cluster.listen", address(id, Listener.QUORUM));
                if (options.nodes > 1) {
                    settings.put("cluster.join", quorum);
                }
            }
        }
        settings.putAll(options.brokerSettings);
        var lines =
                settings.entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .toList();
        return Files.write(home.resolve("node-" + id + ".properties"), lines).toString();
    }

    private String address(int id, Listener listener) {
        int offset =
                switch (listener) {
                    case CLIENT -> 0;
                    case QUORUM -> 1;
                    case ADMIN -> 2;
                    case REPLICATION -> 3;
                };
        return "127.0.0.1:" + ports.get((id - 1) * Listener.values().length + offset);
    }

    private String joinNodes(IntFunction<String> value) {
        return IntStream.rangeClosed(1, options.nodes)
                .mapToObj(value)
                .collect(Collectors.joining(","));
    }
}
