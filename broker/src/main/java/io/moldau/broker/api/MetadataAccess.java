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

/// Wraps the [MetadataStore] for request handlers. It maps failures to Kafka error codes, and can
/// delay a response until every node has applied a change.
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

    /// Completes once the command is durable and visible in [#image()]. Never fails: a command that
    /// is not committed in time yields a retriable error, so that one item of a request does not
    /// fail the others.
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

    /// Returns the tracker of the other nodes' applied metadata.
    Visibility visibility() {
        return visibility;
    }

    /// Like [#submit], but an accepted command completes only when every live node has applied it,
    /// so that a client can produce to a new topic through any node. The wait is bounded, because a
    /// lagging node must not block the clients of other nodes.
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

    /// Computes a balanced replica assignment on this node. If a node is gone by the time the
    /// command is applied, the original command is submitted and the metadata state machine assigns
    /// the replicas.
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

    /// Returns the result for a command whose outcome is unknown: it may still commit later.
    static Outcome undecided(Throwable failure) {
        var known = Failure.of(ApiKeys.CREATE_TOPICS, failure);
        return new Outcome.Refused(known.error(), known.message());
    }
}
