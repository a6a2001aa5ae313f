package io.moldau.broker.link.failback;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.proto.link.DropSaved;
import io.moldau.proto.link.ListOrigins;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.PeerResponse;
import io.moldau.proto.link.TopicOrigins;
import org.jspecify.annotations.NullMarked;

/// The cluster to which this one fails back. A response counts only if that cluster was the primary
/// of `epoch` when it sent it, because in any other role its logs may still be truncated.
@NullMarked
record Primary(LinkContext link, PeerClient peer, long epoch) {
    void check() throws LinkException {
        call(PeerRequest.newBuilder());
    }

    TopicOrigins origins() throws LinkException {
        return call(PeerRequest.newBuilder().setListOrigins(ListOrigins.getDefaultInstance()))
                .getOrigins();
    }

    void drop(DropSaved request) throws LinkException {
        call(PeerRequest.newBuilder().setDropSaved(request));
    }

    ClusterLogs logs() {
        return new ClusterLogs(
                "the primary",
                request ->
                        call(PeerRequest.newBuilder().setProbe(request.setCommitted(true)))
                                .getProbe());
    }

    private PeerResponse call(PeerRequest.Builder request) throws LinkException {
        var response = peer.call(link, request);
        var state = response.getState();
        if (state.getRole() == PairRole.PRIMARY && state.getEpoch() == epoch) {
            return response;
        }
        if (state.getRole() == PairRole.PROMOTING || state.getEpoch() != epoch) {
            throw LinkException.retriable("the promotion of the other cluster is not complete");
        }
        throw new LinkException(
                "neither cluster is the primary. Run 'moldau link promote %s --force' on the one whose records you keep, and the failback on the other"
                        .formatted(link.name()));
    }
}
