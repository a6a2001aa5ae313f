package io.moldau.chaos.soak;

import io.moldau.chaos.run.ExitedAtStartException;
import io.moldau.chaos.run.ManagedCluster;
import io.moldau.chaos.run.StopOnSignal;
import io.moldau.cli.common.DurationConverter;
import io.moldau.cli.common.ReportFormat;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `moldau chaos soak`: checks that nodes under a steady load do not use more and more resources.
@Command(
        name = "soak",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts three nodes, keeps creating and dropping topics, groups, producers, transactions and connections, and checks that the nodes' memory, descriptors, threads, metadata directory and metrics do not grow in the second half of the run.",
            "",
            "Exits with 0 if nothing grew, with 1 if something grew or failed, and with 11 if the run was too short to tell."
        })
@NullMarked
public final class SoakCommand implements Callable<Integer> {
    private static final int PORTS = 4 * SoakCluster.NODES;
    private static final int PORT_MAX = 65_535;

    @SuppressWarnings("NullAway.Init") // Picocli sets it.
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--minutes",
            defaultValue = "120",
            paramLabel = "M",
            description =
                    "Minutes of load; growth is judged from 60 on (default: ${DEFAULT-VALUE}).",
            converter = DurationConverter.Minutes.class)
    private double minutes;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "New or empty directory for the samples and the nodes' data (default: ./soak-TIME).")
    private @Nullable Path out;

    @Option(names = "--keep", description = "Keep the nodes' directories even if nothing fails.")
    private boolean keep;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description =
                    "The first of "
                            + PORTS
                            + " consecutive ports on 127.0.0.1 (default: free ports).")
    private @Nullable Integer port;

    @Option(
            names = "--executable",
            paramLabel = "FILE",
            description = "The moldau executable to test (default: this one).")
    private @Nullable Path executable;

    @Option(
            names = "--override",
            paramLabel = "KEY=VALUE",
            description = "Override a setting on every node, as in moldau start.")
    private List<String> overrides = List.of();

    @Option(
            names = "--format",
            defaultValue = "text",
            paramLabel = "FORMAT",
            description =
                    "Output format: text, or json for a single result line without progress output.")
    private ReportFormat format = ReportFormat.TEXT;

    @Override
    public Integer call() throws IOException, InterruptedException {
        var config = config();
        Files.createDirectories(config.outputDirectory());
        var stdout = spec.commandLine().getOut();
        boolean isText = format == ReportFormat.TEXT;
        var run = new SoakRun(config, isText ? stdout : new PrintWriter(Writer.nullWriter()));
        try (var _ = new StopOnSignal(run::stop)) {
            var report = run.run();
            Files.writeString(
                    config.outputDirectory().resolve("report.json"), report.json() + "\n");
            stdout.println(isText ? report.text() : report.json());
            stdout.flush();
            return report.exitStatus();
        } catch (ExitedAtStartException e) {
            var failure = new StartFailure(e.broker());
            var exception = failure.toCliException(); // Reads the log before it is deleted.
            if (failure.hasRejectedArguments()) {
                // The corrected command needs an empty directory.
                ManagedCluster.delete(config.nodesDirectory());
            }
            throw exception;
        }
    }

    private SoakConfig config() {
        var duration = Duration.ofSeconds((long) (minutes * 60));
        if (!duration.isPositive()) {
            throw usageError("--minutes must be positive.");
        }
        var config =
                new SoakConfig(duration, outputDirectory(), keep, executable(), overrides, ports());
        var unsupported = NodeProbe.unsupportedReason();
        if (unsupported.isPresent()) {
            throw usageError(unsupported.get());
        }
        return config;
    }

    private Path outputDirectory() {
        var directory = out != null ? out : Path.of("soak-" + System.currentTimeMillis() / 1_000);
        var entries = directory.toFile().list();
        if (Files.exists(directory) && (entries == null || entries.length > 0)) {
            throw usageError(
                    "--out: %s is not an empty directory. Remove it, or name another."
                            .formatted(directory));
        }
        return directory.toAbsolutePath().normalize();
    }

    private Path executable() {
        var file =
                executable != null
                        ? executable
                        : Path.of(System.getProperty("moldau.executable", "moldau"));
        if (!Files.isRegularFile(file) || !Files.isExecutable(file)) {
            throw usageError(
                    "%s is not an executable file. Specify one with --executable FILE."
                            .formatted(file));
        }
        return file.toAbsolutePath();
    }

    private IntSupplier ports() {
        if (port == null) {
            return FreePorts::next;
        }
        int firstMax = PORT_MAX - PORTS + 1;
        if (port < 1 || port > firstMax) {
            throw usageError("--port must be between 1 and %s.".formatted(firstMax));
        }
        if (!IntStream.range(port, port + PORTS).allMatch(FreePorts::isFree)) {
            throw usageError(
                    "--port: the %s ports from %s on are not all free. Choose others."
                            .formatted(PORTS, port));
        }
        return new AtomicInteger(port)::getAndIncrement;
    }

    private ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
