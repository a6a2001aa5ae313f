package io.moldau.benchmarks.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/// The command-line options of `benchmarks/tiered`.
final class TieredOptions {
    enum Phase {
        READ,
        REPLACE,
        LATENCY
    }

    private static final int MEGABYTES_MIN = 50;

    @Option(
            names = "--phases",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "read,replace,latency",
            description = "The phases to run.")
    List<Phase> phases = new ArrayList<>();

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            defaultValue = "kafka,moldau",
            description = "The systems of the read phase. The other phases run only Moldau.")
    List<BrokerType> systems = new ArrayList<>();

    @Option(
            names = "--read-mb",
            paramLabel = "MB",
            description = "Remote records in the read phase.")
    int readMegabytes = 2_000;

    @Option(
            names = "--passes",
            paramLabel = "N",
            description =
                    "Reads of those records after the first one, which is reported separately.")
    int passes = 2;

    @Option(
            names = "--replace-mb",
            paramLabel = "MB",
            description =
                    "Records in the replace phase, which the latency phase replays. A 25th stays local.")
    int replaceMegabytes = 5_000;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "Load before the first latency is measured.")
    int warmupSeconds = 20;

    @Option(
            names = "--duration",
            paramLabel = "SECONDS",
            description = "Measured time of each latency, except during the hang.")
    int durationSeconds = 16;

    @Option(
            names = "--replay-mb-per-s",
            paramLabel = "N",
            description = "The rate of the limited replay.")
    int replayMegabytesPerSecond = 20;

    @Option(names = "--hang", paramLabel = "SECONDS", description = "How long the bucket hangs.")
    int hangSeconds = 300;

    @Option(
            names = "--s3-server",
            paramLabel = "PATH",
            showDefaultValue = Visibility.NEVER,
            description =
                    "MinIO's executable, or a directory with the jars of S3Proxy. By default, minio on the PATH, or a server that the build has installed.")
    Optional<Path> s3Server = Optional.empty();

    @Option(
            names = "--broker",
            paramLabel = "KEY=VALUE",
            showDefaultValue = Visibility.NEVER,
            description = "A setting for all brokers. Repeatable.")
    Map<String, String> brokerSettings = new LinkedHashMap<>();

    @Option(names = "--moldau", paramLabel = "FILE", description = "The Moldau executable.")
    Path moldau = new Options().moldau;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "The parent directory for data and logs. It needs four times --replace-mb.")
    Path directory = new Options().directory;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Prints this help.")
    boolean help;

    /// @throws IllegalArgumentException if a value is out of range
    void validate() {
        Options.requireRange("--read-mb", readMegabytes, MEGABYTES_MIN, 1_000_000);
        Options.requireRange("--replace-mb", replaceMegabytes, MEGABYTES_MIN, 1_000_000);
        Options.requireRange("--passes", passes, 1, 1000);
        Options.requireRange("--warmup", warmupSeconds, 0, 3600);
        Options.requireRange("--duration", durationSeconds, 1, 3600);
        Options.requireRange("--hang", hangSeconds, 1, 3600);
        Options.requireRange("--replay-mb-per-s", replayMegabytesPerSecond, 1, 100_000);
    }

    /// Returns the options of a cluster that applies retention and starts uploads within a second.
    Options cluster(int nodes, Map<String, String> storeSettings) {
        var options = new Options();
        options.nodes = nodes;
        options.moldau = moldau;
        options.systems = phases.contains(Phase.READ) ? systems : List.of(BrokerType.MOLDAU);
        options.workloads = List.of(Workload.CONSUME);
        options.brokerSettings.put("log.retention.check.interval.ms", "1000");
        options.brokerSettings.put("remote.log.manager.task.interval.ms", "1000");
        options.brokerSettings.putAll(storeSettings);
        options.brokerSettings.putAll(brokerSettings);
        return options;
    }
}
