package io.moldau.broker.pair;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ForwardingStore;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.machine.PairFence;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A [MetadataStore] that rejects the writes which the node's [WriteGate] stops. Thread-safe.
@NullMarked
public final class GatedStore extends ForwardingStore {
    private final WriteGate gate;

    public GatedStore(MetadataStore store, WriteGate gate) {
        super(store);
        this.gate = gate;
    }

    /// The role in the metadata is left to the quorum, which may know a newer one than this node.
    @Override
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        var image = store.image();
        var link = image.links().pairLink();
        var rejection =
                link != null && Pairs.acceptsWrites(link.getPair())
                        ? check(role, command, image)
                        : null;
        return rejection == null
                ? store.submit(role, command)
                : CompletableFuture.completedFuture(rejection);
    }

    @Override
    public Outcome.@Nullable Rejected checkFence(MetadataCommand command) {
        return check(Role.NONE, command, store.image());
    }

    private Outcome.@Nullable Rejected check(
            Role role, MetadataCommand command, ClusterImage image) {
        var link = image.links().pairLink();
        var refusal = link == null ? null : gate.check(link);
        return refusal == null ? null : PairFence.reject(refusal, role, command, image);
    }
}
