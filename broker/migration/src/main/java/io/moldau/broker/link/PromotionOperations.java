package io.moldau.broker.link;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PromoteRequest;
import io.moldau.proto.link.Subject;
import org.jspecify.annotations.NullMarked;

/// Begins the forced promotion of a pair's cluster. The controller completes it.
@NullMarked
record PromotionOperations(LinkContext link) {
    LinkResponse.Builder promote(Link current, PromoteRequest request) throws LinkException {
        if (!request.getForce() || !request.getTopics().isEmpty()) {
            throw new LinkException(
                    "This link is a pair. To make this cluster the primary, use 'moldau link switchover %1$s' instead. Only if the primary is lost, use --force without --topics."
                            .formatted(link.name()));
        }
        if (request.getLeaveSourceOpen()) {
            throw new LinkException(
                    "A pair has only one primary, so its promotion fences the other cluster and excludes --leave-source-open. For two separate clusters, first run 'moldau link delete %s' in the primary."
                            .formatted(link.name()));
        }
        boolean keepsRecords = request.getAcceptedList().contains(Subject.TRANSACTIONS);
        boolean hasBegun =
                Pairs.is(current, PairRole.PROMOTING)
                        && (!keepsRecords || current.getPromotion().getKeepsRecords());
        if (Pairs.is(current, PairRole.PRIMARY) || hasBegun) {
            return LinkResponse.newBuilder();
        }
        if (!keepsRecords && !current.getPromoted() && !Cuts.isComplete(current)) {
            throw new LinkException(
                    "This cluster has no complete copy of the primary to return to, so it may have parts of transactions and lack the offsets of groups. If the primary is running, wait with 'moldau link status %s --wait'. To promote it as it is, add --accept transactions."
                            .formatted(link.name()));
        }
        link.apply(
                current,
                PairChange.newBuilder()
                        .setBeginPromotion(PairChange.Step.getDefaultInstance())
                        .setAcceptsMissingRecords(
                                request.getAcceptedList().contains(Subject.RECORDS))
                        .setKeepsRecords(keepsRecords));
        return LinkResponse.newBuilder();
    }
}
