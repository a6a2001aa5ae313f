package io.moldau.chaos.tools;

import static java.util.Map.entry;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/// Runs the command-line tools of one Kafka release, each in its own JVM, as its shell script
/// would.
public final class KafkaTools {
    private static final int TIMEOUT_S = 180;

    /// The packages to search for a tool's main class, newest first. The tools moved between
    /// releases.
    private static final List<String> PACKAGES =
            List.of(
                    "org.apache.kafka.tools.consumer.group",
                    "org.apache.kafka.tools.consumer",
                    "org.apache.kafka.tools.reassign",
                    "org.apache.kafka.tools.streams",
                    "org.apache.kafka.tools",
                    "kafka.admin",
                    "kafka.tools");

    private static final Map<String, String> CLASSES =
            Map.ofEntries(
                    entry("kafka-topics", "TopicCommand"),
                    entry("kafka-streams-groups", "StreamsGroupCommand"),
                    entry("kafka-console-producer", "ConsoleProducer"),
                    entry("kafka-console-consumer", "ConsoleConsumer"),
                    entry("kafka-share-groups", "ShareGroupCommand"),
                    entry("kafka-console-share-consumer", "ConsoleShareConsumer"),
                    entry("kafka-consumer-groups", "ConsumerGroupCommand"),
                    entry("kafka-configs", "ConfigCommand"),
                    entry("kafka-cluster", "ClusterTool"),
                    entry("kafka-get-offsets", "GetOffsetShell"),
                    entry("kafka-metadata-quorum", "MetadataQuorumCommand"),
                    entry("kafka-log-dirs", "LogDirsCommand"),
                    entry("kafka-dump-log", "DumpLogSegments"),
                    entry("kafka-broker-api-versions", "BrokerApiVersionsCommand"),
                    entry("kafka-leader-election", "LeaderElectionCommand"),
                    entry("kafka-reassign-partitions", "ReassignPartitionsCommand"),
                    entry("kafka-features", "FeatureCommand"),
                    entry("kafka-acls", "AclCommand"),
                    entry("kafka-client-metrics", "ClientMetricsCommand"),
                    entry("kafka-consumer-perf-test", "ConsumerPerformance"),
                    entry("kafka-delegation-tokens", "DelegationTokenCommand"),
                    entry("kafka-delete-records", "DeleteRecordsCommand"),
                    entry("kafka-e2e-latency", "EndToEndLatency"),
                    entry("kafka-jmx", "JmxTool"),
                    entry("kafka-groups", "GroupsCommand"),
                    entry("kafka-producer-perf-test", "ProducerPerformance"),
                    entry("kafka-transactions", "TransactionsCommand"),
                    entry("kafka-verifiable-consumer", "VerifiableConsumer"),
                    entry("kafka-verifiable-producer", "VerifiableProducer"));

    private final String release;
    private final Path jars;
    private final List<String> classes = new ArrayList<>();

    /// @param release a version that `clients/pom.xml` downloads, such as `4.3.1`
    public KafkaTools(String release) {
        this.release = release;
        jars = AcceptanceSupport.client("kafka-tools-" + release);
        try (Stream<Path> files = Files.list(jars)) {
            for (var jar :
                    files.filter(file -> file.getFileName().toString().matches("kafka.*\\.jar"))
                            .toList()) {
                try (var jarFile = new JarFile(jar.toFile())) {
                    jarFile.stream()
                            .map(entry -> entry.getName().replace('/', '.'))
                            .forEach(classes::add);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// @param exitStatus the exit status, or -1 if the release has no such tool
    public record Result(int exitStatus, String output, String errors) {}

    /// A running tool process.
    static final class RunningTool {
        private final Process process;
        private final Path output;
        private final Path errors;

        private RunningTool(Process process, Path output, Path errors) {
            this.process = process;
            this.output = output;
            this.errors = errors;
        }

        Result await() {
            try {
                if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                    throw new IllegalStateException(
                            "the tool did not exit: " + Files.readString(output));
                }
                return new Result(
                        process.exitValue(), Files.readString(output), Files.readString(errors));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                process.destroyForcibly();
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        /// Terminates the tool gracefully, like Ctrl-C, and waits for it to exit.
        Result stop() {
            process.destroy();
            return await();
        }
    }

    /// Runs a tool and waits for it to exit.
    ///
    /// @param tool the tool's name, with or without `.sh`
    public Result run(String tool, List<String> arguments, String input) {
        return has(tool)
                ? start(tool, arguments, input).await()
                : new Result(-1, "no such tool\n", "");
    }

    boolean has(String tool) {
        return !mainClass(tool).isEmpty();
    }

    RunningTool start(String tool, List<String> arguments, String input) {
        try {
            var directory =
                    Files.createDirectories(AcceptanceSupport.workDirectory().resolve("tools"));
            var in =
                    Files.writeString(
                            Files.createTempFile(directory, "tool", ".in"),
                            input,
                            StandardCharsets.UTF_8);
            return start(tool, arguments, in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RunningTool start(String tool, List<String> arguments, Path input) {
        try {
            var directory =
                    Files.createDirectories(AcceptanceSupport.workDirectory().resolve("tools"));
            var output = Files.createTempFile(directory, "tool", ".out");
            var errors = Files.createTempFile(directory, "tool", ".err");
            var process =
                    new ProcessBuilder(commandLine(tool, arguments))
                            .redirectInput(input.toFile())
                            .redirectOutput(output.toFile())
                            .redirectError(errors.toFile())
                            .start();
            return new RunningTool(process, output, errors);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> commandLine(String tool, List<String> arguments) {
        var line = new ArrayList<>(AcceptanceSupport.java("256m"));
        // A class data sharing archive halves the startup time of later runs.
        var archive = AcceptanceSupport.workDirectory().resolve("tools-" + release + ".jsa");
        line.addAll(
                List.of(
                        "-XX:+AutoCreateSharedArchive",
                        "-XX:SharedArchiveFile=" + archive,
                        "-Xlog:disable"));
        line.addAll(List.of("-Xlog:all=off", "-cp", jars + File.separator + "*", mainClass(tool)));
        line.addAll(arguments);
        return line;
    }

    private String mainClass(String tool) {
        var simpleName = CLASSES.get(tool.replaceFirst("\\.sh$", ""));
        return PACKAGES.stream()
                .map(packageName -> packageName + "." + simpleName)
                .filter(name -> classes.contains(name + ".class"))
                .findFirst()
                .orElse("");
    }
}
