package io.moldau.metadata.link.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.RewindLimit;
import io.moldau.metadata.link.RewindTable;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.Cut;
import io.moldau.proto.link.CutPart;
import io.moldau.proto.link.FailTopic;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairChange.Step;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PartitionCut;
import io.moldau.proto.link.Progress;
import io.moldau.proto.link.RaiseLeaderEpoch;
import io.moldau.proto.link.ReportProgress;
import io.moldau.proto.link.ReportRewinds;
import io.moldau.proto.link.Rewind;
import io.moldau.proto.link.Rewind.Stage;
import io.moldau.proto.link.RewindTask;
import io.moldau.proto.link.SavedDrop;
import io.moldau.proto.link.StoreCut;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RewindDecisionsTest {
    private static final String TOPIC_ID = Images.id(1).toString();

    private ClusterImage image = ClusterImage.empty();

    @BeforeEach
    void beginFailback() {
        for (int id = 1; id <= 2; id++) {
            image = Images.after(Images.nodeAtLevel(id, id, FeatureLevel.NEWEST), image);
            image = Images.after(Images.unfence(id, image), image);
        }
        image = Images.after(new RaiseFeatureLevel("", FeatureLevel.NEWEST), image);
        image = Images.after(Images.topic("t", 1, 1, 2), image);
        var create = CreateLink.newBuilder();
        var own =
                create.getPairBuilder()
                        .getOwnBuilder()
                        .setPairId("id")
                        .setRole(PairRole.PRIMARY)
                        .build();
        apply(LinkChange.newBuilder().setCreate(create));
        assertThat(RewindLimit.of(image.links(), "t", 0)).isEqualTo(RewindLimit.NONE);
        apply(pair(PairChange.newBuilder().setObserve(own.toBuilder().setEpoch(2))));
        assertThat(RewindLimit.of(image.links(), "t", 0)).isZero();
        apply(pair(PairChange.newBuilder().setBeginFailback(Step.getDefaultInstance())));
    }

    /// The cluster restarts from a snapshot after every command.
    private void apply(LinkChange.Builder change) {
        image = Images.after(new ChangeLink(change.setLink("dr").build()), image);
        image = new ImageEdit(image).links(Links.of(image.links().toSnapshot())).build();
    }

    private LinkChange.Builder pair(PairChange.Builder change) {
        long epoch = image.links().link("dr").getPair().getOwn().getEpoch();
        return LinkChange.newBuilder().setLink("dr").setPair(change.setEpoch(epoch));
    }

    private LinkChange.Builder begin(long offset) {
        var change = PairChange.newBuilder();
        change.getBeginRewindsBuilder()
                .addEntriesBuilder()
                .setTopicId(TOPIC_ID)
                .getTargetBuilder()
                .setSaveFrom(offset)
                .setTruncateTo(offset);
        return pair(change);
    }

    private void report(int nodeId, ReportRewinds.Entry.Builder entry) {
        var report =
                ReportRewinds.newBuilder().setNodeId(nodeId).addEntries(entry.setTopicId(TOPIC_ID));
        apply(LinkChange.newBuilder().setReportRewinds(report));
    }

    private void save(int nodeId, boolean isCompacted) {
        var saved = ReportRewinds.Saved.newBuilder().setRecords(1).setCompacted(isCompacted);
        report(
                nodeId,
                ReportRewinds.Entry.newBuilder().setTask(rewind().getTask()).setSaved(saved));
    }

    private void truncate(int nodeId, RewindTask task) {
        report(nodeId, ReportRewinds.Entry.newBuilder().setTask(task).setTruncated(1));
    }

    private Rewind rewind() {
        return image.links().rewinds().get(Images.id(1), 0);
    }

    private RewindTask truncationOf(int nodeId) {
        return image.links().truncationOf(Images.id(1), 0, nodeId);
    }

    @Test
    void noReplicaTruncatesAndTheFailbackCannotEndUntilAllInSyncHaveSaved() {
        apply(begin(5));
        save(1, false);
        var end = pair(PairChange.newBuilder().setEndFailback(Step.getDefaultInstance()));

        assertThat(rewind().getUntruncatedMap()).isEmpty();
        assertThat(Images.rejection(new ChangeLink(end.build()), image).message())
                .contains("being saved");

        save(2, false);
        assertThat(rewind().getUntruncatedMap()).containsOnlyKeys(1, 2);
    }

    @Test
    void finishedRewindIsNotRepeated() {
        var request = begin(5);
        apply(request);
        save(1, false);
        save(2, false);
        truncate(1, truncationOf(1));
        truncate(2, truncationOf(2));
        var finished = rewind();

        apply(request);
        save(2, true);
        assertThat(rewind()).isEqualTo(finished);

        apply(pair(PairChange.newBuilder().setEndFailback(Step.getDefaultInstance())));
        assertThat(Images.rejection(new ChangeLink(begin(4).build()), image).message())
                .contains("role");
    }

    @Test
    void lateReportOfAnEarlierTruncationDoesNotCountForALowerOne() {
        apply(begin(5));
        save(1, false);
        save(2, false);
        var earlier = truncationOf(2);
        image = Images.after(Images.fence(2, image), image);
        truncate(1, truncationOf(1));
        apply(begin(3));
        save(1, false);

        truncate(2, earlier);

        assertThat(truncationOf(2).getTarget().getTruncateTo()).isEqualTo(3);
        assertThat(image.links().withoutLink("dr").truncationOf(Images.id(1), 0, 2))
                .isEqualTo(truncationOf(2));
    }

    @Test
    void partitionThatLosesItsReplicasWhileItSavesDelaysNothing() {
        apply(begin(5));
        image = Images.after(Images.fence(1, image), image);
        image = Images.after(Images.fence(2, image), image);
        assertThat(RewindDecisions.mayAdvance(rewind(), image)).isTrue();

        report(3, ReportRewinds.Entry.newBuilder());

        assertThat(rewind().getUntruncatedMap()).containsOnlyKeys(1, 2);
    }

    private static PairChange.Builder promotion() {
        return PairChange.newBuilder()
                .setBeginPromotion(Step.getDefaultInstance())
                .setKeepsRecords(true);
    }

    private void reportProgress(Progress.Builder progress) {
        var report = ReportProgress.newBuilder();
        report.addEntriesBuilder()
                .setTopicId(TOPIC_ID)
                .setLeaderEpoch(image.partition("t", 0).leaderEpoch())
                .setProgress(progress.setKnown(true));
        apply(LinkChange.newBuilder().setReportProgress(report));
    }

    @Test
    void promotionIsRefusedUntilAnEmptiedLogIsCopiedAgain() {
        apply(begin(5));
        save(1, true);
        save(2, false);
        apply(begin(0)); // A new controller plans again.
        save(1, false);
        save(2, false);
        apply(pair(PairChange.newBuilder().setEndFailback(Step.getDefaultInstance())));
        reportProgress(Progress.newBuilder().setCopiedOffset(4));

        assertThat(Images.rejection(new ChangeLink(pair(promotion()).build()), image).message())
                .contains("t-0", "--accept transactions,records");
        var accepted = new ChangeLink(pair(promotion().setAcceptsMissingRecords(true)).build());
        var promoted = Images.after(accepted, image).links().pairLink();
        assertThat(promoted.getPromotion().getIncompletePartitions()).isEqualTo("t-0");

        reportProgress(Progress.newBuilder().setCopiedOffset(5));
        apply(pair(promotion()));
        assertThat(image.links().pairLink().getPromotion().getIncompletePartitions()).isEmpty();
    }

    @Test
    void promotionThatKeepsRecordsDoesNotWaitForTheSavingOfAFailback() {
        apply(begin(5));

        apply(pair(promotion()));

        assertThat(rewind().getStage()).isEqualTo(Stage.CANCELLED);
        apply(pair(PairChange.newBuilder().setEndPromotion(Step.getDefaultInstance())));
    }

    private void becomeStandbyWithCut() {
        apply(pair(PairChange.newBuilder().setEndFailback(Step.getDefaultInstance())));
        var part = CutPart.newBuilder();
        part.addPartitionsBuilder()
                .setTopicId(TOPIC_ID)
                .putCuts(0, PartitionCut.getDefaultInstance());
        var cut = StoreCut.newBuilder().setPart(part).setCut(Cut.newBuilder().setTimeMs(1));
        apply(LinkChange.newBuilder().setStoreCut(cut));
        assertThat(RewindLimit.of(image.links(), "t", 0)).isZero();
    }

    @Test
    void standbyWithAFullDiskGivesUpItsCutAndItsLimits() {
        becomeStandbyWithCut();

        reportProgress(Progress.newBuilder().setNeedsSpace(true));

        assertThat(Cuts.isComplete(image.links().pairLink())).isFalse();
        assertThat(RewindLimit.of(image.links(), "t", 0)).isEqualTo(RewindLimit.NONE);
    }

    @Test
    void standbyThatSkipsDeletedRecordsGivesUpItsCut() {
        becomeStandbyWithCut();
        int epoch = image.partition("t", 0).leaderEpoch();
        var skip =
                RaiseLeaderEpoch.newBuilder()
                        .setTopicId(TOPIC_ID)
                        .setLeaderEpoch(epoch)
                        .setNewLeaderEpoch(epoch + 1)
                        .setLostTo(7);

        apply(LinkChange.newBuilder().setRaiseLeaderEpoch(skip));

        assertThat(Cuts.isComplete(image.links().pairLink())).isFalse();
    }

    @Test
    void standbyThatDeletesAFailedCopyGivesUpItsCut() {
        becomeStandbyWithCut();
        var failure =
                FailTopic.newBuilder().setTopicId(TOPIC_ID).setState(LinkedTopic.State.COPYING);
        apply(LinkChange.newBuilder().setFailTopic(failure));

        assertThat(Cuts.isComplete(image.links().pairLink())).isTrue();
        assertThat(Cuts.isComplete(image.links().withoutTopic("t").pairLink())).isFalse();
    }

    @Test
    void compactedLogIsNotEmptiedOnceThePeerCannotSupplyItAgain() {
        apply(begin(5));
        save(1, true);
        apply(pair(PairChange.newBuilder().setBeginPromotion(Step.getDefaultInstance())));

        save(2, false);

        assertThat(rewind().getStage()).isEqualTo(Stage.CANCELLED);
        assertThat(rewind().getUntruncatedMap()).isEmpty();
        assertThat(RewindTable.dueDrops(rewind(), 1))
                .singleElement()
                .extracting(SavedDrop::getRangesList)
                .isEqualTo(List.of(0L, Long.MAX_VALUE));
    }

    @Test
    void offlineReplicaDropsSavedRecordsAfterItHasTruncatedAndEvenWithoutTheLink() {
        image = Images.after(Images.fence(2, image), image);
        apply(begin(5));
        save(1, false);
        truncate(1, truncationOf(1));
        apply(pair(PairChange.newBuilder().setBeginPromotion(Step.getDefaultInstance())));
        apply(pair(PairChange.newBuilder().setEndPromotion(Step.getDefaultInstance())));
        var drop =
                SavedDrop.newBuilder()
                        .setRewindId(rewind().getTask().getId())
                        .addRanges(5)
                        .addRanges(7);
        var change = PairChange.newBuilder();
        change.getDropSavedBuilder().addEntriesBuilder().setTopicId(TOPIC_ID).setDrop(drop);

        apply(pair(change));
        apply(pair(change));
        report(1, ReportRewinds.Entry.newBuilder().setDropped(drop));

        assertThat(RewindTable.dueDrops(rewind(), 1)).isEmpty();
        assertThat(RewindTable.dueDrops(rewind(), 2)).isEmpty();
        truncate(2, truncationOf(2));
        var unlinked = image.links().withoutLink("dr").rewinds().get(Images.id(1), 0);
        assertThat(RewindTable.dueDrops(unlinked, 2)).hasSize(1);
        report(2, ReportRewinds.Entry.newBuilder().setDropped(drop));
        assertThat(rewind().getDropsList()).isEmpty();
    }
}
