package io.moldau.chaos.sim;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import java.util.concurrent.CompletableFuture;

/// A metadata store that delegates all calls. Mutants override individual methods.
class DelegatingStore implements MetadataStore {
    final MetadataStore store;

    DelegatingStore(MetadataStore store) {
        this.store = store;
    }

    @Override
    public ClusterImage image() {
        return store.image();
    }

    @Override
    public CommittedOffsets offsets() {
        return store.offsets();
    }

    @Override
    public CompletableFuture<?> barrier() {
        return store.barrier();
    }

    @Override
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        return store.submit(role, command);
    }

    @Override
    public long failoverMs() {
        return store.failoverMs();
    }
}
