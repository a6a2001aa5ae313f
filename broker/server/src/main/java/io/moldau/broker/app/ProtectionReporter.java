package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClientProtectionRules;
import io.moldau.metadata.ClusterImage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Repeats a running broker's report of its protection when a dynamic setting changes it, and when
/// the cluster reaches the feature level that stores it. [SettingsReport] sends the first one.
@NullMarked
final class ProtectionReporter {
    private final NodeContext node;
    private final Uuid incarnation;

    /// True while a report is due, so that other images cost nothing.
    private final AtomicBoolean isDue = new AtomicBoolean(true);

    private ProtectionReporter(NodeContext node, Uuid incarnation) {
        this.node = node;
        this.incarnation = incarnation;
    }

    /// Returns when a report that is due now has been committed or has failed.
    static void start(NodeContext node, Uuid incarnation) {
        var reporter = new ProtectionReporter(node, incarnation);
        node.settings().onBrokerConfigChanged(_ -> reporter.isDue.set(true));
        node.quorum().onPublished(reporter::onPublished);
        reporter.report(node.settings().current(), node.quorum().image()).join();
    }

    private void onPublished(ClusterImage before, ClusterImage after) {
        if (before.featureLevel() != after.featureLevel()) {
            isDue.set(true);
        }
        if (isDue.get()) {
            var _ = report(node.settings().current(), after);
        }
    }

    private CompletableFuture<?> report(BrokerConfig current, ClusterImage image) {
        var registered = image.node(node.nodeId());
        // A process that another one has replaced must not overwrite that one's report.
        if (registered == null || !registered.incarnation().equals(incarnation)) {
            return CompletableFuture.completedFuture(null);
        }
        isDue.set(false);
        return ClientProtectionRules.reportCommand(current, image)
                .map(node.quorum()::submit)
                // The next image repeats the comparison, whether or not this has succeeded.
                .map(submitted -> submitted.handle((_, _) -> isDue.getAndSet(true)))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }
}
