package io.moldau.chaos.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.fault.FaultKind;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ManagedCluster;
import io.moldau.chaos.workload.WorkloadKind;
import io.moldau.testing.Tier;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Verifies that a run detects a faulty broker and reports the expected anomaly. Bugs are planted
/// in real processes, one at a time.
///
/// System properties: `moldau.chaos.mutants` (1) is the number of bugs to test, and
/// `moldau.chaos.mutant` selects a single bug by index; `moldau.chaos.mutant.seconds` (40) is the
/// duration of fault injection per attempt; `moldau.chaos.mutant.tries` (3) is the maximum number
/// of attempts, each with a different seed.
@Tag(Tier.NIGHT)
class PlantedBugsIT {
    private static final int BUGS = Integer.getInteger("moldau.chaos.mutants", 1);
    private static final int SELECTED_BUG = Integer.getInteger("moldau.chaos.mutant", -1);
    private static final int SECONDS = Integer.getInteger("moldau.chaos.mutant.seconds", 40);
    private static final int TRIES = Integer.getInteger("moldau.chaos.mutant.tries", 3);

    static Stream<PlantedBug> bugs() {
        return SELECTED_BUG >= 0
                ? Stream.of(PlantedBug.ALL.get(SELECTED_BUG))
                : PlantedBug.ALL.stream().limit(BUGS);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isDetectedAsTheExpectedAnomaly(PlantedBug bug) throws Exception {
        // given
        var directory =
                AcceptanceSupport.workDirectory().resolve("planted-" + PlantedBug.ALL.indexOf(bug));
        ManagedCluster.delete(directory);
        Files.createDirectories(directory);
        var config = config(bug, directory);

        // when
        var counts = runUntilFound(bug, config);

        // then
        assertThat(counts).containsAnyElementsOf(bug.expectedAnomalies());
    }

    private static List<String> runUntilFound(PlantedBug bug, ChaosRunConfig config)
            throws Exception {
        var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        List<String> found = List.of();
        for (int attempt = 1; attempt <= TRIES; attempt++) {
            var report = new ChaosRun(withSeed(config, attempt), out).run().report();
            found = List.copyOf(report.checkResult().counts().keySet());
            System.out.printf(
                    "planted: %s; found with seed %s: %s%n",
                    bug, attempt, report.checkResult().counts());
            if (found.stream().anyMatch(bug.expectedAnomalies()::contains)) {
                return found;
            }
        }
        return found;
    }

    private static ChaosRunConfig config(PlantedBug bug, Path directory) {
        return new ChaosRunConfig(
                3,
                Duration.ofSeconds(SECONDS),
                500,
                1,
                6,
                1,
                FaultKind.of(bug.faults()),
                EnumSet.of(WorkloadKind.ASSIGN, WorkloadKind.GROUP),
                directory,
                false,
                bug.plant(directory.resolve("broken")),
                Optional.empty(),
                bug.settings(),
                Optional.empty(),
                "planted bug: " + bug,
                false,
                Optional.empty(),
                false,
                0);
    }

    private static ChaosRunConfig withSeed(ChaosRunConfig config, long seed) {
        return new ChaosRunConfig(
                config.nodes(),
                config.duration(),
                config.recordsPerSecond(),
                config.topics(),
                config.partitions(),
                seed,
                config.faults(),
                config.workloads(),
                config.outputDirectory(),
                config.keepData(),
                config.executable(),
                Optional.empty(),
                config.overrides(),
                config.target(),
                config.replay(),
                config.secure(),
                config.store(),
                config.tiered(),
                config.maxRestores());
    }
}
