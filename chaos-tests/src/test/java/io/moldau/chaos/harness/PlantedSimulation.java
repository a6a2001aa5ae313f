package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// Runs the simulation with a planted bug.
final class PlantedSimulation {
    private static final Pattern FAILED_SEED = Pattern.compile("--seed ([0-9]+)");

    /// A bug can violate several invariants, and the first failing seed may show another one.
    private static final int FAILED_SEEDS_MAX = 4;

    private PlantedSimulation() {}

    /// Asserts that a seed with `workload` fails with the anomaly that the bug expects.
    static void assertFinds(PlantedBug bug, String workload, Path directory)
            throws IOException, InterruptedException {
        var executable = bug.plant(directory);
        var report = runUntilFailure(executable, workload, 1);
        for (int failed = 1; failed < FAILED_SEEDS_MAX && !isExpected(bug, report); failed++) {
            System.out.printf("planted: %s; another anomaly: %s%n", bug, report);
            report = runUntilFailure(executable, workload, failedSeed(report) + 1);
        }
        System.out.printf("planted: %s; %s%n", bug, report);
        assertThat(report).contains(bug.expectedAnomalies());
    }

    private static boolean isExpected(PlantedBug bug, String report) {
        return bug.expectedAnomalies().stream().allMatch(report::contains);
    }

    private static long failedSeed(String report) {
        var seed = FAILED_SEED.matcher(report);
        assertThat(seed.find()).as(report).isTrue();
        return Long.parseLong(seed.group(1));
    }

    private static String runUntilFailure(Path executable, String workload, long firstSeed)
            throws IOException, InterruptedException {
        var simulation =
                new ProcessBuilder(
                                executable.toString(),
                                "chaos",
                                "sim",
                                "--with=" + workload,
                                "--from=" + firstSeed,
                                "--seeds=2000",
                                "--format=json")
                        .redirectErrorStream(true)
                        .start();
        var report = new String(simulation.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(simulation.waitFor()).as(report).isEqualTo(1);
        return report;
    }
}
