package io.moldau.broker.link;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.failback.FailbackOperations;
import io.moldau.broker.link.failback.LogProbes;
import io.moldau.broker.link.state.PeerConnection;
import io.moldau.broker.link.state.StateService;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Runs the requests of `moldau link`, each on a thread of its own, because they wait for the
/// source and for the quorum. Thread-safe.
public final class LinkService {
    private static final int REQUESTS_MAX = 16;

    /// Every node of the other cluster of a pair sends requests.
    private static final int PEER_REQUESTS_MAX = 512;

    private final ReplicaManager replicaManager;
    private final LogProbes probes;
    private final Semaphore operatorPermits = new Semaphore(REQUESTS_MAX);
    private final Semaphore peerPermits = new Semaphore(PEER_REQUESTS_MAX);

    /// Created by the first request of a peer, so that other nodes do not load its classes.
    private @Nullable StateService states;

    public LinkService(ReplicaManager replicaManager, LogProbes probes) {
        this.replicaManager = replicaManager;
        this.probes = probes;
    }

    /// @param context that of the link which the request names
    public CompletableFuture<LinkResponse> handle(
            LinkContext context, LinkRequest request, PeerConnection connection) {
        boolean isPeer = request.hasPeer();
        var permits = isPeer ? peerPermits : operatorPermits;
        var threads = isPeer ? Thread.ofVirtual() : Thread.ofPlatform().daemon(true);
        if (!permits.tryAcquire()) {
            return CompletableFuture.completedFuture(
                    error(
                            "The node is already running %s link requests; try again."
                                    .formatted(isPeer ? PEER_REQUESTS_MAX : REQUESTS_MAX),
                            true));
        }
        return CompletableFuture.supplyAsync(
                        () -> run(context, request, connection),
                        threads.name("link-request")::start)
                .whenComplete((_, _) -> permits.release());
    }

    private LinkResponse run(LinkContext context, LinkRequest request, PeerConnection connection) {
        try {
            if (request.hasPeer()) {
                new PeerOperations(context, connection, states(), replicaManager, probes)
                        .beforeBarrier(request.getPeer());
            }
            if (!request.getPeer().getCut().getProbe()) {
                context.awaitCurrentImage();
            }
            return dispatch(context, request, connection)
                    .setNowMs(context.clock().wallMs())
                    .build();
        } catch (LinkException e) {
            return error(e.getMessage(), e.isRetriable()).toBuilder()
                    .setNotInPair(e.is(LinkException.Kind.NOT_IN_PAIR))
                    .build();
        }
    }

    private LinkResponse.Builder dispatch(
            LinkContext context, LinkRequest request, PeerConnection connection)
            throws LinkException {
        var operations = new LinkOperations(context);
        return switch (request.getKindCase()) {
            case DESCRIBE -> operations.describe(request.getDescribe());
            case CREATE -> operations.create(request.getCreate());
            case ALTER -> operations.alter(request.getAlter());
            case DELETE -> operations.delete(request.getDelete());
            case VERIFY ->
                    new VerifyOperations(context, request)
                            .verify(request.getVerify(), replicaManager);
            case COMPARE -> new VerifyOperations(context, request).compare(request.getCompare());
            case SAVE_COMPARISON ->
                    new VerifyOperations(context, request).save(request.getSaveComparison());
            case PROMOTE -> new CutoverOperations(context).promote(request.getPromote());
            case REVERSE -> new CutoverOperations(context).reverse(request.getReverse());
            case SWITCHOVER ->
                    new SwitchoverOperations(context).switchOver(request.getSwitchover());
            case FAILBACK -> new FailbackOperations(context, probes).handle(request.getFailback());
            case PEER ->
                    new PeerOperations(context, connection, states(), replicaManager, probes)
                            .handle(request.getPeer());
            case KIND_NOT_SET ->
                    throw new LinkException("This node does not support the request; upgrade it.");
        };
    }

    private synchronized StateService states() {
        if (states == null) {
            states = new StateService();
        }
        return states;
    }

    private static LinkResponse error(String message, boolean isRetriable) {
        return LinkResponse.newBuilder().setError(message).setRetriable(isRetriable).build();
    }
}
