package io.moldau.chaos.sim.backup;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.chaos.sim.client.TransactionAtomicityChecker;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.invariant.CompactionChecker;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.chaos.sim.world.Waiter;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupState;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The workload of a scenario with backups, and the checks after the faults.
public final class SimBackups {
    private static final double STEP_FAULT_PROBABILITY = 0.15;

    private final SimCluster cluster;
    private final BackupModel model;
    private final ListedBackups listed;
    private final RestoredTopics restored;
    private final BackupOperator operator;
    private final Waiter waiter;

    public SimBackups(
            SimCluster cluster,
            CompactionChecker compaction,
            TransactionAtomicityChecker transactions) {
        this.cluster = cluster;
        model = new BackupModel(cluster, compaction, transactions);
        listed = new ListedBackups(cluster);
        restored = new RestoredTopics(cluster, model, listed);
        operator = new BackupOperator(cluster, listed);
        waiter = new Waiter(cluster.scheduler());
        var scenario = cluster.scenario();
        cluster.stepFaults()
                .plan(
                        STEP_FAULT_PROBABILITY,
                        scenario.has(SimFault.KILL),
                        scenario.has(SimFault.STORE_FAILURE));
    }

    public void heal() {
        operator.stop();
        restored.heal();
        cluster.stepFaults().end();
        cluster.store().heal();
    }

    private BackupState state() {
        return cluster.latestImage().backups().state();
    }

    /// Describes the work that has not ended, or returns null if there is none.
    public @Nullable String unmetCondition() {
        boolean isBusy =
                state().hasRequest() || state().hasRestore() || state().getInheritancesCount() > 0;
        if (isBusy || !restored.isEmpty()) {
            return "a backup or restore has not ended: " + state();
        }
        return cluster.latestImage().backups().byNumber().values().stream()
                .filter(backup -> backup.getState() != Backup.State.COMPLETE)
                .map(backup -> "backup %s is %s".formatted(backup.getNumber(), backup.getState()))
                .findFirst()
                .orElse(null);
    }

    /// Takes a last backup, restores a topic and writes to it, restores every listed backup into a
    /// new cluster, and deletes them all. Faults hit the steps of each. The cluster must have
    /// recovered.
    public void restoreAndDeleteAll() {
        cluster.store().endCorruption();
        long lastNumber = state().getLastNumber();
        planFaults();
        waiter.await(
                "no backup completes",
                () ->
                        cluster.latestImage().backups().byNumber().values().stream()
                                        .anyMatch(backup ->
                                                backup.getNumber() > lastNumber
                                                        && backup.getGapCount() == 0)
                                ? null
                                : state(),
                operator::create);
        waiter.await("the last backup did not end", this::unmetCondition);
        restored.keepNext();
        planFaults();
        waiter.await(
                "no topic is restored",
                () -> restored.kept() != null ? null : state(),
                () -> {
                    if (!state().hasRestore() && restored.isEmpty()) {
                        operator.restoreTopic();
                    }
                });
        waiter.await("the last restore did not end", this::unmetCondition);
        cluster.stepFaults().end();
        writeAndDelete(Objects.requireNonNull(restored.kept()));
        var random = new SimRandom(cluster.scenario().seed(), 6059);
        listed.all().forEach(backup -> new RestoreCluster(cluster, random).restore(backup, model));
        model.checkCompactedLogs();
        deleteAll();
        if (random.chance(0.3)) {
            abandonBackup();
            deleteAll();
        }
    }

    private void writeAndDelete(String topic) {
        new RestoredWrites(cluster, topic).run();
        cluster.metadata().commit(new DeleteTopic(cluster.latestImage().topic(topic).id()));
    }

    /// Leaves the objects of an attempt that no backup follows.
    private void abandonBackup() {
        long lastNumber = state().getLastNumber();
        waiter.await(
                "no attempt begins",
                () -> state().getLastNumber() > lastNumber ? null : state(),
                operator::create);
        waiter.await(
                "the backup was not cancelled",
                () -> state().hasRequest() ? state() : null,
                operator::cancelBackup);
    }

    private void deleteAll() {
        planFaults();
        waiter.await(
                "an object or log remains after all backups were deleted",
                this::remainder,
                () ->
                        cluster.latestImage()
                                .backups()
                                .published()
                                .forEach(backup -> operator.delete(backup.getNumber())));
        cluster.stepFaults().end();
    }

    /// After a lasting fault, the checker of impairments expects no other fault of a node.
    private void planFaults() {
        cluster.stepFaults()
                .plan(STEP_FAULT_PROBABILITY, cluster.scenario().lastingFault().isEmpty(), true);
    }

    private @Nullable Object remainder() {
        var image = cluster.latestImage();
        var keys = cluster.store().keysUnder(new BackupKeys(image.clusterId()).of("backups/"));
        if (!keys.isEmpty()
                || !image.backups().byNumber().isEmpty()
                || cluster.store().hasLateWrites()) {
            return keys.stream()
                    .findFirst()
                    .orElse("backups " + image.backups().byNumber().keySet());
        }
        for (var node : cluster.nodes()) {
            if (node.broker() == null || node.broker().hasLogsInTrash()) {
                return "the trash of node " + node.id();
            }
        }
        return unmetCondition();
    }
}
