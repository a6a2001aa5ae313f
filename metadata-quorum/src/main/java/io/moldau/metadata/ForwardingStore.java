package io.moldau.metadata;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A [MetadataStore] that checks commands before it submits them to another one, and reads from it.
@NullMarked
public abstract class ForwardingStore implements MetadataStore {
    protected final MetadataStore store;

    protected ForwardingStore(MetadataStore store) {
        this.store = store;
    }

    @Override
    public Outcome.@Nullable Rejected checkFence(MetadataCommand command) {
        return store.checkFence(command);
    }

    @Override
    public final ClusterImage image() {
        return store.image();
    }

    @Override
    public final CommittedOffsets offsets() {
        return store.offsets();
    }

    @Override
    public final CompletableFuture<?> barrier() {
        return store.barrier();
    }

    @Override
    public final boolean hasLeader() {
        return store.hasLeader();
    }

    @Override
    public final long failoverMs() {
        return store.failoverMs();
    }
}
