package io.moldau.chaos.harness;

import io.moldau.chaos.fault.FaultKind;
import io.moldau.chaos.report.ReportText;
import io.moldau.chaos.run.ExternalCluster.Action;
import io.moldau.chaos.run.StopOnSignal;
import io.moldau.chaos.store.S3Program;
import io.moldau.chaos.workload.WorkloadKind;
import io.moldau.cli.common.DurationConverter;
import io.moldau.cli.common.ReportFormat;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/// `moldau chaos run`: injects faults into a cluster of real processes and checks the history of
/// its clients.
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts a cluster of real processes, injects faults under load, and checks the clients'"
                    + " history for anomalies.",
            "",
            "Exits with 0 if no anomaly was found and the run completed as planned."
        })
public final class RunCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int SEED_BITS = 40;

    @Spec private CommandSpec spec;

    @Option(
            names = "--nodes",
            defaultValue = "3",
            paramLabel = "N",
            description = "Number of nodes to start, at least 3 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--minutes",
            defaultValue = "10",
            paramLabel = "M",
            description = "Minutes of fault injection (default: ${DEFAULT-VALUE}).",
            converter = DurationConverter.Minutes.class)
    private double minutes;

    @Option(
            names = "--rate",
            defaultValue = "500",
            paramLabel = "R",
            description =
                    "Maximum records per second of all producers combined (default:"
                            + " ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "Seed of the fault schedule: the kinds, targets and times of all faults.")
    private Long seed;

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "FAULT",
            description = {
                "Inject only these faults, by name or by family (processes, links, admin, clients,"
                        + " disks, availability, store, members; default: all except members and power-cut):",
                "kill, fast-restart, term, rolling, pause, coordinator-pause, clock, partition-one-way, partition,"
                        + " isolate, delay, throttle, blackhole, reset, voters, reassign, elect,"
                        + " balance, client-crash, late-request, truncate, flip-bits, stale-log, delete-index,"
                        + " power-loss, power-cut, disk-loss, disk-full, disk-hang, log-dir-hang,"
                        + " metadata-hang, disk-slow, disk-nearly-full, full-restore, disk-swap,"
                        + " log-dir-swap, log-dir-rollback, slow-node, vanish, rack-loss, store-stop, store-pause,"
                        + " grow, shrink, replace-node, replace-disk, swap-voter, voter-loss."
            })
    private List<String> faults = List.of();

    @Option(
            names = "--workload",
            split = ",",
            paramLabel = "WORKLOAD",
            description =
                    "Run only these workloads: assign, group, txn, share, metadata, schemas, librdkafka,"
                            + " kafka-python (default: all except txn, share and schemas).")
    private List<String> workloads = List.of();

    @Option(
            names = "--topics",
            defaultValue = "2",
            paramLabel = "N",
            description = "Number of topics to produce to (default: ${DEFAULT-VALUE}).")
    private int topics;

    @Option(
            names = "--partitions",
            defaultValue = "6",
            paramLabel = "N",
            description = "Number of partitions per topic (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "Directory for the history, the report and the nodes' data (default:"
                            + " ./chaos-SEED).")
    private Path out;

    @Option(names = "--keep", description = "Keep the nodes' directories even if the run passes.")
    private boolean keep;

    @Option(
            names = "--secure",
            description = "Clients use TLS and SCRAM, and the nodes enforce ACLs.")
    private boolean secure;

    @Option(
            names = "--tiered",
            description =
                    "The topics use tiered storage, in an S3 server that the run starts, stops and pauses.")
    private boolean tiered;

    @Option(
            names = "--backups",
            description =
                    "Back up the cluster every 20 s, into the S3 server if there is one, and otherwise into a directory. After the run, delete the disks, restore the backups and check them against the history.")
    private boolean backups;

    @Option(
            names = "--max-restores",
            defaultValue = "10",
            paramLabel = "N",
            description =
                    "With --backups: the maximum number of backups to restore, spread over the run (default: ${DEFAULT-VALUE}).")
    private int maxRestores;

    @Option(
            names = "--s3-server",
            paramLabel = "PATH",
            description =
                    "With --tiered or --backups: MinIO's executable, or a directory with the jars of S3Proxy (default with --tiered: minio on the PATH, or a server that the build has installed).")
    private Path s3Server;

    @Option(
            names = "--executable",
            paramLabel = "FILE",
            description = "The moldau executable to test (default: this one).")
    private Path executable;

    @Option(
            names = "--upgrade-from",
            paramLabel = "FILE",
            description =
                    "Start the nodes with this earlier executable, and during the run upgrade them, roll them back, upgrade them again and finalize the upgrade.")
    private Path upgradeFrom;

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
                    "Output format: text, or json for a single result line without progress"
                            + " output.")
    private ReportFormat format;

    @ArgGroup(exclusive = false, heading = "%nTo test an external cluster:%n")
    private ExternalClusterOptions external;

    /// The address of an external cluster and the commands that control its nodes.
    private static final class ExternalClusterOptions {
        @Option(
                names = "--target",
                required = true,
                paramLabel = "HOST:PORT",
                description = "Bootstrap address of the cluster.")
        private String bootstrap;

        @Option(
                names = "--target-name",
                defaultValue = "another cluster",
                paramLabel = "NAME",
                description = "Name of the cluster in the report.")
        private String name;

        @Option(
                names = "--kill-cmd",
                paramLabel = "LINE",
                description =
                        "Shell command that sends SIGKILL to a node. In all commands, {id} is"
                                + " replaced with the node id.")
        private String kill;

        @Option(
                names = "--stop-cmd",
                paramLabel = "LINE",
                description =
                        "Shell command that sends SIGTERM to a node and waits until it exits.")
        private String stop;

        @Option(
                names = "--start-cmd",
                paramLabel = "LINE",
                description =
                        "Shell command that starts a node on its existing data. It may wait until"
                                + " the node is ready.")
        private String start;

        @Option(
                names = "--pause-cmd",
                paramLabel = "LINE",
                description = "Shell command that sends SIGSTOP to a node.")
        private String pause;

        @Option(
                names = "--resume-cmd",
                paramLabel = "LINE",
                description = "Shell command that sends SIGCONT to a node.")
        private String resume;

        private ChaosRunConfig.Target target() {
            var commands = new EnumMap<Action, String>(Action.class);
            commands.put(Action.KILL, kill);
            commands.put(Action.STOP, stop);
            commands.put(Action.START, start);
            commands.put(Action.PAUSE, pause);
            commands.put(Action.RESUME, resume);
            commands.values().removeIf(Objects::isNull);
            return new ChaosRunConfig.Target(name, bootstrap, commands);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        var config = config();
        Files.createDirectories(config.outputDirectory());
        var stdout = spec.commandLine().getOut();
        boolean isText = format == ReportFormat.TEXT;
        var chaosRun = new ChaosRun(config, isText ? stdout : new PrintWriter(Writer.nullWriter()));
        // After Ctrl-C, the active faults are reverted and the history is checked.
        try (var _ = new StopOnSignal(chaosRun::stop)) {
            var result = chaosRun.run();
            if (isText) {
                printResult(result, config, stdout);
            } else {
                stdout.println(ChaosRunJson.of(result));
            }
            stdout.flush();
            return result.report().passed() ? 0 : FAILED;
        }
    }

    private static void printResult(
            ChaosRun.Result result, ChaosRunConfig config, PrintWriter stdout) {
        var report = result.report();
        stdout.println();
        stdout.println(ReportText.of(report).strip());
        stdout.println(result.recoveries());
        stdout.printf(
                Locale.ROOT,
                "longest read_committed stall %.1f s%n",
                result.longestStallNanos() / 1e9);
        stdout.println("report: " + config.outputDirectory().resolve("report.html"));
        stdout.println(report.passed() ? "chaos: passed" : "chaos: FAILED");
        if (!report.passed()) {
            stdout.println("replay: " + config.replay());
        }
    }

    private ChaosRunConfig config() {
        if (nodes < 3 && external == null) {
            throw usageError(
                    "--nodes must be at least 3: a smaller cluster cannot tolerate the loss of a"
                            + " node.");
        }
        if (secure && external != null) {
            throw usageError("--secure cannot be combined with --target.");
        }
        if (upgradeFrom != null && external != null) {
            throw usageError("--upgrade-from cannot be combined with --target.");
        }
        if (upgradeFrom != null && !Files.isExecutable(upgradeFrom)) {
            throw usageError(
                    "--upgrade-from: %s is not an executable file.".formatted(upgradeFrom));
        }
        if (tiered && (external != null || upgradeFrom != null)) {
            throw usageError("--tiered cannot be combined with --target or --upgrade-from.");
        }
        validateBackupOptions();
        long effectiveSeed =
                seed != null ? seed : ThreadLocalRandom.current().nextLong(1L << SEED_BITS);
        var directory = out != null ? out : Path.of("chaos-" + effectiveSeed);
        return new ChaosRunConfig(
                nodes,
                Duration.ofMillis((long) (minutes * 60_000)),
                rate,
                topics,
                partitions,
                effectiveSeed,
                faults(),
                workloads(),
                directory.toAbsolutePath().normalize(),
                keep,
                executable(),
                Optional.ofNullable(upgradeFrom).map(Path::toAbsolutePath),
                overrides,
                Optional.ofNullable(external).map(ExternalClusterOptions::target),
                replay(spec.commandLine().getParseResult(), effectiveSeed),
                secure,
                hasS3Server() ? Optional.of(s3Program()) : Optional.empty(),
                tiered,
                backups ? maxRestores : 0);
    }

    private void validateBackupOptions() {
        if (backups && (external != null || upgradeFrom != null)) {
            throw usageError("--backups cannot be combined with --target or --upgrade-from.");
        }
        if (s3Server != null && !tiered && !backups) {
            throw usageError("--s3-server needs --tiered or --backups.");
        }
        if (!backups && spec.commandLine().getParseResult().hasMatchedOption("--max-restores")) {
            throw usageError("--max-restores needs --backups.");
        }
        if (maxRestores < 1) {
            throw usageError("--max-restores must be at least 1.");
        }
    }

    private boolean hasS3Server() {
        return tiered || s3Server != null;
    }

    private S3Program s3Program() {
        if (s3Server != null) {
            return S3Program.at(s3Server)
                    .orElseThrow(() ->
                            usageError(
                                    "--s3-server: %s is neither an executable file nor a directory with the jars of S3Proxy."
                                            .formatted(s3Server)));
        }
        return S3Program.find(System.getenv().getOrDefault("PATH", ""), executable())
                .orElseThrow(() ->
                        usageError(
                                "--tiered needs an S3 server, but minio is not on the PATH. Install MinIO, or pass its executable or a directory with the jars of S3Proxy as --s3-server PATH."));
    }

    private ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private Set<FaultKind> faults() {
        Set<FaultKind> kinds;
        try {
            kinds = faults.isEmpty() ? FaultKind.defaults() : FaultKind.of(faults);
        } catch (IllegalArgumentException e) {
            throw usageError(e.getMessage());
        }
        boolean removed =
                !hasS3Server() && kinds.removeIf(kind -> kind.family() == FaultKind.Family.STORE);
        if (removed && !faults.isEmpty()) {
            throw usageError(
                    "The faults store-stop and store-pause need --tiered, or --backups with --s3-server.");
        }
        if (faults.isEmpty()
                && Collections.disjoint(
                        workloads(), Set.of(WorkloadKind.GROUP, WorkloadKind.TXN))) {
            kinds.remove(FaultKind.COORDINATOR_PAUSE);
        }
        if (faults.isEmpty() && !workloads().contains(WorkloadKind.TXN)) {
            kinds.remove(FaultKind.LATE_REQUEST);
        }
        return kinds;
    }

    private Set<WorkloadKind> workloads() {
        try {
            return workloads.isEmpty() ? WorkloadKind.defaults() : WorkloadKind.of(workloads);
        } catch (IllegalArgumentException e) {
            throw usageError(e.getMessage());
        }
    }

    /// Returns the `--executable` option, or else the executable that started this process.
    private Path executable() {
        if (executable != null) {
            return executable.toAbsolutePath();
        }
        var current = System.getProperty("moldau.executable");
        if (current == null && external == null) {
            throw usageError(
                    "Cannot determine the moldau executable. Specify it with --executable FILE.");
        }
        return Path.of(current == null ? "moldau" : current).toAbsolutePath();
    }

    /// Returns the command line of this run, with `--seed` added if it was not given.
    static String replay(ParseResult parsed, long effectiveSeed) {
        var line = new ArrayList<>(List.of("moldau", "chaos", "run"));
        for (var option : new LinkedHashSet<>(parsed.matchedOptions())) {
            if (option.arity().max() == 0) {
                line.add(option.longestName());
                continue;
            }
            for (var value : option.originalStringValues()) {
                line.add(option.longestName());
                line.add(value.contains(" ") ? "'" + value + "'" : value);
            }
        }
        if (!parsed.hasMatchedOption("--seed")) {
            line.addAll(List.of("--seed", Long.toString(effectiveSeed)));
        }
        return String.join(" ", line);
    }
}
