package io.moldau.broker.api;

import io.moldau.broker.quota.MutationQuota;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TopicPlacement;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// What handlers make of the [MetadataStore]: a client is told an error that it knows, and hears of
/// a change when every node serves it.
public final class MetadataAccess {
    private final MetadataStore store;
    private final Visibility visibility;

    public MetadataAccess(MetadataStore store, Visibility visibility) {
        this.store = store;
        this.visibility = visibility;
    }

    public ClusterImage image() {
        return store.image();
    }

    /// Completes once the command is durable and [#image()] shows what it did. Never fails: what
    /// nobody has decided in time is refused with an error that clients retry, so that one part of
    /// a request does not spoil the others.
    public CompletableFuture<Outcome> submit(MetadataCommand command) {
        return LevelToCome.submit(store, command).exceptionally(MetadataAccess::undecided);
    }

    /// See [MetadataStore#hasLeader()].
    boolean hasLeader() {
        return store.hasLeader();
    }

    /// See [MetadataStore#barrier()].
    CompletableFuture<?> barrier() {
        return store.barrier();
    }

    /// How far the other nodes have come.
    Visibility visibility() {
        return visibility;
    }

    /// Like [#submit], but an accepted command is answered only when every live node serves what it
    /// did: a client that hears of a topic may produce to it through any of them. Bounded, since a
    /// node that does not follow must not keep the others' clients waiting.
    public CompletableFuture<Outcome> submitForAll(MetadataCommand command) {
        return submitPlaced(command)
                .thenCompose(outcome ->
                        outcome instanceof Outcome.Refused
                                ? CompletableFuture.completedFuture(outcome)
                                : visibility()
                                        .await(image().appliedIndex(), Visibility.WAIT_MS_MAX)
                                        .exceptionally(_ -> false)
                                        .thenApply(_ -> outcome));
    }

    /// Like [#submitForAll], unless the client has exceeded its `controller_mutation_rate`.
    ///
    /// @param partitions the number of partitions that the command creates or deletes
    CompletableFuture<Outcome> submitWithin(
            MutationQuota quota, int partitions, MetadataCommand command) {
        var error = Errors.THROTTLING_QUOTA_EXCEEDED;
        return quota.tryRecord(partitions)
                ? submitForAll(command)
                : CompletableFuture.completedFuture(new Outcome.Refused(error, error.message()));
    }

    /// Replicas are placed here, evenly. If a node has gone since, the metadata places them.
    private CompletableFuture<Outcome> submitPlaced(MetadataCommand command) {
        var placed = TopicPlacement.placed(command, image());
        return placed.equals(command)
                ? submit(command)
                : submit(placed)
                        .thenCompose(outcome ->
                                outcome instanceof Outcome.Refused(var error, _)
                                                && error == Errors.INVALID_REPLICA_ASSIGNMENT
                                        ? submit(command)
                                        : CompletableFuture.completedFuture(outcome));
    }

    /// What a command comes to that may still be decided, or never.
    static Outcome undecided(Throwable failure) {
        var known = Failure.of(ApiKeys.CREATE_TOPICS, failure);
        return new Outcome.Refused(known.error(), known.message());
    }
}
