package io.moldau.chaos.sim.world;

import java.util.EnumMap;
import java.util.Map;

/// Decides at which [BackupStep]s the nodes of one cluster are killed or the store fails. Faults at
/// random times would seldom hit the steps that occur once.
public final class StepFaults {
    public enum Fault {
        NONE,
        KILL_BEFORE,
        KILL_AFTER,
        STORE_FAILURE
    }

    private final SimRandom random;
    private final Map<BackupStep, Fault> planned = new EnumMap<>(BackupStep.class);

    public StepFaults(SimRandom random) {
        this.random = random;
    }

    /// Plans one fault for each step with the given probability, and forgets the earlier plan.
    public void plan(double probability, boolean kills, boolean failsStore) {
        planned.clear();
        for (var step : BackupStep.values()) {
            boolean isFailure = step.isStoreRequest() && random.chance(0.5);
            var kill = random.chance(0.5) ? Fault.KILL_BEFORE : Fault.KILL_AFTER;
            if (random.chance(probability) && (isFailure ? failsStore : kills)) {
                planned.put(step, isFailure ? Fault.STORE_FAILURE : kill);
            }
        }
    }

    public void end() {
        planned.clear();
    }

    /// Returns the fault for one occurrence of the step.
    public Fault at(BackupStep step) {
        return planned.containsKey(step) && random.chance(0.6) ? planned.remove(step) : Fault.NONE;
    }
}
