package io.moldau.broker.link.switchover;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.link.command.TransactionalIds;
import io.moldau.proto.link.Handover;
import io.moldau.proto.link.HandoverRequest;
import io.moldau.proto.link.HandoverResponse;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairState;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The primary's part of a switchover. Any node serves the standby's requests. They block.
@NullMarked
public record HandoverOperations(LinkContext link) {
    private static final Logger LOGGER = LoggerFactory.getLogger(HandoverOperations.class);

    /// The time in which open transactions may end. Other producers still write meanwhile.
    private static final long TRANSACTION_GRACE_MS = 2_000;

    /// A request of another epoch has no effect, and the standby learns that epoch from the
    /// response.
    ///
    /// @param enforced the image against which this node's partitions check each append
    public HandoverResponse handle(
            PairState standby, HandoverRequest request, ClusterImage enforced)
            throws LinkException {
        var current = link.requireLink();
        var response = HandoverResponse.newBuilder();
        if (current.getPair().getOwn().getEpoch() != standby.getEpoch()) {
            return response.build();
        }
        int id = request.getId();
        switch (request.getKindCase()) {
            case CHECK -> new ReversalCheck(link).run(current);
            case STOP_WRITES_MS -> stopWrites(current, id, request.getStopWritesMs(), response);
            case CONFIRM_FREEZE -> requireFrozen(id, enforced);
            case READ_TRANSACTIONAL_IDS -> {
                var image = link.image();
                requireFrozen(id, image);
                image.transactions()
                        .all()
                        .forEach(each ->
                                response.addTransactionalIds(TransactionalIds.encode(each)));
            }
            case HAND_OVER -> link.apply(current, PairChange.newBuilder().setHandOver(id));
            case CANCEL -> link.apply(current, PairChange.newBuilder().setCancelHandover(id));
            case KIND_NOT_SET ->
                    throw new LinkException("This node does not support the request; upgrade it.");
        }
        return response.build();
    }

    private void stopWrites(Link current, int id, long timeoutMs, HandoverResponse.Builder response)
            throws LinkException {
        if (handover().getId() != id) {
            var begun =
                    Handover.newBuilder()
                            .setId(id)
                            .setDeadlineMs(link.clock().wallMs() + timeoutMs);
            link.apply(current, PairChange.newBuilder().setBeginHandover(begun));
        }
        if (!handover().getFrozen()) {
            if (!link.image().transactions().active().isEmpty()
                    && link.clock().wallMs() - handover().getSinceMs() < TRANSACTION_GRACE_MS) {
                response.setWaitingFor("the primary's open transactions to end");
                return;
            }
            link.apply(current, PairChange.newBuilder().setFreeze(id));
        }
        if (!link.image().transactions().haveEnded()) {
            response.setWaitingFor("the primary's transaction markers to be written");
        }
        var frozen = requireFrozen(id, link.image());
        response.setFrozenMs(Math.max(0, link.clock().wallMs() - frozen.getSinceMs()))
                .setAborted(frozen.getAborted());
    }

    private Handover handover() throws LinkException {
        return link.requireLink().getPair().getHandover();
    }

    private static Handover requireFrozen(int id, ClusterImage image) throws LinkException {
        var current = image.links().pairLink();
        var handover =
                current == null ? Handover.getDefaultInstance() : current.getPair().getHandover();
        if (handover.getId() != id || !handover.getFrozen()) {
            throw new LinkException("the node has not stopped its writes for this switchover");
        }
        return handover;
    }

    /// Lets the primary accept writes again if its standby has not ended the switchover in time,
    /// has given it up, or no longer responds. The controller calls this regularly.
    public void cancelIfExpired(Link current) {
        var handover = current.getPair().getHandover();
        if (!Pairs.is(current, PairRole.PRIMARY)
                || link.clock().wallMs() < Pairs.handoverEndMs(current.getPair())) {
            return;
        }
        var event = LOGGER.atWarn().addKeyValue("link", link.name());
        try {
            link.apply(current, PairChange.newBuilder().setCancelHandover(handover.getId()));
            event.log(
                    "the standby is unreachable or did not complete the switchover; accepting writes");
        } catch (LinkException e) {
            event.addKeyValue("reason", e.getMessage()).log("cannot cancel the switchover");
        }
    }
}
