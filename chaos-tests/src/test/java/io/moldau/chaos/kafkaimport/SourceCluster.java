package io.moldau.chaos.kafkaimport;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ApiVersionsProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/// Kafka nodes that can be stopped and started again. Each is a broker and a controller.
final class SourceCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    record Node(int id, Path home, int port, int saslPort, int controllerPort) {
        Path settings() {
            return home.resolve("server.properties");
        }

        Path logDir() {
            return home.resolve("kafka");
        }
    }

    private final String jars;
    private final boolean hasDynamicQuorum;
    private final List<Node> nodes;
    private final Map<Integer, Process> processes = new TreeMap<>();

    /// @param jars the name of a directory of `clients/pom.xml`
    SourceCluster(Path home, String jars, int count, boolean hasDynamicQuorum) throws IOException {
        this.jars = jars;
        this.hasDynamicQuorum = hasDynamicQuorum;
        this.nodes =
                IntStream.rangeClosed(1, count)
                        .mapToObj(id ->
                                new Node(
                                        id,
                                        home.resolve("node-" + id),
                                        AcceptanceSupport.freePort(),
                                        AcceptanceSupport.freePort(),
                                        AcceptanceSupport.freePort()))
                        .toList();
        for (var node : nodes) {
            Files.createDirectories(node.home());
            Files.writeString(node.settings(), settings(node));
        }
    }

    /// Only the first node uses controlled shutdown, because the last ones have no quorum for it.
    private String settings(Node node) {
        var quorum =
                nodes.stream()
                        .map(voter ->
                                (hasDynamicQuorum ? "" : voter.id() + "@")
                                        + "127.0.0.1:"
                                        + voter.controllerPort())
                        .collect(Collectors.joining(","));
        return """
        node.id=%1$s
        process.roles=broker,controller
        listeners=PLAINTEXT://127.0.0.1:%2$s,SASL_PLAINTEXT://127.0.0.1:%3$s,CONTROLLER://127.0.0.1:%4$s
        controller.listener.names=CONTROLLER
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT
        controller.quorum.%5$s=%6$s
        log.dirs=%7$s
        controlled.shutdown.enable=%8$s
        default.replication.factor=%9$s
        offsets.topic.replication.factor=%9$s
        transaction.state.log.replication.factor=%9$s
        min.insync.replicas=%10$s
        transaction.state.log.min.isr=%10$s
        offsets.topic.num.partitions=3
        transaction.state.log.num.partitions=3
        share.coordinator.state.topic.num.partitions=3
        share.coordinator.state.topic.replication.factor=%9$s
        share.coordinator.state.topic.min.isr=%10$s
        sasl.enabled.mechanisms=SCRAM-SHA-256
        listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        auto.create.topics.enable=false
        group.initial.rebalance.delay.ms=0
        log.retention.ms=-1
        log.retention.check.interval.ms=200
        log.segment.delete.delay.ms=0
        log.cleaner.backoff.ms=100
        log.cleaner.dedupe.buffer.size=2097152
        metadata.log.max.record.bytes.between.snapshots=2048
        initial.broker.registration.timeout.ms=240000
        num.io.threads=2
        num.network.threads=1
        background.threads=2
        """
                .formatted(
                        node.id(),
                        node.port(),
                        node.saslPort(),
                        node.controllerPort(),
                        hasDynamicQuorum ? "bootstrap.servers" : "voters",
                        quorum,
                        node.logDir(),
                        node.id() == 1,
                        nodes.size(),
                        nodes.size() / 2 + 1);
    }

    List<Node> nodes() {
        return nodes;
    }

    String bootstrap() {
        return nodes.stream()
                .map(node -> "127.0.0.1:" + node.port())
                .collect(Collectors.joining(","));
    }

    void start() throws IOException {
        for (var node : nodes) {
            launch(node);
        }
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        for (var node : nodes) {
            var probe = new ApiVersionsProbe("127.0.0.1", node.port());
            while (!probe.responds()) {
                if (!processes.get(node.id()).isAlive() || System.nanoTime() - deadlineNanos > 0) {
                    throw new IllegalStateException(
                            "Kafka failed to start: see server.log in " + node.home());
                }
            }
        }
    }

    private void launch(Node node) throws IOException {
        var command = new ArrayList<>(AcceptanceSupport.java("320m"));
        command.addAll(
                List.of(
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "-cp",
                        AcceptanceSupport.classPath(
                                SourceCluster.class, AcceptanceSupport.client(jars)),
                        "io.moldau.chaos.differential.KafkaLauncher",
                        node.settings().toString(),
                        node.logDir().toString()));
        if (hasDynamicQuorum) {
            command.add("--initial-controllers");
            command.add(
                    nodes.stream()
                            .map(voter ->
                                    "%s@127.0.0.1:%s:%s"
                                            .formatted(
                                                    voter.id(),
                                                    voter.controllerPort(),
                                                    new Uuid(1, voter.id())))
                            .collect(Collectors.joining(",")));
        }
        var log = ProcessBuilder.Redirect.appendTo(node.home().resolve("server.log").toFile());
        var builder = new ProcessBuilder(command).directory(node.home().toFile());
        processes.put(node.id(), builder.redirectErrorStream(true).redirectOutput(log).start());
    }

    /// Shuts the nodes down cleanly, at the same time.
    void stop(List<Integer> ids) throws InterruptedException {
        ids.forEach(id -> processes.get(id).destroy());
        for (int id : ids) {
            if (!processes.get(id).waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("timed out stopping Kafka node " + id);
            }
            processes.remove(id);
        }
    }

    void stop() throws InterruptedException {
        stop(List.copyOf(processes.keySet()));
    }

    void kill(int id) {
        processes.remove(id).destroyForcibly().onExit().join();
    }

    /// Sets a node's setting for its next start.
    void configure(Node node, String setting) throws IOException {
        var lines = new ArrayList<>(Files.readAllLines(node.settings()));
        lines.removeIf(line -> line.startsWith(setting.substring(0, setting.indexOf('=') + 1)));
        lines.add(setting);
        Files.write(node.settings(), lines);
    }

    void kill() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
        processes.clear();
    }

    /// Returns the size, modification time and checksum of everything in the log directories.
    Map<Path, String> checksums() throws IOException {
        var checksums = new TreeMap<Path, String>();
        for (var node : nodes) {
            try (var files = Files.walk(node.logDir())) {
                for (var file : files.toList()) {
                    var crc = new CRC32C();
                    crc.update(Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0]);
                    checksums.put(
                            file,
                            "%s %s %s"
                                    .formatted(
                                            Files.size(file),
                                            Files.getLastModifiedTime(file),
                                            HexFormat.of().toHexDigits(crc.getValue())));
                }
            }
        }
        return checksums;
    }

    @Override
    public void close() {
        kill();
    }
}
