package io.moldau.metadata.backup.command;

import static io.moldau.metadata.Images.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.Images;
import io.moldau.metadata.Impairment;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.decision.ClusterRecovery;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.metadata.share.SharePartitionImage;
import io.moldau.proto.backup.Adoption;
import io.moldau.proto.backup.Attempt;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.backup.BackupRequest;
import io.moldau.proto.backup.BeginAttempt;
import io.moldau.proto.backup.FailAttempt;
import io.moldau.proto.backup.Failure;
import io.moldau.proto.backup.NodeReport;
import io.moldau.proto.backup.PinnedTopic;
import io.moldau.proto.backup.PublishTopics;
import io.moldau.proto.backup.Report;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.RestoredPartition;
import io.moldau.proto.backup.RestoredTopic;
import io.moldau.proto.backup.Source;
import io.moldau.proto.backup.Verification;
import io.moldau.proto.tiering.TieredLog;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupDecisionsTest {
    private static final long REQUEST = 77;

    private final MetadataState state = new MetadataState();

    BackupDecisionsTest() {
        state.restoreImage(Images.cluster(2));
        state.apply(
                new MetadataCommand.RaiseFeatureLevel(
                        state.image().clusterId(), FeatureLevel.NEWEST));
    }

    private Backups backups() {
        return state.image().backups();
    }

    private static BackupChange.Builder change() {
        return BackupChange.newBuilder();
    }

    private boolean accepts(BackupChange.Builder change) {
        return state.apply(new MetadataCommand.ChangeBackups(change.build()))
                instanceof Outcome.Accepted;
    }

    private void apply(BackupChange.Builder change) {
        assertThat(accepts(change)).as("%s", change).isTrue();
    }

    private BackupChange.Builder nextAttempt() {
        return change().setBegin(
                        BeginAttempt.newBuilder()
                                .setRequestId(REQUEST)
                                .setAttempt(
                                        Attempt.newBuilder()
                                                .setNumber(backups().state().getLastNumber() + 1)));
    }

    private long begin() {
        apply(change().setRequest(BackupRequest.newBuilder().setId(REQUEST)));
        apply(nextAttempt());
        return backups().attemptNumber();
    }

    private static BackupChange.Builder failure(int earlierFailures) {
        return change().setFail(
                        FailAttempt.newBuilder()
                                .setFailure(Failure.newBuilder().setRequestId(REQUEST))
                                .setFailures(earlierFailures));
    }

    /// Pins the offsets 10 to 19 of generation 5.
    private Backup backup(long number) {
        return Backup.newBuilder()
                .setNumber(number)
                .setClusterId(state.image().clusterId())
                .putPins(5, PinnedTopic.newBuilder().addStartOffsets(10).addEndOffsets(20).build())
                .build();
    }

    private long complete() {
        long number = begin();
        apply(change().setComplete(backup(number)));
        apply(change().setPublish(number));
        return number;
    }

    @Test
    void theCommandsOfAFailedAttemptDoNotAffectTheNext() {
        long first = begin();
        apply(failure(0));
        long second = begin();

        assertThat(accepts(failure(0))).isFalse();
        assertThat(accepts(change().setComplete(backup(first)))).isFalse();
        assertThat(accepts(change().setReport(Report.newBuilder().setSubject(first)))).isFalse();
        assertThat(backups().attemptNumber()).isEqualTo(second);
    }

    @Test
    void theObjectsOfARequestAreGivenUpOnlyAfterItsLastAttempt() {
        for (int i = 0; i < BackupDecisions.ATTEMPTS_MAX; i++) {
            long number = begin();
            assertThat(accepts(change().setSettle(number))).isFalse();
            apply(failure(i));
        }

        apply(change().setSettle(BackupDecisions.ATTEMPTS_MAX));

        assertThat(backups().state().getSettledNumber()).isEqualTo(BackupDecisions.ATTEMPTS_MAX);
    }

    @Test
    void aDeletedBackupIsNotPublishedAgainAndNotForgottenDuringAnAttempt() {
        long number = complete();
        begin();
        apply(change().setDelete(number));

        assertThat(accepts(change().setPublish(number))).isFalse();
        assertThat(accepts(change().setForget(number))).isFalse();
    }

    @Test
    void aBackupPinsItsTieredRangeUntilItIsForgotten() {
        var log = TieredLog.newBuilder().setGeneration(5).build();
        long number = complete();
        apply(change().setDelete(number));
        var deleting = backups();
        apply(change().setForget(number));

        assertThat(
                        List.of(
                                deleting.pins(log, 0, 10),
                                deleting.pins(log, 0, 11),
                                deleting.pins(log, 19, 30),
                                deleting.pins(log, 20, 30)))
                .containsExactly(false, true, true, false);
        assertThat(backups().pins(5)).isFalse();
    }

    @Test
    void afterARecoveryNothingIsDeletedOrBegunUntilTheStoresBackupsAreAdopted() {
        complete();
        long kept = complete();
        begin();
        state.restoreImage(ClusterRecovery.recover(state.image(), 1, id(9), Set.of(), 0).image());
        apply(change().setRequest(BackupRequest.newBuilder().setId(REQUEST)));
        apply(change().setAdopt(Adoption.newBuilder().setPartial(true).addBackups(backup(8))));

        assertThat(backups().suspendsDeletion()).isTrue();
        assertThat(accepts(nextAttempt())).isFalse();

        apply(
                change().setAdopt(
                                Adoption.newBuilder()
                                        .addBackups(backup(9))
                                        .addAllNumbers(List.of(kept, 8L, 9L))));

        assertThat(backups().suspendsDeletion()).isFalse();
        assertThat(backups().byNumber()).containsOnlyKeys(kept, 8L, 9L);
        assertThat(begin())
                .as("above every number of the lost quorum")
                .isGreaterThan(ClusterRecovery.EPOCH_INCREMENT);
    }

    private Restore.Builder restoreOf(long number) {
        return Restore.newBuilder()
                .setId(3)
                .setSource(
                        Source.newBuilder()
                                .setClusterId(state.image().clusterId())
                                .setNumber(number))
                .addTopics(
                        RestoredTopic.newBuilder()
                                .setName("copy")
                                .setTopicId(id(4).toString())
                                .addPartitions(
                                        RestoredPartition.newBuilder()
                                                .addReplicas(1)
                                                .addReplicas(2)));
    }

    private void confirm(int nodeId, long nodeEpoch) {
        apply(
                change().setReportRestore(
                                Report.newBuilder()
                                        .setSubject(3)
                                        .setReport(
                                                NodeReport.newBuilder()
                                                        .setNodeId(nodeId)
                                                        .setNodeEpoch(nodeEpoch)
                                                        .setComplete(true))));
    }

    @Test
    void replicasThatWereStagedForAnotherRestoreDoNotCount() {
        apply(change().setBeginRestore(restoreOf(complete()).setId(4)));
        var report =
                Report.newBuilder()
                        .setReport(NodeReport.newBuilder().setNodeId(1).setComplete(true));

        assertThat(accepts(change().setReportRestore(report.setSubject(3)))).isFalse();

        assertThat(accepts(change().setReportRestore(report.setSubject(4)))).isTrue();
    }

    private static MetadataCommand positions(Uuid topicId, long offset) {
        var committed = new OffsetAndMetadata(offset, -1, "", 1, -1, topicId);
        var share = SharePartitionImage.startingAt(offset, 1);
        return new MetadataCommand.LoadRestoredMetadata(
                3,
                List.of(
                        new ImportEntry.Offsets(
                                "billing", "copy", new TreeMap<>(Map.of(0, committed)), null),
                        new ImportEntry.ShareGroup(
                                ShareGroupImage.empty("workers").with(topicId, 0, share))));
    }

    @Test
    void aTopicAppearsTogetherWithItsPositionsAndNoneIsReplaced() {
        var restore = restoreOf(complete()).setLoadsOffsets(true);
        var topicId = Uuid.fromString(restore.getTopics(0).getTopicId());
        apply(change().setBeginRestore(restore));
        assertThat(state.apply(positions(topicId, 4))).isInstanceOf(Outcome.Rejected.class);
        confirm(1, Images.epoch(1, state.image()));
        confirm(2, Images.epoch(2, state.image()));

        assertThat(state.apply(positions(topicId, 5))).isInstanceOf(Outcome.Accepted.class);
        assertThat(state.image().topic("copy")).isNotNull();
        assertThat(state.apply(positions(topicId, 6))).isInstanceOf(Outcome.Accepted.class);

        assertThat(state.offsets().get("billing", "copy", 0).offset()).isEqualTo(5);
        var shared = state.image().shareGroups().group("workers").partitions(topicId);
        assertThat(shared.get(0).startOffset()).isEqualTo(5);
    }

    @Test
    void aRestoredTopicExistsOnlyWhenEveryRunningProcessHasConfirmedIt() {
        var publish = change().setPublishTopics(PublishTopics.newBuilder().setRestoreId(3));
        apply(change().setBeginRestore(restoreOf(complete())));
        confirm(1, Images.epoch(1, state.image()));
        confirm(2, Images.epoch(2, state.image()) - 1);

        assertThat(accepts(publish)).isFalse();

        confirm(2, Images.epoch(2, state.image()));
        apply(publish);

        assertThat(state.image().partition("copy", 0).isr()).containsExactly(1, 2);
    }

    @ParameterizedTest
    @CsvSource({
        // level, stalled node, min.insync.replicas, leader, size of the ISR
        "14, 2, 1, 1, 1",
        "14, 1, 1, 2, 1",
        "14, 1, 2, 2, 2",
        "13, 1, 1, 1, 2"
    })
    void aRestoredTopicAvoidsAnImpairedNodeFromLevel14(
            int level, int stalled, String minIsr, int leader, int isrSize) {
        state.restoreImage(
                Images.after(new MetadataCommand.RaiseFeatureLevel("", level), Images.cluster(2)));
        var restore = restoreOf(complete());
        restore.getTopicsBuilder(0).putConfigs("min.insync.replicas", minIsr);
        apply(change().setBeginRestore(restore));
        confirm(1, Images.epoch(1, state.image()));
        confirm(2, Images.epoch(2, state.image()));
        state.apply(
                new MetadataCommand.SetImpairments(
                        stalled,
                        Images.epoch(stalled, state.image()),
                        List.of(Impairment.ofNode(Impairment.Cause.METADATA_STALLED))));

        apply(change().setPublishTopics(PublishTopics.newBuilder().setRestoreId(3)));

        var partition = state.image().partition("copy", 0);
        assertThat(partition.leader()).isEqualTo(leader);
        assertThat(partition.isr()).contains(leader).hasSize(isrSize);
    }

    @Test
    void aBackupIsNotBothDeletedAndRestored() {
        long deleted = complete();
        long read = complete();
        apply(change().setDelete(deleted));

        assertThat(accepts(change().setBeginRestore(restoreOf(deleted)))).isFalse();

        apply(change().setBeginRestore(restoreOf(read)));

        assertThat(accepts(change().setDelete(read))).isFalse();
    }

    @Test
    void aBackupOfAPredecessorIsRestoredOnlyByACommandThatSaysSo() {
        assertThat(accepts(change().setBeginRestore(restoreOf(1)))).isFalse();
        assertThat(accepts(change().setBeginRestore(restoreOf(1).setUnlisted(true)))).isTrue();
    }

    @Test
    void aForgottenBackupIsNotTakenForThatOfAPredecessor() {
        long number = complete();
        apply(change().setDelete(number));
        apply(change().setForget(number));

        assertThat(accepts(change().setBeginRestore(restoreOf(number).setUnlisted(true))))
                .isFalse();
    }

    @Test
    void aClusterIsNotRestoredFromItsOwnPrefix() {
        assertThat(accepts(change().setBeginRestore(restoreOf(complete()).setWholeCluster(true))))
                .isFalse();
    }

    @Test
    void aSnapshotHasTheBackupsAndTheWorkInProgress() throws IOException {
        apply(change().setBeginRestore(restoreOf(complete())));
        begin();
        var bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(state, bytes);
        var read = new MetadataState();

        SnapshotCodec.read(read, new ByteArrayInputStream(bytes.toByteArray()));

        assertThat(read.image().backups()).isEqualTo(backups());
    }

    @Test
    void onlyRetainedBackupsAreDamagedAndAnOutdatedVerificationIsRejected() {
        long deleted = complete();
        long damaged = complete();
        long intact = complete();
        List.of(deleted, damaged, intact).forEach(number -> apply(change().setPublish(number)));
        apply(change().setDelete(deleted));
        var result =
                Verification.newBuilder()
                        .setVersion(1)
                        .addDamagedNumbers(deleted)
                        .addDamagedNumbers(damaged);

        apply(change().setVerify(result));

        assertThat(backups().state().getVerification().getDamagedNumbersList())
                .containsExactly(damaged);
        assertThat(backups().complete()).extracting(Backup::getNumber).containsExactly(intact);
        assertThat(accepts(change().setVerify(result.clearDamagedNumbers()))).isFalse();
    }

    @Test
    void backupsThatAwaitTheirDeletionDoNotCountTowardsTheLimit() {
        var full = backups();
        for (int number = 1; number <= Backups.BACKUPS_MAX; number++) {
            full = full.with(Backup.newBuilder().setNumber(number).build());
        }
        state.restoreImage(new ImageEdit(state.image()).backups(full).build());
        var request = change().setRequest(BackupRequest.newBuilder().setId(REQUEST));
        assertThat(accepts(request)).isFalse();

        apply(change().setDelete(1));

        assertThat(accepts(request)).isTrue();
    }
}
