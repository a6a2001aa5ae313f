package io.moldau.broker.api;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.decision.FeatureDecisions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Submits commands that require a minimum feature level. A new cluster finalizes its level shortly
/// after its nodes have registered, so a command that arrives before then waits instead of being
/// rejected.
final class FeatureLevelGate {
    private static final long POLL_INTERVAL_MS = 50;
    private static final int POLLS_MAX = 100;
    private static final int PINNING_POLLS_MAX = 10;

    private FeatureLevelGate() {}

    static CompletableFuture<Outcome> submit(
            MetadataStore store, Role role, MetadataCommand command) {
        return submit(store, role, command, POLLS_MAX);
    }

    private static CompletableFuture<Outcome> submit(
            MetadataStore store, Role role, MetadataCommand command, int pollsLeft) {
        var image = store.image();
        var rejection = FeatureDecisions.checkSupported(command, image);
        if (rejection == null && !awaitsPinning(command, image, pollsLeft)) {
            return store.submit(role, command);
        }
        if (rejection != null && (pollsLeft == 0 || !image.isNew())) {
            return CompletableFuture.completedFuture(rejection);
        }
        return new CompletableFuture<Void>()
                .completeOnTimeout(null, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)
                .thenCompose(_ -> submit(store, role, command, pollsLeft - 1));
    }

    /// A manual assignment is accepted at any level, but is pinned only from
    /// [FeatureLevel#BALANCER] on.
    private static boolean awaitsPinning(
            MetadataCommand command, ClusterImage image, int pollsLeft) {
        return command instanceof MetadataCommand.CreateTopic create
                && create.manual()
                && POLLS_MAX - pollsLeft < PINNING_POLLS_MAX
                && image.nodes().size() > 1
                && !image.supports(FeatureLevel.BALANCER)
                && image.isAboutToReach(FeatureLevel.BALANCER);
    }
}
