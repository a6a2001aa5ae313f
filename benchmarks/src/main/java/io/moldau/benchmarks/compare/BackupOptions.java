package io.moldau.benchmarks.compare;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command-line options of `benchmarks/backup`.
final class BackupOptions {
    @Option(names = "--mb", paramLabel = "MB", description = "Records in the first backup.")
    int megabytes = 5_000;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "Load before the first latency is measured.")
    int warmupSeconds = 45;

    @Option(
            names = "--duration",
            paramLabel = "SECONDS",
            description = "Measured time of the latencies before and after the backup.")
    int durationSeconds = 15;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "How often the plain download and the restore alternate.")
    int rounds = 2;

    @Mixin final StoreOptions store = new StoreOptions();

    /// @throws IllegalArgumentException if a value is out of range
    void validate() {
        Options.requireRange("--mb", megabytes, 50, 1_000_000);
        Options.requireRange("--warmup", warmupSeconds, 0, 3600);
        Options.requireRange("--duration", durationSeconds, 1, 3600);
        Options.requireRange("--rounds", rounds, 1, 100);
    }
}
