package io.moldau.chaos.harness;

import static io.moldau.broker.api.cluster.ClusterFeatures.MOLDAU_VERSION;

import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.run.ManagedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;

/// Upgrades the nodes of a run one at a time, rolls each back, upgrades each again, and then
/// finalizes the upgrade.
///
/// The steps are spread evenly over the first part of the run and happen between its episodes, so
/// faults occur in every mix of versions and after the finalization. Not thread-safe.
final class RollingUpgrade {
    private static final Duration IN_SYNC_TIMEOUT = Duration.ofMinutes(2);

    /// The upgrade, the rollback and the second upgrade.
    private static final int PASSES = 3;

    private static final int ROLLBACK_PASS = 1;

    /// The fraction of the run after which the finalization is due.
    private static final double FINALIZATION_DUE = 0.7;

    private final ManagedCluster cluster;
    private final Path earlierExecutable;
    private final Path executable;
    private final ClusterMonitor monitor;
    private final Consumer<String> progress;
    private int restarts;
    private boolean isFinalized;

    /// @param executable the executable of the new version
    RollingUpgrade(
            ManagedCluster cluster,
            Path earlierExecutable,
            Path executable,
            ClusterMonitor monitor,
            Consumer<String> progress) {
        this.cluster = cluster;
        this.earlierExecutable = earlierExecutable;
        this.executable = executable;
        this.monitor = monitor;
        this.progress = progress;
    }

    /// Performs the steps that are due. A finalization that fails is repeated by the next call.
    ///
    /// @param elapsed the fraction of the run's duration that has elapsed
    /// @throws IllegalStateException if a node does not stop, start or catch up
    void advance(double elapsed) throws InterruptedException {
        var ids = cluster.ids();
        int allRestarts = PASSES * ids.size();
        int dueSteps = (int) (elapsed / FINALIZATION_DUE * (allRestarts + 1));
        for (; restarts < Math.min(dueSteps, allRestarts); restarts++) {
            restart(ids.get(restarts % ids.size()), restarts / ids.size() == ROLLBACK_PASS);
        }
        if (dueSteps > allRestarts && !isFinalized) {
            finalizeUpgrade();
        }
    }

    boolean isFinalized() {
        return isFinalized;
    }

    private void restart(int id, boolean isRollback) throws InterruptedException {
        cluster.stop(id);
        cluster.replaceExecutable(id, isRollback ? earlierExecutable : executable);
        cluster.start(id);
        if (!monitor.awaitInSync(IN_SYNC_TIMEOUT)) {
            throw new IllegalStateException("node %s is not in sync".formatted(id));
        }
        progress.accept((isRollback ? "rolled back node " : "upgraded node ") + id);
    }

    private void finalizeUpgrade() {
        var admin = monitor.admin();
        var features = ClusterMonitor.awaitResult(admin.describeFeatures().featureMetadata());
        if (features.isEmpty()) {
            return;
        }
        short level = features.get().supportedFeatures().get(MOLDAU_VERSION).maxVersion();
        var update = Map.of(MOLDAU_VERSION, new FeatureUpdate(level, UpgradeType.UPGRADE));
        var result = admin.updateFeatures(update, new UpdateFeaturesOptions()).all();
        isFinalized = ClusterMonitor.awaitResult(result.thenApply(_ -> true)).isPresent();
        if (isFinalized) {
            progress.accept("finalized feature level " + level);
        }
    }
}
