package io.moldau.metadata.link.command;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.link.command.LinkEdits.invalid;
import static io.moldau.metadata.link.command.LinkEdits.put;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.schema.command.CopiedSchemaDecisions;
import io.moldau.proto.link.Handover;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairState;
import org.jspecify.annotations.NullMarked;

/// Changes the role of a cluster in its pair. No command changes both clusters, so each step is
/// safe alone and can be repeated; docs/internals/standby.md has the reasons.
@NullMarked
record PairDecisions(Link link, PairChange change, ClusterImage image) {
    private static final int SWITCHOVER_EPOCHS = 1;
    private static final int PROMOTION_EPOCHS = 2;

    Decision decide() {
        if (!link.hasPair()) {
            return invalid(image, "The link %s is not part of a pair.".formatted(link.getName()));
        }
        if (!change.hasObserve() && change.getEpoch() != own().getEpoch()) {
            return stale();
        }
        if ((change.hasEndPromotion() || change.hasEndFailback())
                && image.links().rewinds().isSaving()) {
            return invalid(image, "Records are still being saved.");
        }
        if ((change.hasHandOver() || change.hasBeginFailback())
                && !image.transactions().haveEnded()) {
            return invalid(image, "The markers of some transactions are not written yet.");
        }
        return switch (change.getKindCase()) {
            case OBSERVE -> observe(change.getObserve());
            case BEGIN_HANDOVER -> beginHandover(change.getBeginHandover());
            case FREEZE -> freeze(change.getFreeze());
            case CANCEL_HANDOVER -> cancelHandover(change.getCancelHandover());
            case HAND_OVER -> handOver(change.getHandOver());
            case BEGIN_PROMOTION -> beginPromotion();
            case END_PROMOTION -> endPromotion();
            case BEGIN_FAILBACK -> beginFailback();
            case END_FAILBACK -> endFailback();
            case ADOPT_TOPICS -> PairTopics.adopt(link, change.getAdoptTopics(), image);
            case LEAVE -> leave();
            case COPY_TRANSACTIONAL_IDS ->
                    TransactionalIds.copy(link, change.getCopyTransactionalIds(), image);
            case RECORD_STATE -> PairStateDecisions.record(link, change, image);
            case BEGIN_REWINDS -> new RewindDecisions(image).begin(link, change);
            case DROP_SAVED ->
                    is(PairRole.PRIMARY)
                            ? new RewindDecisions(image).drop(change.getDropSaved())
                            : stale();
            case UNANSWERED -> recordUnanswered();
            case RECORD_CONTACT -> recordContact();
            case SCHEMAS ->
                    CopiedSchemaDecisions.decide(change.getSchemas(), own().getRole(), image);
            case ADVANCE_FAILBACK ->
                    FailbackDecisions.advance(link, change.getAdvanceFailback(), image);
            case RECORD_COPY_ENDS ->
                    FailbackDecisions.recordEnds(change.getRecordCopyEnds(), image);
            case KIND_NOT_SET -> invalid(image, "The link command is not supported.");
        };
    }

    private Decision observe(PairState peer) {
        if (!peer.getPairId().equals(own().getPairId())) {
            return invalid(image, "The other cluster belongs to another pair.");
        }
        if (!Pairs.isNewerThanKnown(link.getPair(), peer)) {
            return done(image);
        }
        var informed = link.toBuilder();
        informed.getPairBuilder().setPeer(peer);
        if (Pairs.isHandedOver(own(), peer)) {
            return takeOver(informed, peer.getEpoch());
        }
        return Pairs.isFencedBy(own(), peer)
                ? put(inRole(informed, PairRole.FENCED, peer.getEpoch()), demoted())
                : put(informed, image);
    }

    private Decision recordContact() {
        var recorded = link.toBuilder();
        recorded.getPairBuilder().setContact(change.getRecordContact());
        return put(recorded, image);
    }

    private Decision recordUnanswered() {
        var recorded = link.toBuilder();
        recorded.getPairBuilder().setUnansweredMs(change.getTimeMs());
        return put(recorded, image);
    }

    private Decision takeOver(Link.Builder informed, long epoch) {
        if (link.getCutover().hasDecided()) {
            var decided = link.getCutover().getDecided();
            long stoppedMs = Math.max(0, change.getTimeMs() - decided.getStoppedSinceMs());
            informed.setResult(decided.toBuilder().setStoppedMs(stoppedMs))
                    .setComparison(decided.getComparison());
        }
        return PairTopics.open(inRole(informed.setPaused(false), PairRole.PRIMARY, epoch), image);
    }

    /// Returns the image in which this cluster has given up its role.
    private ClusterImage demoted() {
        if (is(PairRole.STANDBY)) {
            return TransactionalIds.forget(image);
        }
        return is(PairRole.PRIMARY)
                ? PairDemotion.endTransactionsAndGroups(image, change.getTimeMs())
                : image;
    }

