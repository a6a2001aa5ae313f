package io.moldau.metadata.link.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.codec.CommandCodec;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.proto.link.AlterLink;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.CreateLinkedTopic;
import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.CutoverResult;
import io.moldau.proto.link.DeleteLink;
import io.moldau.proto.link.EndCutover;
import io.moldau.proto.link.FailTopic;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkSettings;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.Progress;
import io.moldau.proto.link.RaiseLeaderEpoch;
import io.moldau.proto.link.ReportProgress;
import io.moldau.proto.link.ReportUnwritten;
import io.moldau.proto.link.Subject;
import io.moldau.proto.link.TopicNames;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkDecisionsTest {
    private static final String ID = Images.id(7).toString();

    private final MetadataState state = new MetadataState();

    @BeforeEach
    void registerNode() {
        state.apply(Images.node(1, 7, null));
    }

    private static ChangeLink command(LinkChange.Builder change) {
        return new ChangeLink(change.setLink("old").build());
    }

    private Outcome apply(LinkChange.Builder change) {
        return state.apply(CommandCodec.decode(CommandCodec.encode(command(change))));
    }

    private static LinkChange.Builder creation() {
        var settings = LinkSettings.newBuilder().putClientConfig("ssl.key.password", "hunter2");
        return LinkChange.newBuilder()
                .setCreate(CreateLink.newBuilder().setSettings(settings).setSeed(-3));
    }

    private void linkOrders() {
        state.apply(new RaiseFeatureLevel("", FeatureLevel.CLUSTER_LINKS.number()));
        apply(creation());
        apply(
                LinkChange.newBuilder()
                        .setCreateTopic(
                                CreateLinkedTopic.newBuilder()
                                        .setName("orders")
                                        .setTopicId(ID)
                                        .setPartitionCount(2)
                                        .setReplicationFactor(1)));
    }

    private LinkedTopic orders() {
        return state.image().links().topic("orders");
    }

    private Outcome raiseEpoch(int from, int to) {
        return apply(
                LinkChange.newBuilder()
                        .setRaiseLeaderEpoch(
                                RaiseLeaderEpoch.newBuilder()
                                        .setTopicId(ID)
                                        .setLeaderEpoch(from)
                                        .setNewLeaderEpoch(to)));
    }

    private void beginCutover() {
        apply(LinkChange.newBuilder().setBeginCutover(Cutover.getDefaultInstance()));
    }

    private Outcome completeCutover() {
        return apply(
                LinkChange.newBuilder()
                        .setEndCutover(
                                EndCutover.newBuilder()
                                        .setResult(CutoverResult.newBuilder().setCutoverId(1))
                                        .putPartitionCounts("orders", 2)));
    }

    private void forcePromotion() {
        apply(LinkChange.newBuilder().setForcePromotion(TopicNames.getDefaultInstance()));
    }

    @Test
    void rejectsLinksBeforeTheirFeatureLevel() {
        state.apply(new RaiseFeatureLevel("", FeatureLevel.CLUSTER_LINKS.number() - 1));

        assertThat(apply(creation())).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void promotionStartsOneEpochAboveAllCopiedOnes() {
        linkOrders();
        raiseEpoch(0, 40);
        beginCutover();

        completeCutover();

        assertThat(orders().getState()).isEqualTo(State.PROMOTED);
        assertThat(orders().getPromotedEpoch()).isEqualTo(41);
        assertThat(state.image().topic("orders").partitions())
                .extracting(PartitionImage::leaderEpoch)
                .containsExactly(41, 41);
    }

    @Test
    void cutoverDoesNotPromoteAPartitionThatWasNotChecked() {
        linkOrders();
        beginCutover();
        state.apply(new CreatePartitions("orders", 3, List.of(), 0));

        assertThat(completeCutover()).isInstanceOf(Outcome.Rejected.class);
        assertThat(orders().getState()).isEqualTo(State.COPYING);
    }

    @ParameterizedTest
    @CsvSource({"1, 9, PROMOTED", "1, 8, COPYING", "0, 9, COPYING"})
    void cutoverPromotesOnlyCopiesThatWereCompleteDuringIt(
            int cutoverId, long copiedOffset, State expected) {
        linkOrders();
        state.apply(new RaiseFeatureLevel("", FeatureLevel.CHECKED_CUTOVERS.number()));
        beginCutover();
        var report = ReportProgress.newBuilder();
        var progress = Progress.newBuilder().setCutoverId(1).setCopiedOffset(9).setEndOffset(9);
        report.addEntriesBuilder().setTopicId(ID).setPartition(0).setProgress(progress);
        progress.setCutoverId(cutoverId).setCopiedOffset(copiedOffset);
        report.addEntriesBuilder().setTopicId(ID).setPartition(1).setProgress(progress);
        apply(LinkChange.newBuilder().setReportProgress(report));

        completeCutover();

        assertThat(orders().getState()).isEqualTo(expected);
    }

    @Test
    void cutoverDoesNotPromoteAFailedTopic() {
        linkOrders();
        beginCutover();
        apply(
                LinkChange.newBuilder()
                        .setFailTopic(
                                FailTopic.newBuilder().setTopicId(ID).setFailure("truncated")));

        assertThat(completeCutover()).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void pausingCancelsTheCutover() {
        linkOrders();
        beginCutover();

        apply(LinkChange.newBuilder().setAlter(AlterLink.newBuilder().setPaused(true)));

        assertThat(completeCutover()).isInstanceOf(Outcome.Rejected.class);
        assertThat(state.image().links().link("old").getResult().getError()).contains("paused");
    }

    @Test
    void ignoresTheReportOfAFormerLeader() {
        linkOrders();
        raiseEpoch(0, 5);
        var report = ReportProgress.newBuilder();
        var progress = Progress.newBuilder().setCopiedOffset(9);
        report.addEntriesBuilder().setTopicId(ID).setPartition(0).setProgress(progress);
        report.addEntriesBuilder().setTopicId(ID).setPartition(1).setProgress(progress);

        apply(LinkChange.newBuilder().setReportProgress(report));

        assertThat(orders().getProgressList())
                .extracting(Progress::getCopiedOffset)
                .containsExactly(0L, 9L);
    }

    @Test
    void keepsALinkWhoseTopicsAreNotPromoted() {
        linkOrders();

        assertThat(apply(LinkChange.newBuilder().setDelete(DeleteLink.getDefaultInstance())))
                .isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void forgetsADeletedCopy() {
        linkOrders();

        state.apply(new DeleteTopic(Images.id(7)));

        assertThat(orders()).isNull();
    }

    @Test
    void remembersADeletedPromotedTopic() {
        linkOrders();
        forcePromotion();

        state.apply(new DeleteTopic(Images.id(7)));

        assertThat(orders().getState()).isEqualTo(State.DELETED);
    }

    @Test
    void transactionalIdsFromBeforeTheLinkGetANewProducerId() {
        state.apply(new RaiseFeatureLevel("", FeatureLevel.CLUSTER_LINKS.number()));
        state.apply(new InitProducerId("app", 1000, null, 0));
        linkOrders();

        var assigned =
                (Outcome.ProducerEpochAssigned)
                        state.apply(new InitProducerId("app", 1000, null, 0));

        assertThat(assigned.producer().producerId()).isBetween(Links.PRODUCER_ID_FLOOR, 1L << 53);
    }

    @Test
    void snapshotKeepsTheLinks() throws IOException {
        linkOrders();
        beginCutover();
        var bytes = new ByteArrayOutputStream();
        var restored = new MetadataState();

        SnapshotCodec.write(state, bytes);
        SnapshotCodec.read(restored, new ByteArrayInputStream(bytes.toByteArray()));

        assertThat(restored.image().links()).isEqualTo(state.image().links());
    }

    @Test
    void textOmitsTheCredentials() {
        linkOrders();

        assertThat(command(creation()) + " " + state.image().parts()).doesNotContain("hunter2");
    }

    @Test
    void rejectsComparisonsBeforeTheirFeatureLevel() {
        linkOrders();
        var accepting =
                LinkChange.newBuilder()
                        .setBeginCutover(Cutover.newBuilder().addAccepted(Subject.ACLS));
        var saving = LinkChange.newBuilder().setSaveComparison(Comparison.getDefaultInstance());

        assertThat(List.of(apply(accepting), apply(saving), reportUnwritten(0, 1)))
                .allSatisfy(
                        outcome -> assertThat(outcome).asString().contains("higher feature level"));
    }

    @Test
    void countsAnUnwrittenOffsetOnce() {
        linkOrders();
        state.apply(new RaiseFeatureLevel("", FeatureLevel.LINK_COMPARISONS.number()));
        forcePromotion();
        apply(LinkChange.newBuilder().setReverse(TopicNames.newBuilder().addTopics("orders")));
        reportUnwritten(10, 20);

        reportUnwritten(15, 25);

        assertThat(orders().getLostRecords()).isEqualTo(15);
    }

    private Outcome reportUnwritten(long from, long to) {
        return apply(
                LinkChange.newBuilder()
                        .setReportUnwritten(
                                ReportUnwritten.newBuilder()
                                        .setTopicId(ID)
                                        .setFromOffset(from)
                                        .setToOffset(to)));
    }
}
