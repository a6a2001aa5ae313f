package io.moldau.broker.api.cluster;

import io.moldau.broker.config.CommonSettings;
import io.moldau.metadata.MetadataCommand.SetObserverOnly;
import io.moldau.metadata.MetadataStore;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.bootstrap.ClusterPeer;
import io.moldau.quorum.bootstrap.MembershipService;
import io.moldau.quorum.bootstrap.MembershipService.Change;
import io.moldau.quorum.bootstrap.QuorumMembers;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Executes the changes of the quorum's membership that clients request.
///
/// @param membershipService empty until the inter-node port is open
public record QuorumVoterChanges(
        MetadataQuorum quorum,
        ClusterPeer self,
        Supplier<Optional<MembershipService>> membershipService)
        implements VoterChanges {
    private static final Result STANDALONE =
            new Result(
                    Errors.INVALID_REQUEST,
                    "The node is standalone: its port between nodes is not open.");

    private static final Set<Errors> POSSIBLY_CHANGED =
            Set.of(Errors.NONE, Errors.NOT_CONTROLLER, Errors.REQUEST_TIMED_OUT);

    @Override
    public CompletableFuture<Result> addVoter(int nodeId, Optional<Uuid> directoryId) {
        if (!CommonSettings.isBrokerOnly(nodeId, quorum.image())) {
            return promote(quorum, nodeId, change(Change.PROMOTE, nodeId, directoryId));
        }
        boolean isVoter =
                quorum.membership().voters().stream().anyMatch(voter -> voter.nodeId() == nodeId);
        return isVoter
                ? change(Change.PROMOTE, nodeId, directoryId)
                : CompletableFuture.completedFuture(
                        new Result(
                                Errors.INVALID_REQUEST,
                                ("Node %s has process.roles=broker and cannot vote; restart it with"
                                                + " process.roles=broker,controller first.")
                                        .formatted(nodeId)));
    }

    /// Clears the node's observer-only flag once `change` has succeeded, or may have: a retry would
    /// then get `DUPLICATE_VOTER`, which leaves the flag because a removal in progress may have set
    /// it. If the flag were cleared earlier, the controller could promote the node first, and the
    /// request would fail.
    static CompletableFuture<Result> promote(
            MetadataStore store, int nodeId, CompletableFuture<Result> change) {
        return change.thenCompose(result -> {
            var node = store.image().node(nodeId);
            return POSSIBLY_CHANGED.contains(result.error()) && node != null && node.observerOnly()
                    ? store.submit(new SetObserverOnly(nodeId, false)).thenApply(_ -> result)
                    : change;
        });
    }

    @Override
    public CompletableFuture<Result> removeVoter(
            int nodeId, Optional<Uuid> directoryId, boolean isForced) {
        var change = isForced ? Change.FORCE_DEMOTE : Change.DEMOTE;
        return demote(quorum, nodeId, () -> change(change, nodeId, directoryId));
    }

    /// Sets the node's observer-only flag before the change, so that the controller, which
    /// maintains the number of voters, does not undo it. Clears the flag if the change returns an
    /// error or fails, so that the controller does not complete a change that the client saw fail.
    static CompletableFuture<Result> demote(
            MetadataStore store, int nodeId, Supplier<CompletableFuture<Result>> change) {
        var node = store.image().node(nodeId);
        if (node == null || node.observerOnly()) {
            return change.get();
        }
        var restore = new SetObserverOnly(nodeId, false);
        return store.submit(new SetObserverOnly(nodeId, true))
                .thenCompose(_ -> submitOnFailure(store, restore, change.get()));
    }

    /// Returns the outcome of `change`. If that is not a success, `restore` is committed first.
    private static CompletableFuture<Result> submitOnFailure(
            MetadataStore store, SetObserverOnly restore, CompletableFuture<Result> change) {
        return change.handle((result, failure) -> failure == null && result.error() == Errors.NONE)
                .thenCompose(succeeded ->
                        succeeded ? change : store.submit(restore).thenCompose(_ -> change));
    }

    @Override
    public boolean isMember(int nodeId) {
        return new QuorumMembers(quorum, self)
                .all().stream().anyMatch(peer -> peer.nodeId() == nodeId);
    }

    @Override
    public CompletableFuture<Result> removeMember(int nodeId) {
        return isMember(nodeId)
                ? change(Change.REMOVE, nodeId, Optional.empty())
                : CompletableFuture.completedFuture(new Result(Errors.NONE, ""));
    }

    private CompletableFuture<Result> change(
            Change change, int nodeId, Optional<Uuid> directoryId) {
        return membershipService
                .get()
                .map(membership -> executeAsync(membership, change, nodeId, directoryId))
                .orElseGet(() -> CompletableFuture.completedFuture(STANDALONE));
    }

    /// Runs the change on its own thread: it waits for other nodes and must not block a network
    /// thread.
    private static CompletableFuture<Result> executeAsync(
            MembershipService membership, Change change, int nodeId, Optional<Uuid> directoryId) {
        var result = new CompletableFuture<Result>();
        Thread.ofVirtual()
                .name("member-change")
                .start(() -> {
                    try {
                        var response = membership.change(change, nodeId, directoryId);
                        result.complete(
                                new Result(
                                        Errors.forCode((short) response.getError()),
                                        response.getMessage()));
                    } catch (RuntimeException | Error error) {
                        result.completeExceptionally(error);
                    }
                });
        return result;
    }
}