    private Decision beginHandover(Handover handover) {
        if (isInHandover(handover.getId())) {
            return done(image);
        }
        if (!is(PairRole.PRIMARY) || handover.getId() <= link.getPair().getLastHandoverId()) {
            return ended();
        }
        var begun = link.toBuilder();
        begun.getPairBuilder()
                .setHandover(handover.toBuilder().setSinceMs(change.getTimeMs()))
                .setLastHandoverId(handover.getId());
        return put(begun, image);
    }

    private Decision freeze(int id) {
        if (!isInHandover(id)) {
            return ended();
        }
        if (link.getPair().getHandover().getFrozen()) {
            return done(image);
        }
        var frozen = link.toBuilder();
        frozen.getPairBuilder()
                .getHandoverBuilder()
                .setFrozen(true)
                .setSinceMs(change.getTimeMs())
                .setAborted(PairDemotion.describeOpen(image));
        return put(frozen, PairDemotion.abortTransactions(image, change.getTimeMs()));
    }

    /// Also rejects a `begin_handover` with this ID that arrives later.
    private Decision cancelHandover(int id) {
        var resumed = link.toBuilder();
        var pair = resumed.getPairBuilder();
        pair.setLastHandoverId(Math.max(id, pair.getLastHandoverId()));
        if (pair.getHandover().getId() <= id) {
            pair.clearHandover();
        }
        return put(resumed, image);
    }

    /// This command decides the switchover. The peer becomes the primary when it learns of it.
    private Decision handOver(int id) {
        if (!isInHandover(id) || !link.getPair().getHandover().getFrozen()) {
            return ended();
        }
        long epoch = own().getEpoch() + SWITCHOVER_EPOCHS;
        return PairTopics.close(inRole(link.toBuilder(), PairRole.STANDBY, epoch), demoted());
    }

    private Decision beginPromotion() {
        if (is(PairRole.PROMOTING) && change.getKeepsRecords()) {
            return PromotionDecisions.keepRecords(inRole(PairRole.PROMOTING), image);
        }
        if (is(PairRole.PRIMARY) || is(PairRole.PROMOTING)) {
            return stale();
        }
        long epoch = own().getEpoch() + PROMOTION_EPOCHS;
        var promotion = PromotionDecisions.begin(link, change, image);
        if (!promotion.getIncompletePartitions().isEmpty() && !change.getAcceptsMissingRecords()) {
            return invalid(
                    image,
                    "The failback has removed records of %s to copy them again, so only the other cluster has them. If it is running, wait with 'moldau link status %s --wait'. To promote this cluster without them, add --accept transactions,records."
                            .formatted(promotion.getIncompletePartitions(), link.getName()));
        }
        var begun = inRole(link.toBuilder().setPromotion(promotion), PairRole.PROMOTING, epoch);
        var stopped =
                PairTopics.stopCopying(
                        begun, PromotionDecisions.withoutTransactionalIds(demoted()));
        // The rewinds of an interrupted failback may still be saving.
        return change.getKeepsRecords()
                ? PromotionDecisions.keepRecords(begun, stopped.image())
                : stopped;
    }

    private Decision endPromotion() {
        return is(PairRole.PROMOTING) ? PairTopics.open(inRole(PairRole.PRIMARY), image) : stale();
    }

    private Decision beginFailback() {
        return is(PairRole.FENCED) ? PairTopics.close(inRole(PairRole.REJOINING), image) : stale();
    }

    private Decision endFailback() {
        return is(PairRole.REJOINING) ? put(inRole(PairRole.STANDBY), image) : stale();
    }

    private Decision leave() {
        return is(PairRole.STANDBY) && !link.hasCutover()
                ? put(
                        CutDecisions.withoutCut(inRole(PairRole.STANDBY))
                                .clearPair()
                                .setPaused(true),
                        demoted())
                : stale();
    }

    private Link.Builder inRole(PairRole role) {
        return inRole(link.toBuilder(), role, own().getEpoch());
    }

    /// The new cutover ID rejects the commands that the controller has derived in the former role.
    private Link.Builder inRole(Link.Builder changed, PairRole role, long epoch) {
        changed.clearCutover().clearReport().setCutoverId(link.getCutoverId() + 1);
        changed.getPairBuilder()
                .setOwn(own().toBuilder().setRole(role).setEpoch(epoch))
                .setSinceMs(change.getTimeMs())
                .clearCopiedMs()
                .clearHandover()
                .clearLastHandoverId();
        if (Pairs.mayCopy(link)) {
            changed.getPairBuilder().setCopiedEpochEnd(own().getEpoch() + 1);
        }
        return changed;
    }

    private PairState own() {
        return link.getPair().getOwn();
    }

    private boolean is(PairRole role) {
        return Pairs.is(link, role);
    }

    private boolean isInHandover(int id) {
        return link.getPair().hasHandover() && link.getPair().getHandover().getId() == id;
    }

    private Decision stale() {
        return invalid(image, "The role of the cluster has changed.");
    }

    private Decision ended() {
        return invalid(image, "The switchover has ended.");
    }
}
