package io.moldau.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.env.Disk;
import io.moldau.env.sim.SimDisk;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests how a failed seed is reported and replayed.
class SeedFailureTest {
    @Test
    void exceptionDuringSetupFailsTheSeed() {
        // given
        var runner =
                new SeedRunner(
                        new MutationHooks() {
                            @Override
                            public Disk disk(SimDisk disk) {
                                throw new IllegalStateException("no disk");
                            }
                        });

        // when
        var failure = runner.run(1, 1, System.nanoTime() + Duration.ofMinutes(1).toNanos());

        // then
        assertThat(failure.orElseThrow().failure()).contains("setup failed", "no disk");
    }

    @Test
    void replayCommandSelectsTheShrunkScenario() {
        for (long seed = 0; seed < 200; seed++) {
            var faults = Scenario.of(seed, Set.of()).faults();
            for (var dropped : faults) {
                // given
                var excluded = EnumSet.allOf(SimFault.class);
                excluded.removeAll(faults);
                excluded.add(dropped);
                var shrunk = Scenario.of(seed, excluded);

                // when
                var replayed = Scenario.of(seed, SimReport.faultsToExclude(shrunk));

                // then
                assertThat(replayed).isEqualTo(shrunk);
            }
        }
    }
}
