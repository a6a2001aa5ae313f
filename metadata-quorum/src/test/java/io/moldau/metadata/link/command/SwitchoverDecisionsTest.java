package io.moldau.metadata.link.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddPartitionsToTxn;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.ConfirmTxnMarkers;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.TxnMarker;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.ProducerEpoch;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.proto.link.Contact;
import io.moldau.proto.link.CopyTransactionalIds;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.CutoverResult;
import io.moldau.proto.link.EndCutover;
import io.moldau.proto.link.Handover;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairState;
import io.moldau.proto.link.TransactionalId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

class SwitchoverDecisionsTest {
    private static final PartitionId ORDERS = new PartitionId(Images.id(7), 0);

    /// Above every range of producer IDs that the cluster under test may take.
    private static final long FOREIGN_PRODUCER_ID = 1L << 50;

    private ClusterImage image =
            Images.after(new RaiseFeatureLevel("", FeatureLevel.NEWEST), newestNode());

    private static ClusterImage newestNode() {
        var image = Images.after(Images.node(1, 1, null), ClusterImage.empty());
        return Images.after(Images.unfence(1, image), image);
    }

    private void apply(MetadataCommand command) {
        image = Images.after(command, image);
    }

    private static ChangeLink link(LinkChange.Builder change) {
        return new ChangeLink(change.setLink("dr").build());
    }

    private ChangeLink pair(PairChange.Builder change) {
        long epoch = image.links().pairLink().getPair().getOwn().getEpoch();
        return link(LinkChange.newBuilder().setPair(change.setEpoch(epoch)));
    }

    private static PairState state(PairRole role, long epoch) {
        return PairState.newBuilder().setPairId("id").setRole(role).setEpoch(epoch).build();
    }

    private void observe(PairRole role, long epoch) {
        apply(pair(PairChange.newBuilder().setObserve(state(role, epoch))));
    }

    private void create(PairRole role) {
        var pair = Pair.newBuilder().setOwn(state(role, 0));
        apply(link(LinkChange.newBuilder().setCreate(CreateLink.newBuilder().setPair(pair))));
    }

    private ProducerEpoch openTransactionInPrimary() {
        create(PairRole.PRIMARY);
        apply(Images.topic("orders", 7, 1, 1));
        apply(new InitProducerId("app", 60_000, null, 0));
        var producer = image.transactions().get("app").producer();
        apply(new AddPartitionsToTxn("app", producer, List.of(ORDERS), List.of(), 0));
        return producer;
    }

    private void confirmMarker(ProducerEpoch producer) {
        apply(new ConfirmTxnMarkers(List.of(new TxnMarker(producer, ORDERS))));
    }

    private ChangeLink copyOf(String transactionalId) {
        var id =
                TransactionalId.newBuilder()
                        .setId(transactionalId)
                        .setProducerId(FOREIGN_PRODUCER_ID);
        var copy = CopyTransactionalIds.newBuilder().setReplacesAll(true).addIds(id);
        return pair(PairChange.newBuilder().setCopyTransactionalIds(copy));
    }

    private void copyIdToStandby() {
        create(PairRole.STANDBY);
        observe(PairRole.PRIMARY, 0);
        apply(link(LinkChange.newBuilder().setBeginCutover(Cutover.getDefaultInstance())));
        apply(copyOf("app"));
    }

    private void decide() {
        var result =
                CutoverResult.newBuilder().setCutoverId(image.links().pairLink().getCutoverId());
        apply(
                link(
                        LinkChange.newBuilder()
                                .setEndCutover(EndCutover.newBuilder().setResult(result))));
    }

    @Test
    void primaryHandsOverOnlyAfterTheMarkersOfTheTransactionsThatItsFreezeAborted() {
        var producer = openTransactionInPrimary();
        apply(pair(PairChange.newBuilder().setBeginHandover(Handover.newBuilder().setId(1))));
        apply(pair(PairChange.newBuilder().setFreeze(1)));
        var handOver = pair(PairChange.newBuilder().setHandOver(1));

        assertThat(image.transactions().decided(producer).isCommit()).isFalse();
        assertThat(image.transactions().get("app").producer()).isEqualTo(producer.next());
        assertThat(Images.rejection(handOver, image).message()).contains("markers");
        confirmMarker(producer);
        apply(handOver);
        assertThat(image.transactions().all()).isEmpty();
    }

    @Test
    void fencedClusterAbortsItsTransactionsAndFailsBackOnlyAfterTheirMarkers() {
        var producer = openTransactionInPrimary();

        observe(PairRole.PRIMARY, 2);

        var failback =
                pair(
                        PairChange.newBuilder()
                                .setBeginFailback(PairChange.Step.getDefaultInstance()));
        assertThat(image.transactions().decided(producer).isCommit()).isFalse();
        assertThat(Images.rejection(failback, image).message()).contains("markers");
        confirmMarker(producer);
        apply(failback);
        assertThat(image.transactions().all()).isEmpty();
    }

