package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command-line options of the comparison.
public final class Options {
    enum Format {
        TABLE,
        JSON
    }

    /// The number of topics in the `partitions` workload.
    static final int TOPICS = 10;

    /// The nodes that the scale-out workload adds to the cluster.
    static final int SCALE_OUT_NODES = 2;

    private static final int STEADY_ROUNDS = 6;
    private static final int STEADY_LOAD_BEFORE_ROUND_S = 2;

    /// Bounds the heap that the latencies of one interval need.
    private static final int FIXED_RATE_RECORDS_MAX = 20_000_000;

    @Option(
            names = "--nodes",
            paramLabel = "1|3",
            description = "Nodes per cluster, and the replication factor.")
    public int nodes = 1;

    @Option(
            names = "--workloads",
            split = ",",
            paramLabel = "NAME",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description =
                    "Any of ${COMPLETION-CANDIDATES}. By default, all that the number of nodes allows.")
    public List<Workload> workloads = new ArrayList<>();

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "kafka,moldau",
            description = "The systems to run, in this order.")
    List<BrokerType> systems = new ArrayList<>();

    @Option(
            names = "--steady",
            description = "Runs the systems in alternating rounds, which count once both are warm.")
    boolean steady;

    @Option(
            names = "--warmup-limit",
            paramLabel = "SECONDS",
            description =
                    "With --steady and in the after-start workloads, the time per system after which no further warm-up round starts.")
    int warmupLimitSeconds = 900;

    @Option(
            names = "--reuse-clusters",
            description =
                    "With --steady, runs all workloads on the same clusters, which shortens the later warm-ups.")
    boolean reusesClusters;

    @Option(
            names = "--jit-share",
            description =
                    "Reports the JIT compilers' share of the brokers' CPU time, also without --steady.")
    boolean reportsJitShare;

    @Option(
            names = "--windows",
            split = ",",
            paramLabel = "FROM-TO",
            defaultValue = "5-15,30-60",
            converter = Window.Parser.class,
            description = "The seconds after the restart that the after-start workloads measure.")
    List<Window> windows = new ArrayList<>();

    @Option(names = "--tls", description = "Uses TLS between the clients and the brokers.")
    boolean tls;

    @Option(names = "--tls-replication", description = "With --tls, also uses TLS for replication.")
    boolean tlsReplication;

    /// Created before the first cluster starts, if one has a TLS listener.
    Optional<TlsCertificate> certificate = Optional.empty();

    // No option sets these. Nodes that keep their data also need the same ports again.
    boolean keepsData;
    public int firstPort;

    @Option(
            names = "--rates",
            split = ",",
            paramLabel = "N",
            defaultValue = "2000,10000",
            description = "Records per second in pubsub-latency.")
    List<Integer> rates = new ArrayList<>();

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "Load before each measurement.")
    int warmupSeconds = 20;

    @Option(
            names = "--duration",
            paramLabel = "SECONDS",
            description =
                    "Measured time of the latency, commit, transaction, failover, after-start and beside workloads, and of the idle nodes and the commits of a growing cluster.")
    int durationSeconds = 20;

    @Option(
            names = "--records",
            paramLabel = "N",
            description =
                    "Records in produce, consume, compaction, streams and pubsub; four times as many in produce-small, half as many in startup, five times as many in scale-out.")
    int records = 400_000;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "Partitions in the partitions workload; a multiple of 10.")
    int partitions = 1000;

    @Option(
            names = "--crowd",
            paramLabel = "N",
            description = "Multiplies the clients of the heavy load in the beside workloads.")
    int crowd = 1;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description =
                    "Measured runs of each workload: 1 by default, 6 with --steady. The table shows the median.")
    Optional<Integer> rounds = Optional.empty();

    @Mixin final GrowthOptions growth = new GrowthOptions();

    @Option(
            names = "--jvm",
            paramLabel = "OPTION",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "A JVM option for all brokers. Repeatable.")
    List<String> jvmOptions = new ArrayList<>();

    @Option(
            names = "--broker",
            paramLabel = "KEY=VALUE",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "A setting for all brokers. Repeatable.")
    public Map<String, String> brokerSettings = new LinkedHashMap<>();

    @Option(
            names = "--client",
            paramLabel = "KEY=VALUE",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "A setting for all clients. Repeatable.")
    Map<String, String> clientSettings = new LinkedHashMap<>();

    @Option(names = "--moldau", paramLabel = "FILE", description = "The Moldau executable.")
    public Path moldau = inCheckout("deploy/target/moldau");

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Another Moldau executable, which is measured instead of Kafka.")
    Optional<Path> baseline = Optional.empty();

    @Option(
            names = "--kafka-libs",
            paramLabel = "DIR",
            description = "The directory with the jars of the Kafka broker.")
    Path kafkaLibs = Path.of(System.getProperty("compare.kafka.libs", "libs"));

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "The parent directory for data and logs.")
    Path directory = inCheckout("benchmarks/target");

    @Option(
            names = "--format",
            paramLabel = "table|json",
            defaultValue = "table",
            description = "The output format. Progress goes to standard error.")
    Format format = Format.TABLE;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Prints this help.")
    boolean help;

    public static Path inCheckout(String path) {
        return Path.of(System.getProperty("compare.checkout", "."), path);
    }

    Path executableOf(BrokerType system) {
        return system == BrokerType.BASELINE ? baseline.orElseThrow() : moldau;
    }

    int measuredRounds() {
        return rounds.orElse(steady ? STEADY_ROUNDS : 1);
    }

    /// Returns the time of unmeasured load in each round of a workload that has a steady state.
    /// With `--steady`, it only has to connect the round's new clients.
    int loadBeforeRoundSeconds() {
        return steady ? Math.min(warmupSeconds, STEADY_LOAD_BEFORE_ROUND_S) : warmupSeconds;
    }

    /// Returns true if a workload reports the CPU time of the JIT compilers.
    boolean measuresJit() {
        return steady
                || reportsJitShare
                || selectedWorkloads().stream().anyMatch(Workload::isAfterStart);
    }

    /// Returns the options that follow those of the brokers' start scripts.
    List<String> brokerJvmOptions() {
        var all = new ArrayList<>(growth.jvmOptions());
        all.addAll(jvmOptions);
        if (measuresJit()) {
            all.add(CompilerThreads.JVM_OPTION);
        }
        return all;
    }

    List<Workload> selectedWorkloads() {
        if (growth.isSelected()) {
            return List.of();
        }
        return workloads.isEmpty()
                ? Stream.of(Workload.values()).filter(workload -> workload.supports(nodes)).toList()
                : workloads;
    }

    /// @throws IllegalArgumentException if a value is out of range or two options conflict
    void validate() {
        growth.validate();
        if (growth.isSelected()) {
            require(
                    workloads.isEmpty() && !steady,
                    "a growing cluster excludes --workloads and --steady");
            nodes = GrowthOptions.INITIAL_NODES;
        }
        if (baseline.isPresent()) {
            systems.replaceAll(system -> system.isMoldau() ? system : BrokerType.BASELINE);
        }
        require(
                systems.contains(BrokerType.BASELINE) == baseline.isPresent(),
                "--systems must include baseline if and only if --baseline is set");
        require(nodes == 1 || nodes == 3, "--nodes must be 1 or 3");
        require(tls || !tlsReplication, "--tls-replication needs --tls");
        requireRange("--warmup", warmupSeconds, 0, 3600);
        requireRange("--duration", durationSeconds, 1, 3600);
        requireRange("--records", records, 1, 100_000_000);
        requireRange("--crowd", crowd, 1, 10);
        requireRange("--rounds", measuredRounds(), 1, 1000);
        requireRange("--warmup-limit", warmupLimitSeconds, 1, 86_400);
        if (workloads.contains(Workload.PUBSUB_LATENCY)) {
            int seconds = Math.max(durationSeconds, loadBeforeRoundSeconds());
            rates.forEach(
                    rate -> requireRange("--rates", rate, 1, FIXED_RATE_RECORDS_MAX / seconds));
        }
        require(!rates.isEmpty() && Collections.min(rates) > 0, "--rates must be positive");
        require(
                !steady || systems.stream().distinct().count() == systems.size(),
                "with --steady, --systems must name a system only once");
        if (reusesClusters) {
            require(steady, "--reuse-clusters needs --steady");
            for (var workload : selectedWorkloads()) {
                require(
                        workload.hasSteadyState() && !workload.isBesideLoad(),
                        "the workload "
                                + workload
                                + " needs clusters of its own; remove it or --reuse-clusters");
            }
        }
        int second = 0;
        for (var window : windows) {
            require(
                    second <= window.fromSecond() && window.fromSecond() < window.toSecond(),
                    "--windows must be in ascending order and must not overlap");
            second = window.toSecond();
        }
        require(
                partitions > 0 && partitions % TOPICS == 0,
                "--partitions must be a positive multiple of " + TOPICS);
        for (var workload : workloads) {
            require(workload.supports(nodes), "the workload " + workload + " needs --nodes 3");
        }
    }

    /// @throws IllegalArgumentException if a file that the selected systems need is missing
    void requireFiles() throws IOException {
        if (systems.contains(BrokerType.MOLDAU)) {
            requireExecutable(moldau, "run benchmarks/compare --build, or set --moldau");
        }
        baseline.ifPresent(file -> requireExecutable(file, "correct --baseline"));
        if (systems.contains(BrokerType.KAFKA)) {
            require(
                    !kafkaJar().isEmpty(),
                    "no Kafka broker jar (kafka_2.13-*.jar) in "
                            + kafkaLibs
                            + "; run benchmarks/compare --build, or set --kafka-libs");
        }
        require(
                Files.exists(Path.of("/proc/self/status")),
                "the comparison needs Linux, because it reads memory usage from /proc");
    }

    private static void requireExecutable(Path file, String remedy) {
        require(
                Files.isRegularFile(file) && Files.isExecutable(file),
                "no Moldau executable at " + file + "; " + remedy);
    }

    /// Returns the name of Kafka's broker jar, which includes its version, or an empty string.
    private String kafkaJar() throws IOException {
        if (!Files.isDirectory(kafkaLibs)) {
            return "";
        }
        try (var files = Files.list(kafkaLibs)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("kafka_2.*[.]jar"))
                    .findFirst()
                    .orElse("");
        }
    }

    /// Returns the parameters of the run. Values of settings are omitted, since they can be
    /// secrets.
    Map<String, Object> describe() throws IOException, InterruptedException {
        var parameters = new LinkedHashMap<String, Object>();
        parameters.put("nodes", nodes);
        parameters.put("warmupSeconds", warmupSeconds);
        parameters.put("durationSeconds", durationSeconds);
        parameters.put("records", records);
        parameters.put("partitions", partitions);
        parameters.put("brokerSettings", brokerSettings.keySet());
        parameters.put("clientSettings", clientSettings.keySet());
        parameters.put("kafkaJar", kafkaJar());
        parameters.put("java", Runtime.version().toString());
        parameters.put("cores", Runtime.getRuntime().availableProcessors());
        parameters.put("commit", Commit.of(moldau));
        baseline.ifPresent(file -> parameters.put("baselineCommit", Commit.of(file)));
        parameters.put("rounds", measuredRounds());
        parameters.put("steady", steady);
        parameters.put("warmupLimitSeconds", warmupLimitSeconds);
        parameters.put("tls", tls);
        parameters.put("tlsReplication", tlsReplication);
        parameters.put("rates", rates);
        parameters.put("crowd", crowd);
        parameters.put("jvmOptions", jvmOptions);
        if (growth.isSelected()) {
            parameters.put("growth", growth.describe());
        }
        return parameters;
    }

    static void requireRange(String name, int value, int min, int max) {
        require(min <= value && value <= max, name + " must be between " + min + " and " + max);
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
