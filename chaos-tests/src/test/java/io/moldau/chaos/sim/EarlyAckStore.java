package io.moldau.chaos.sim;

import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A store that reports commands of one type as committed as soon as they are submitted.
final class EarlyAckStore extends DelegatingStore {
    private final Class<? extends MetadataCommand> kind;

    EarlyAckStore(MetadataStore store, Class<? extends MetadataCommand> kind) {
        super(store);
        this.kind = kind;
    }

    @Override
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        var future = store.submit(role, command);
        return kind.isInstance(command)
                ? CompletableFuture.completedFuture(new Outcome.OffsetsCommitted(List.of()))
                : future;
    }
}
