package io.moldau.chaos.sim.world;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.KeyRing;
import io.moldau.broker.backup.work.BackupOptions;
import io.moldau.broker.backup.work.BackupOptions.Schedule;
import java.util.Map;
import java.util.regex.Pattern;

/// The settings of backups that are drawn from one seed. A piece has a few dozen batches.
public final class BackupScenario {
    private static final Schedule NO_SCHEDULE = Schedule.NONE;

    /// Keeps the records of a restored topic, so that they can be compared at any time.
    public static final Map<String, String> RESTORED_CONFIGS =
            Map.of("retention.ms", "-1", "retention.bytes", "-1");

    private BackupScenario() {}

    public static KeyRing keys() throws BackupException {
        return KeyRing.of("the key of all simulated clusters");
    }

    /// Returns the options of all nodes. The schedule ends with the fault injection phase.
    public static BackupOptions options(SimContext context) {
        var scenario = context.scenario();
        var random = new SimRandom(scenario.seed(), 6056);
        var schedule =
                random.chance(0.4)
                        ? NO_SCHEDULE
                        : new Schedule(
                                random.between(200, 1_200),
                                random.chance(0.3) ? -1 : random.between(300, 2_500),
                                random.chance(0.2) ? Pattern.compile(Scenario.TOPIC) : null,
                                300,
                                500 << 20);
        long rate = random.chance(0.2) ? random.between(50_000, 500_000) : Long.MAX_VALUE;
        return new BackupOptions(
                (int) random.between(300, 6_000),
                random.between(5, 20),
                random.between(200, 800),
                random.between(500, 2_000),
                random.between(100, 500),
                1 + random.below(3),
                1 + random.below(3),
                () -> rate,
                () ->
                        context.scheduler().nowMs() < scenario.faultPhaseMs()
                                ? schedule
                                : NO_SCHEDULE);
    }
}
