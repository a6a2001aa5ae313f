package io.moldau.broker.api;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.machine.MetadataMachine;
import org.jspecify.annotations.NullMarked;

/// Implements `validateOnly` for one request. It applies the commands in order to a private image
/// and checks the cluster's limits, so that each has the outcome that its submission would have.
/// Thread-safe.
@NullMarked
public final class DryRun {
    private final MetadataStore store;
    private final MetadataStore.LimitCheck limits;
    private ClusterImage image;

    DryRun(ClusterImage image, MetadataStore store) {
        this.image = image;
        this.store = store;
        this.limits = store.newLimitCheck();
    }

    /// Returns the image with the commands that have been applied.
    public synchronized ClusterImage image() {
        return image;
    }

    public synchronized Outcome apply(MetadataCommand command) {
        var fenced = store.checkFence(command);
        if (fenced != null) {
            return fenced;
        }
        var decision = MetadataMachine.decide(command, image);
        var rejection =
                decision.outcome() instanceof Outcome.Rejected invalid
                        ? invalid
                        : limits.add(command);
        if (rejection != null) {
            return rejection;
        }
        image = decision.image();
        return decision.outcome();
    }
}
