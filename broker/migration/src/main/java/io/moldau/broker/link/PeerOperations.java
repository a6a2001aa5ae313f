package io.moldau.broker.link;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.cut.CutServer;
import io.moldau.broker.link.failback.LogProbes;
import io.moldau.broker.link.failback.Origins;
import io.moldau.broker.link.report.LinkProgress;
import io.moldau.broker.link.report.PairStatus;
import io.moldau.broker.link.rewind.SavedDrops;
import io.moldau.broker.link.schema.SchemaOperations;
import io.moldau.broker.link.state.PeerConnection;
import io.moldau.broker.link.state.StateService;
import io.moldau.broker.link.switchover.HandoverOperations;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.PeerResponse;
import org.jspecify.annotations.NullMarked;

/// The requests of the other cluster of a pair. They block.
@NullMarked
record PeerOperations(
        LinkContext link,
        PeerConnection connection,
        StateService states,
        ReplicaManager replicaManager,
        LogProbes probes) {
    /// Stops this node's writes if the sender was promoted, even while the quorum is unavailable.
    void beforeBarrier(PeerRequest request) {
        var current = link.link();
        if (current != null && current.getSourceClusterId().equals(request.getClusterId())) {
            link.onPeerState(request.getState());
        }
    }

    LinkResponse.Builder handle(PeerRequest request) throws LinkException {
        var before = link.link();
        if (before != null && isReplacedPrimary(before, request)) {
            return LinkResponse.newBuilder()
                    .setPeer(PeerResponse.newBuilder().setState(before.getPair().getOwn()));
        }
        if (!request.hasJoin() && !request.hasInspectState()) {
            checkSender(request);
            link.observe(request.getState());
        }
        var response = dispatch(request);
        var current = link.link();
        if (current != null) {
            response.setState(current.getPair().getOwn());
            if (request.getWantsReport()) {
                var progress = LinkProgress.of(current, link.image(), link.clock().wallMs());
                response.setReport(new PairStatus(progress).report());
            }
        }
        return LinkResponse.newBuilder().setPeer(response);
    }

    private PeerResponse.Builder dispatch(PeerRequest request) throws LinkException {
        return switch (request.getKindCase()) {
            case JOIN -> new PairSetup(link).join(request);
            case HANDOVER ->
                    PeerResponse.newBuilder()
                            .setHandover(
                                    new HandoverOperations(link)
                                            .handle(
                                                    request.getState(),
                                                    request.getHandover(),
                                                    replicaManager.image()));
            case CUT -> PeerResponse.newBuilder().setCut(CutServer.serve(link, request.getCut()));
            case READ_STATE ->
                    PeerResponse.newBuilder()
                            .setCopiedState(states.read(link, request.getReadState(), connection));
            case INSPECT_STATE ->
                    PeerResponse.newBuilder()
                            .setCopiedState(
                                    states.inspect(link, request.getInspectState(), connection));
            case SCHEMAS ->
                    PeerResponse.newBuilder()
                            .setSchemas(new SchemaOperations(link).handle(request.getSchemas()));
            case LIST_ORIGINS -> PeerResponse.newBuilder().setOrigins(Origins.of(link));
            case PROBE -> PeerResponse.newBuilder().setProbe(probes.probe(request.getProbe()));
            case DROP_SAVED -> {
                SavedDrops.request(link, request.getDropSaved());
                yield PeerResponse.newBuilder();
            }
            case KIND_NOT_SET -> PeerResponse.newBuilder();
        };
    }

    /// A former primary that another cluster has replaced learns only that it is fenced.
    private static boolean isReplacedPrimary(Link current, PeerRequest request) {
        var own = current.getPair().getOwn();
        return request.getKindCase() == PeerRequest.KindCase.KIND_NOT_SET
                && !current.getSourceClusterId().equals(request.getClusterId())
                && own.getPairId().equals(request.getState().getPairId())
                && own.getEpoch() > request.getState().getEpoch()
                && request.getState().getRole() == PairRole.PRIMARY;
    }

    private void checkSender(PeerRequest request) throws LinkException {
        var current = link.link();
        if (current == null
                || !current.hasPair()
                || !current.getSourceClusterId().equals(request.getClusterId())
                || !current.getPair().getOwn().getPairId().equals(request.getState().getPairId())) {
            throw new LinkException(
                    "the cluster %s is not part of this pair. Its link %s was deleted, or has another standby, or the address belongs to another cluster"
                            .formatted(link.image().clusterId(), link.name()),
                    LinkException.Kind.NOT_IN_PAIR);
        }
    }
}
