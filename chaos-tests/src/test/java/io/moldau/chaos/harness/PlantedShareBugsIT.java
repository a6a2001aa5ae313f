package io.moldau.chaos.harness;

import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The system property `moldau.chaos.skip` (0) leaves out that many of the first bugs.
@Execution(ExecutionMode.SAME_THREAD)
@Tag(Tier.NIGHT)
class PlantedShareBugsIT {
    static Stream<PlantedBug> bugs() {
        return PlantedShareBugs.ALL.stream().skip(Integer.getInteger("moldau.chaos.skip", 0));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFoundByTheSimulation(PlantedBug bug, @TempDir Path directory) throws Exception {
        PlantedSimulation.assertFinds(bug, "share_groups", directory);
    }
}
