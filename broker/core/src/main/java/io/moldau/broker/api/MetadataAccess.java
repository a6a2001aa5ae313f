package io.moldau.broker.api;

import io.moldau.broker.quota.MutationQuota;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.decision.BrokerOnlyPlacement;
import io.moldau.metadata.decision.FeatureDecisions;
import io.moldau.metadata.decision.ReplicaLoadCounter;
import io.moldau.metadata.decision.TopicPlacement;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Wraps the [MetadataStore] for request handlers. It maps failures to Kafka error codes, and can
/// delay a response until every node has applied a change.
public final class MetadataAccess {
    private final MetadataStore store;
    private final MetadataPropagation propagation;
    private final ReplicaLoadCounter load = new ReplicaLoadCounter();

    public MetadataAccess(MetadataStore store, MetadataPropagation propagation) {
        this.store = store;
        this.propagation = propagation;
    }

    public ClusterImage image() {
        return store.image();
    }

    /// Completes once the command is durable and visible in [#image()]. Never fails: a command that
    /// is not committed in time yields a retriable error, so that one item of a request does not
    /// fail the others.
    public CompletableFuture<Outcome> submit(MetadataCommand command) {
        return submit(Role.NONE, command);
    }

    /// Like [#submit(MetadataCommand)], for the work of a role.
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        var unsupported = FeatureDecisions.checkSupported(command, store.image());
        return unsupported != null
                ? CompletableFuture.completedFuture(unsupported)
                : store.submit(role, command).exceptionally(MetadataAccess::unknownOutcome);
    }

    public DryRun dryRun() {
        return new DryRun(image(), store);
    }

    /// Like [#dryRun()], for commands that place replicas.
    public DryRun placementDryRun() {
        return new DryRun(BrokerOnlyPlacement.brokersOf(image()), store);
    }

    /// See [MetadataStore#hasLeader()].
    public boolean hasLeader() {
        return store.hasLeader();
    }

    /// See [MetadataStore#barrier()].
    public CompletableFuture<?> barrier() {
        return store.barrier();
    }

    /// Returns the tracker of the other nodes' applied metadata.
    MetadataPropagation propagation() {
        return propagation;
    }

    /// Like [#submit], but an accepted command completes only when every live node has applied it,
    /// so that a client can produce to a new topic through any node. The wait is bounded, because a
    /// lagging node must not block the clients of other nodes.
    public CompletableFuture<Outcome> submitAndPropagate(MetadataCommand command) {
        return submitWithPlacement(command)
                .thenCompose(outcome ->
                        outcome instanceof Outcome.Rejected
                                ? CompletableFuture.completedFuture(outcome)
                                : propagation()
                                        .await(
                                                image().appliedIndex(),
                                                MetadataPropagation.WAIT_MS_MAX)
                                        .exceptionally(_ -> false)
                                        .thenApply(_ -> outcome));
    }

    /// Like [#submitAndPropagate], unless the client has exceeded its `controller_mutation_rate`.
    ///
    /// @param partitions the number of partitions that the command creates or deletes
    public CompletableFuture<Outcome> submitWithinQuota(
            MutationQuota quota, int partitions, MetadataCommand command) {
        var error = Errors.THROTTLING_QUOTA_EXCEEDED;
        return quota.tryRecord(partitions)
                ? submitAndPropagate(command)
                : CompletableFuture.completedFuture(new Outcome.Rejected(error, error.message()));
    }

    /// Computes a balanced replica assignment on this node. If a node is gone by the time the
    /// command is applied, the original command is submitted and the metadata state machine assigns
    /// the replicas.
    private CompletableFuture<Outcome> submitWithPlacement(MetadataCommand command) {
        var placed = TopicPlacement.withAssignment(command, image(), load);
        return placed.equals(command)
                ? submit(command)
                : submit(placed)
                        .thenCompose(outcome ->
                                outcome instanceof Outcome.Rejected(var error, _)
                                                && error == Errors.INVALID_REPLICA_ASSIGNMENT
                                        ? submit(command)
                                        : CompletableFuture.completedFuture(outcome));
    }

    /// Returns the result for a command whose outcome is unknown: it may still commit later.
    static Outcome unknownOutcome(Throwable failure) {
        var mapped = RequestFailure.of(ApiKeys.CREATE_TOPICS, failure);
        return new Outcome.Rejected(mapped.error(), mapped.message());
    }
}
