package io.moldau.broker.api;

import io.moldau.metadata.FeatureDecisions;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Submits commands that require a minimum feature level. A new cluster finalizes its level shortly
/// after its nodes have registered, so a command that arrives before then waits instead of being
/// rejected.
final class LevelToCome {
    private static final long LOOK_EVERY_MS = 50;
    private static final int LOOKS = 100;

    private LevelToCome() {}

    static CompletableFuture<Outcome> submit(MetadataStore store, MetadataCommand command) {
        return submit(store, command, LOOKS);
    }

    private static CompletableFuture<Outcome> submit(
            MetadataStore store, MetadataCommand command, int looksLeft) {
        var image = store.image();
        var tooEarly = FeatureDecisions.tooEarly(command, image);
        if (tooEarly == null) {
            return store.submit(command);
        }
        if (looksLeft == 0 || !image.isNew()) {
            return CompletableFuture.completedFuture(tooEarly);
        }
        return new CompletableFuture<Void>()
                .completeOnTimeout(null, LOOK_EVERY_MS, TimeUnit.MILLISECONDS)
                .thenCompose(_ -> submit(store, command, looksLeft - 1));
    }
}
