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

/// The system property `moldau.chaos.mutants` (2) sets how many of the bugs are planted.
@Execution(ExecutionMode.SAME_THREAD)
@Tag(Tier.NIGHT)
class PlantedTransactionBugsIT {

    static Stream<PlantedBug> bugs() {
        return PlantedTransactionBugs.ALL.stream()
                .limit(Integer.getInteger("moldau.chaos.mutants", 2));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFoundByTheSimulation(PlantedBug bug, @TempDir Path directory) throws Exception {
        PlantedSimulation.assertFinds(bug, "transactions", directory);
    }
}