    @Test
    void fencedClusterRemovesAllMembersAndReplacesItsCoordinators() {
        create(PairRole.PRIMARY);
        apply(Images.topic(Topic.GROUP_METADATA_TOPIC_NAME, 8, 1, 1));
        var consumer =
                new ConsumerGroupImage.Member(
                        "m", null, null, "", "", 0, List.of(), null, null, 1, 0, Set.of(), null,
                        Map.of());
        var sharer = new ShareGroupImage.Member("m", null, "", "", List.of());
        var shared =
                new ShareGroupImage(
                        "queue",
                        1,
                        HashTreePMap.singleton("m", sharer),
                        ShareGroupImage.empty("").topics());
        image =
                new ImageEdit(image)
                        .put(
                                new ConsumerGroupImage(
                                        "billing", 1, 0, HashTreePMap.singleton("m", consumer)))
                        .shareGroups(image.shareGroups().with(shared))
                        .build();
        int epoch = image.partition(Topic.GROUP_METADATA_TOPIC_NAME, 0).leaderEpoch();

        observe(PairRole.PRIMARY, 2);

        assertThat(image.consumerGroup("billing").members()).isEmpty();
        assertThat(image.shareGroups().group("queue").members()).isEmpty();
        assertThat(image.partition(Topic.GROUP_METADATA_TOPIC_NAME, 0).leaderEpoch())
                .isGreaterThan(epoch);
    }

    @Test
    void producerOfTheOtherClusterDoesNotMoveTheRangeOfProducerIds() {
        copyIdToStandby();
        decide();
        observe(PairRole.STANDBY, 1);
        long next = image.parts().nextProducerId();

        apply(new InitProducerId("app", 60_000, null, 0));

        assertThat(image.transactions().get("app").producer())
                .isEqualTo(new ProducerEpoch(FOREIGN_PRODUCER_ID, (short) 1));
        assertThat(image.parts().nextProducerId()).isEqualTo(next);
    }

    @Test
    void handoverEndsTenSecondsAfterTheLastResponseOfTheStandbyOrAtItsDeadline() {
        create(PairRole.PRIMARY);
        var handover = Handover.newBuilder().setId(1).setDeadlineMs(61_000);
        apply(pair(PairChange.newBuilder().setTimeMs(1_000).setBeginHandover(handover)));

        assertThat(handoverEndMsAfterContactAt(0)).isEqualTo(11_000);
        assertThat(handoverEndMsAfterContactAt(30_000)).isEqualTo(40_000);
        assertThat(handoverEndMsAfterContactAt(55_000)).isEqualTo(61_000);
    }

    @Test
    void handoverEndsAtOnceWhenTheStandbyRespondsThatItHasGivenUp() {
        create(PairRole.PRIMARY);
        var handover = Handover.newBuilder().setId(3).setDeadlineMs(61_000);
        apply(pair(PairChange.newBuilder().setTimeMs(1_000).setBeginHandover(handover)));
        var contact = Contact.newBuilder().setTimeMs(15_000);

        contact.getReportBuilder().setEndedCutoverId(2);
        assertThat(handoverEndMsAfter(contact)).isEqualTo(25_000);
        contact.getReportBuilder().setEndedCutoverId(3);
        assertThat(handoverEndMsAfter(contact)).isEqualTo(1_000);
    }

    private long handoverEndMsAfterContactAt(long timeMs) {
        return handoverEndMsAfter(Contact.newBuilder().setTimeMs(timeMs));
    }

    private long handoverEndMsAfter(Contact.Builder contact) {
        apply(pair(PairChange.newBuilder().setRecordContact(contact)));
        return Pairs.handoverEndMs(image.links().pairLink().getPair());
    }

    @Test
    void newStandbyRemovesTheMembersOfItsGroups() {
        var member = new ShareGroupImage.Member("m", null, "", "", List.of());
        var topics = ShareGroupImage.empty("").topics();
        var group = new ShareGroupImage("queue", 1, HashTreePMap.singleton("m", member), topics);
        image = new ImageEdit(image).shareGroups(image.shareGroups().with(group)).build();

        create(PairRole.STANDBY);

        assertThat(image.shareGroups().group("queue").members()).isEmpty();
    }

    @Test
    void producerFromBeforeAPromotionStaysFencedWhenTheStandbyIsReplaced() {
        create(PairRole.STANDBY);
        var step = PairChange.Step.getDefaultInstance();
        apply(pair(PairChange.newBuilder().setBeginPromotion(step)));
        apply(pair(PairChange.newBuilder().setEndPromotion(step)));

        create(PairRole.PRIMARY);

        var renewal = new InitProducerId("app", 60_000, new ProducerEpoch(5, (short) 0), 0);
        assertThat(Images.rejection(renewal, image).message()).contains("promoted by force");
    }

    @Test
    void idsStayAsTheyAreOnceThePrimaryMayHandOver() {
        copyIdToStandby();

        decide();

        assertThat(Images.rejection(copyOf("late"), image).message()).contains("has ended");
    }

    @Test
    void standbyForgetsCopiedIdsUnlessItIsHandedTheRole() {
        copyIdToStandby();

        observe(PairRole.PRIMARY, 2);

        assertThat(image.transactions().all()).isEmpty();
    }
}
