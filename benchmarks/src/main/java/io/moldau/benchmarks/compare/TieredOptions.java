package io.moldau.benchmarks.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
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

    @Mixin final StoreOptions store = new StoreOptions();

    /// @throws IllegalArgumentException if a value is out of range
    void validate() {
        Options.requireRange("--read-mb", readMegabytes, MEGABYTES_MIN, 1_000_000);
        Options.requireRange("--replace-mb", replaceMegabytes, MEGABYTES_MIN, 1_000_000);
        Options.requireRange("--passes", passes, 1, 1000);
        Options.requireRange("--warmup", warmupSeconds, 0, 3600);
        Options.requireRange("--duration", durationSeconds, 1, 3600);
        Options.requireRange("--hang", hangSeconds, 1, 3600);
        Options.requireRange("--replay-mb-per-s", replayMegabytesPerSecond, 1, 100_000);
        Options.require(
                !systems.contains(BrokerType.BASELINE), "--systems may name only kafka and moldau");
    }

    /// Returns the options of a cluster that applies retention and starts uploads within a second.
    Options cluster(int nodes, Map<String, String> storeSettings) {
        var settings = new HashMap<>(storeSettings);
        settings.put("log.retention.check.interval.ms", "1000");
        settings.put("remote.log.manager.task.interval.ms", "1000");
        var options = store.cluster(nodes, settings);
        if (phases.contains(Phase.READ)) {
            options.systems = systems;
        }
        return options;
    }
}
