package io.moldau.benchmarks.features;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Clients;
import io.moldau.benchmarks.compare.Cluster;
import io.moldau.benchmarks.compare.Options;
import io.moldau.benchmarks.compare.Workload;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.NullMarked;

/// The clusters, files and other set-ups that the cases of a suite share. Each is created when a
/// case first needs it.
@NullMarked
final class Fixture implements AutoCloseable {
    private static final int PORTS_PER_CLUSTER = 20;

    private final FeatureOptions options;
    private final Path home;
    private final Path files;
    private final SequencedMap<Object, Object> shared = new LinkedHashMap<>();
    private int clusters;
    private int nextPort;

    Fixture(FeatureOptions options, Path home) throws IOException {
        this.options = options;
        this.home = home;
        this.files = Files.createDirectories(home.resolve("files"));
        this.nextPort = options.firstPort;
    }

    /// Returns the value of this key, which is closed with the fixture if it can be closed.
    <T> T shared(Object key, Class<T> type, Callable<T> factory) throws Exception {
        if (!shared.containsKey(key)) {
            shared.put(key, factory.call());
        }
        return type.cast(shared.get(key));
    }

    /// Returns a running node with the default settings.
    Cluster moldau() throws Exception {
        return cluster(BrokerType.MOLDAU, 1, Map.of());
    }

    Cluster kafka() throws Exception {
        return cluster(BrokerType.KAFKA, 1, Map.of());
    }

    /// Returns the running cluster that all callers with the same arguments share.
    Cluster cluster(BrokerType type, int nodes, Map<String, String> settings) throws Exception {
        return shared(
                List.of(type, nodes, settings),
                Cluster.class,
                () -> {
                    var cluster = newCluster(type, nodes, settings);
                    cluster.startEmpty();
                    return cluster;
                });
    }

    /// Returns a new cluster that is not started. It is closed with the fixture at the latest.
    Cluster newCluster(BrokerType type, int nodes, Map<String, String> settings) throws Exception {
        var layout = new Options();
        layout.nodes = nodes;
        layout.moldau = options.executable;
        layout.workloads = List.of(Workload.PRODUCE);
        layout.brokerSettings.putAll(settings);
        if (options.firstPort != 0) {
            layout.firstPort = nextPort;
            nextPort += PORTS_PER_CLUSTER;
        }
        var directory = home.resolve(type + "-" + ++clusters);
        return shared(directory, Cluster.class, () -> new Cluster(type, layout, directory));
    }

    /// Returns the shared Java clients of a cluster.
    Clients clients(Cluster cluster) throws Exception {
        var layout = new Options();
        layout.nodes = cluster.size();
        return shared(
                cluster, Clients.class, () -> new Clients(cluster.bootstrapServers(), layout));
    }

    int freePort() {
        return options.firstPort == 0 ? FreePorts.next() : nextPort++;
    }

    /// Returns a path in a directory that is deleted with the fixture.
    Path file(String name) {
        return files.resolve(name);
    }

    Path executable() {
        return options.executable.toAbsolutePath();
    }

    /// Returns a `moldau` command that needs no cluster.
    ProcessBuilder command(String... arguments) {
        var command = new ProcessBuilder(executable().toString()).directory(files.toFile());
        command.command().addAll(List.of(arguments));
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return command;
    }

    /// Returns a `moldau` command that is addressed to a cluster.
    ProcessBuilder command(Cluster cluster, String... arguments) {
        var command = command(arguments);
        command.environment().put("MOLDAU_BOOTSTRAP", cluster.bootstrapServers());
        return command;
    }

    /// Returns a command of Kafka's tools, with the heap that their start script sets.
    ProcessBuilder kafkaTool(String mainClass, String... arguments) throws IOException {
        var command = java("-Xmx256m", "-XX:+UseG1GC", "-cp", classPathOf("kafka-tools-4.3.1"));
        command.command().add(mainClass);
        command.command().addAll(List.of(arguments));
        return command;
    }

    ProcessBuilder java(String... arguments) {
        var command = new ArrayList<>(List.of(arguments));
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        return new ProcessBuilder(command).directory(files.toFile());
    }

    /// @param client a directory of `chaos-tests/clients`
    String classPathOf(String client) throws IOException {
        var jars = options.clients.resolve(client).toAbsolutePath();
        if (!Files.isDirectory(jars)) {
            throw new IOException(
                    "%s is missing; run ./mvnw package --file chaos-tests/clients/%s/pom.xml"
                            .formatted(jars, client));
        }
        return jars + "/*";
    }

    @Override
    public void close() throws IOException {
        for (var value : shared.reversed().values()) {
            if (value instanceof AutoCloseable resource) {
                Utils.closeQuietly(resource, "a shared set-up");
            }
        }
        Utils.delete(files.toFile());
    }
}
