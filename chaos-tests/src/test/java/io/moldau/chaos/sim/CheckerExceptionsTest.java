package io.moldau.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.sim.disk.NodeDisk;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.metadata.PartitionImage;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// States in which a checker must not blame the product, and which are too rare for a
/// [NamedScenario].
class CheckerExceptionsTest {
    private static final Path LOGS = Path.of("/logs");

    private final NodeDisk disk =
            new NodeDisk(1, Scenario.of(1, Set.of()), MutationHooks.PRODUCTION);

    @Test
    void aNewReplicaAndTheOneThatItReplacesCountOnce() {
        var all = List.of(1, 2, 3, 4);
        var moving =
                new PartitionImage(1, 0, 0, all, all, List.of(), List.of(), List.of(4), List.of(3));

        assertThat(BalancerChecker.lastingIsrSize(moving)).isEqualTo(3);
    }

    @Test
    void onlyACheckerSeesTheOriginalOfASwappedDirectory() {
        var partition = LOGS.resolve("orders-0");
        disk.visibleDisk().createDirectories(partition);
        disk.swap(false);

        disk.inspect(() -> assertThat(disk.visibleDisk().exists(partition)).isTrue());

        assertThat(disk.visibleDisk().exists(partition)).isFalse();
    }

    @Test
    void onlyACheckerHasSpaceOnAFullDisk() {
        disk.visibleDisk().createDirectories(LOGS);
        disk.fill(0);

        disk.inspect(() -> assertThat(disk.visibleDisk().usableBytes(LOGS)).isPositive());

        assertThat(disk.visibleDisk().usableBytes(LOGS)).isZero();
    }
}
