package io.moldau.benchmarks.compare;

import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    private final BrokerType type;
    private final Options options;
    private final Path home;
    private final ClusterProcess processes;

    private final boolean isBesideLoad;

    /// With `--tls`, Kafka's listeners for replication. Otherwise, the TLS listeners of the loads.
    private final List<String> secondAddresses;

    private final String clusterId = Uuid.randomUuid().toString();

    NodeCommands(
            BrokerType type,
            Options options,
            Path home,
            ClusterProcess processes,
            boolean isBesideLoad) {
        this.type = type;
        this.options = options;
        this.home = home;
        this.processes = processes;
        this.isBesideLoad = isBesideLoad;
        this.secondAddresses =
                processes.nodes().stream().map(_ -> "127.0.0.1:" + FreePorts.next()).toList();
    }

    String bootstrapServers() {
        return joinNodes(id -> processes.node(id).bootstrap());
    }

    String tlsAddress(int id) {
        return options.tls ? processes.node(id).bootstrap() : secondAddresses.get(id - 1);
    }

    /// Returns the command that prepares an empty data directory; empty if none is needed.
    List<String> format(int id) throws IOException {
        if (type.isMoldau()) {
            return List.of();
        }
        if (isBrokerOnly(id)) {
            // The format tool would take a JVM start, and write no more than this.
            Files.write(
                    Files.createDirectories(processes.node(id).data()).resolve("meta.properties"),
                    List.of("version=1", "node.id=" + id, "cluster.id=" + clusterId));
            return List.of();
        }
        var voters =
                joinNodes(voter -> voter + "@" + quorumAddress(voter) + ":" + new Uuid(1, voter));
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

    private boolean isBrokerOnly(int id) {
        return options.growth.isSelected() && id > options.nodes;
    }

    List<String> start(int id) throws IOException {
        return switch (type) {
            case KAFKA -> kafkaJava(KAFKA_JVM_OPTIONS, "kafka.Kafka", writeProperties(id));
            case MOLDAU, BASELINE -> moldau("start", id);
        };
    }

    List<String> restore(int id, String... arguments) throws IOException {
        var command = new ArrayList<>(moldau("restore", id));
        command.addAll(List.of(arguments));
        return command;
    }

    private List<String> moldau(String command, int id) throws IOException {
        return List.of(
                options.executableOf(type).toAbsolutePath().toString(),
                command,
                "--config",
                writeProperties(id));
    }

    Map<String, String> environment() {
        var jvmOptions = options.brokerJvmOptions();
        return jvmOptions.isEmpty()
                ? Map.of()
                : BrokerProcess.jvmEnvironment(jvmOptions.toArray(String[]::new));
    }

    private List<String> kafkaJava(List<String> jvmOptions, String... arguments) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        command.addAll(options.brokerJvmOptions());
        command.addAll(List.of("-cp", options.kafkaLibs.toAbsolutePath() + "/*"));
        command.addAll(List.of(arguments));
        return command;
    }

    private String writeProperties(int id) throws IOException {
        int minIsr = Math.max(1, options.nodes - 1);
        var settings = new LinkedHashMap<String, Object>();
        settings.put("node.id", id);
        settings.put("log.dirs", processes.node(id).data());
        settings.put("default.replication.factor", options.nodes);
        settings.put("min.insync.replicas", minIsr);
        settings.put("offsets.topic.replication.factor", options.nodes);
        settings.put("transaction.state.log.replication.factor", options.nodes);
        settings.put("transaction.state.log.min.isr", minIsr);
        settings.put("share.coordinator.state.topic.replication.factor", options.nodes);
        settings.put("share.coordinator.state.topic.min.isr", minIsr);
        if (options.steady || isBesideLoad) {
            // Each round waits until the files of its topics are removed.
            settings.put("log.segment.delete.delay.ms", isBesideLoad ? 1000 : 100);
            if (type == BrokerType.KAFKA) {
                settings.put("log.initial.task.delay.ms", 1000);
            }
        }
        if (isBesideLoad || options.selectedWorkloads().contains(Workload.PRODUCE_AFTER_START)) {
            settings.put("log.retention.check.interval.ms", 5000);
        }
        if (options.selectedWorkloads().contains(Workload.COMPACTION)) {
            settings.put("log.cleaner.backoff.ms", 100);
        }
        if (options.tls || isBesideLoad) {
            settings.putAll(options.certificate.orElseThrow().brokerSettings());
        }
        var clientListener =
                (options.tls ? "SSL://" : "PLAINTEXT://") + processes.node(id).bootstrap();
        if (isBesideLoad && !options.tls) {
            clientListener += ",SSL://" + tlsAddress(id);
            settings.put(
                    "listener.security.protocol.map",
                    "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT");
        }
        var quorum = joinNodes(this::quorumAddress);
        switch (type) {
            case KAFKA -> {
                var replication = options.tls ? ",INTERNAL://" + secondAddresses.get(id - 1) : "";
                var controller = isBrokerOnly(id) ? "" : ",CONTROLLER://" + quorumAddress(id);
                settings.put("process.roles", isBrokerOnly(id) ? "broker" : "broker,controller");
                settings.put("listeners", clientListener + replication + controller);
                settings.put("controller.listener.names", "CONTROLLER");
                if (options.tls) {
                    var protocol = options.tlsReplication ? "SSL" : "PLAINTEXT";
                    settings.put("inter.broker.listener.name", "INTERNAL");
                    settings.put(
                            "listener.security.protocol.map",
                            "SSL:SSL,INTERNAL:" + protocol + ",CONTROLLER:PLAINTEXT");
                }
                settings.put("controller.quorum.bootstrap.servers", quorum);
                if (options.growth.isSelected()) {
                    // The default would take a third of a small heap.
                    settings.put("log.cleaner.dedupe.buffer.size", 16 << 20);
                }
            }
            case MOLDAU, BASELINE -> {
                settings.put("listeners", clientListener);
                settings.put("admin.listen", processes.adminUri(id).getAuthority());
                settings.put("cluster.listen", quorumAddress(id));
                if (isBrokerOnly(id)) {
                    settings.put("process.roles", "broker");
                }
                if (isBesideLoad || options.growth.isSelected()) {
                    // The first node must remain the leader of a load's partitions, and added nodes
                    // must be idle, as Kafka's are.
                    settings.put("balancer.enable", false);
                }
                if (options.nodes > 1) {
                    settings.put("cluster.join", quorum);
                }
            }
        }
        if (options.tlsReplication) {
            settings.putAll(options.certificate.orElseThrow().replicationSettings(type));
        }
        settings.putAll(options.brokerSettings);
        var lines =
                settings.entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .toList();
        return Files.write(home.resolve("node-" + id + ".properties"), lines).toString();
    }

    private String quorumAddress(int id) {
        return processes.addresses(id).peer();
    }

    private String joinNodes(IntFunction<String> value) {
        return IntStream.rangeClosed(1, options.nodes)
                .mapToObj(value)
                .collect(Collectors.joining(","));
    }
}
