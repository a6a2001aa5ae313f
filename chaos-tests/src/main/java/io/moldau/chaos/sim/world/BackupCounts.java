package io.moldau.chaos.sim.world;

import java.util.EnumMap;
import java.util.Map;

/// Counts the checked backups and restores, and the steps that faults have hit.
public final class BackupCounts {
    private final Map<BackupStep, Long> kills = new EnumMap<>(BackupStep.class);
    private final Map<BackupStep, Long> storeFailures = new EnumMap<>(BackupStep.class);
    private long backups;
    private long restores;

    public void onKill(BackupStep step) {
        kills.merge(step, 1L, Long::sum);
    }

    public void onStoreFailure(BackupStep step) {
        storeFailures.merge(step, 1L, Long::sum);
    }

    public void onBackup() {
        backups++;
    }

    public void onRestore() {
        restores++;
    }

    public void add(BackupCounts other) {
        other.kills.forEach((step, count) -> kills.merge(step, count, Long::sum));
        other.storeFailures.forEach((step, count) -> storeFailures.merge(step, count, Long::sum));
        backups += other.backups;
        restores += other.restores;
    }

    public Map<BackupStep, Long> kills() {
        return kills;
    }

    public Map<BackupStep, Long> storeFailures() {
        return storeFailures;
    }

    public long backups() {
        return backups;
    }

    public long restores() {
        return restores;
    }
}
