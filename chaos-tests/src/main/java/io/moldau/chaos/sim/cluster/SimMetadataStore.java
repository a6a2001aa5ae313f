package io.moldau.chaos.sim.cluster;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.SubmittedCommand;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A component's access to the simulated quorum, whose callbacks receive null after a timeout.
///
/// @param drive runs the component's due tasks after a future has completed
public record SimMetadataStore(
        Supplier<ClusterImage> currentImage,
        Supplier<CommittedOffsets> currentOffsets,
        Consumer<Consumer<Outcome>> catchUp,
        BiConsumer<SubmittedCommand, Consumer<Outcome>> submitter,
        Runnable drive)
        implements MetadataStore {

    @Override
    public ClusterImage image() {
        return currentImage.get();
    }

    @Override
    public CommittedOffsets offsets() {
        return currentOffsets.get();
    }

    @Override
    public CompletableFuture<?> barrier() {
        return outcomeOf(catchUp);
    }

    @Override
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        return outcomeOf(
                reply -> submitter.accept(SubmittedCommand.at(image(), role, command), reply));
    }

    private CompletableFuture<Outcome> outcomeOf(Consumer<Consumer<Outcome>> request) {
        var future = new CompletableFuture<Outcome>();
        request.accept(outcome -> {
            if (outcome == null) {
                future.completeExceptionally(
                        new IllegalStateException(
                                "metadata request timed out; the outcome is unknown"));
            } else {
                future.complete(outcome);
            }
            drive.run();
        });
        return future;
    }
}
