package io.moldau.cli.dev;

import io.moldau.broker.text.Json;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.dev.cluster.ClusterSpec;
import io.moldau.cli.dev.cluster.RevertOnExit;
import io.moldau.cli.dev.cluster.TestCluster;
import io.moldau.cli.dev.control.ClusterRoutes;
import io.moldau.cli.dev.control.ControlServer;
import io.moldau.env.BuildInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Runs the cluster of `moldau dev --ephemeral` or `--faults` in the foreground.
final class TestClusterRunner {
    private static final Duration HEALTH_CHECK_INTERVAL = Duration.ofMillis(100);

    private final CliSession session;
    private final ClusterSpec spec;
    private final boolean asJson;

    /// Completes when the cluster must stop; exceptionally if it has failed.
    private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    TestClusterRunner(CliSession session, ClusterSpec spec, boolean asJson) {
        this.session = session;
        this.spec = spec;
        this.asJson = asJson;
    }

    /// Runs the cluster in a temporary directory until standard input closes or a signal arrives.
    int runEphemeral() throws IOException {
        var directory = Files.createTempDirectory("moldau-dev-");
        try (var _ = RevertOnExit.delete(directory.toString())) {
            Thread.ofPlatform()
                    .daemon()
                    .name("standard-input")
                    .start(() -> {
                        SupervisorProcess.awaitEnd(session.in());
                        session.err()
                                .println("moldau: Stopping, because standard input is closed.");
                        stopRequested.complete(null);
                    });
            return run(directory);
        } finally {
            stopped.complete(null);
        }
    }

    /// Runs the cluster until a signal arrives, and keeps its data.
    int runIn(Path directory) throws IOException {
        try {
            return run(directory);
        } finally {
            stopped.complete(null);
        }
    }

    private int run(Path directory) throws IOException {
        SupervisorProcess.prepare();
        Runtime.getRuntime().addShutdownHook(new Thread(this::stopOnSignal, "stop"));
        try (var server = spec.faults() ? new ControlServer() : null;
                var cluster = new TestCluster(spec, directory, session.err()::println)) {
            var controlUrl = server == null ? null : server.add(ClusterRoutes.of(cluster));
            Thread.ofPlatform()
                    .daemon()
                    .name("supervisor")
                    .start(() -> supervise(cluster, directory, controlUrl));
            stopRequested.join();
            return ExitStatus.OK;
        }
    }

    private void supervise(TestCluster cluster, Path directory, @Nullable String controlUrl) {
        try {
            cluster.start();
            var fields =
                    readyFields(
                            cluster.bootstrapServers(),
                            directory,
                            controlUrl,
                            cluster.schemaRegistryUrl());
            session.out()
                    .print(
                            (asJson ? Json.of(fields) : banner(cluster, directory, controlUrl))
                                    + "\n");
            session.out().flush();
            while (cluster.failure().isEmpty()) {
                Thread.sleep(HEALTH_CHECK_INTERVAL);
            }
            // Ctrl-C reaches the nodes too, and this process may observe their exit first.
            Thread.sleep(HEALTH_CHECK_INTERVAL);
            stopRequested.completeExceptionally(
                    CliException.failure(cluster.failure().orElse("A node failed.")));
        } catch (RuntimeException | InterruptedException failure) {
            stopRequested.completeExceptionally(CliErrors.toCliException(failure));
        }
    }

    /// Returns the fields of the line that `--format json` prints.
    static Map<String, Object> readyFields(
            String bootstrapServers,
            Path directory,
            @Nullable String controlUrl,
            @Nullable String registryUrl) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("bootstrapServers", bootstrapServers);
        fields.put("controlUrl", controlUrl);
        fields.put("dataDirectory", directory.toString());
        if (registryUrl != null) {
            fields.put("schemaRegistryUrl", registryUrl);
        }
        return fields;
    }

    private String banner(TestCluster cluster, Path directory, @Nullable String controlUrl) {
        var text = new StringBuilder(session.bold("Moldau " + BuildInfo.version()));
        text.append(line("data", directory + (spec.ephemeral() ? ", deleted at exit" : "")));
        text.append(line("clients", cluster.bootstrapServers()));
        if (cluster.schemaRegistryUrl() != null) {
            text.append(line("schemas", cluster.schemaRegistryUrl()));
        }
        if (controlUrl != null) {
            text.append(line("status", "curl %s/status".formatted(controlUrl)));
            text.append(line("fault", "curl %s/nodes/kill -d node=1".formatted(controlUrl)));
        }
        return text
                + "\n  Ctrl-C%s stops all nodes.".formatted(spec.ephemeral() ? " or Ctrl-D" : "");
    }

    private String line(String name, String text) {
        return "\n  " + session.dim("%-8s".formatted(name)) + " " + text;
    }

    /// Uses `halt`, because the JVM would exit with 128 plus the signal number.
    private void stopOnSignal() {
        stopRequested.complete(null);
        stopped.join();
        boolean hasFailed = stopRequested.isCompletedExceptionally();
        Runtime.getRuntime().halt(hasFailed ? ExitStatus.FAILURE : ExitStatus.OK);
    }
}
