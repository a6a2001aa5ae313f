package io.moldau.quorum.controller;

import static io.moldau.metadata.Images.after;
import static io.moldau.metadata.PartitionImage.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.CommittedOffsetRows;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.ElectionType;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.decision.ClusterRecovery;
import io.moldau.metadata.election.FormerLeadership;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.election.PossibleLoss;
import io.moldau.metadata.machine.MetadataState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Elections that compare logs, with the controller's timer. Node 1 leads `t` on three nodes.
class LogComparisonTest extends ControllerFixture {
    private static final long WAIT_MS = SETTINGS.recoveryTimeoutMs();
    private static final FormerLeadership BEFORE_CUT = new FormerLeadership(0, 1, List.of(1, 2, 3));

    private final Map<Integer, Long> sessions = new TreeMap<>();

    private void create(Map<String, String> configs) {
        var cluster = after(new RaiseFeatureLevel("", FeatureLevel.NEWEST), Images.cluster(4));
        core = new ControllerCore(4, SETTINGS);
        elected(
                after(
                        new CreateTopic(
                                "t",
                                Images.id(99),
                                -1,
                                (short) -1,
                                List.of(List.of(1, 2, 3)),
                                configs,
                                0),
                        cluster));
        sessions.put(4, open(4));
    }

    private void create() {
        create(Map.of("min.insync.replicas", "2"));
    }

    private PartitionImage partition() {
        return image.partition("t", 0);
    }

    private void restart(int... nodes) {
        for (int node : nodes) {
            apply(Images.node(node, nowMs++, null, false));
            sessions.put(node, open(node));
            apply(Images.unfence(node, image));
        }
    }

    private void restartSynced(int... nodes) {
        for (int node : nodes) {
            apply(Images.syncedNode(node, nowMs++));
            sessions.put(node, open(node));
            apply(Images.unfence(node, image));
        }
    }

    private boolean warns() {
        return partition().possibleLoss().needsWarning(1_000);
    }

    private void fence(int node) {
        sessions.remove(node);
        apply(Images.fence(node, image));
    }

    private void report(int node, long endOffset, FormerLeadership former) {
        var log = new LogRange(0, 0, endOffset, List.of(new LogRange.Epoch(0, 0)));
        apply(Images.report(node, "t", log, former, image));
    }

    private int leaderAfter(long ms) {
        advance(ms, sessions.values().stream().mapToLong(id -> id).toArray());
        return partition().leader();
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 3", "1, 3, 2", "2, 1, 3", "2, 3, 1", "3, 1, 2", "3, 2, 1"})
    void theLongestLogWinsInAnyOrderOfReturn(int first, int second, int third) {
        create();
        restart(first, second, third);
        report(third, 10, BEFORE_CUT);
        report(second, 15, BEFORE_CUT);
        assertThat(partition().leader()).isEqualTo(NO_LEADER);

        report(first, 20, BEFORE_CUT);

        assertThat(partition().isr()).containsExactly(first);
        assertThat(partition().comparison()).isNull();
        assertThat(partition().possibleLoss())
                .isEqualTo(new PossibleLoss(15, 20, partition().leaderEpoch(), 0, 1_000, false));
    }

    /// Node 2 has the elected log too, and is slow to answer after the winner has lost it.
    @Test
    void aReplicaWithTheElectedLogSucceedsAWinnerThatLosesIt() {
        create();
        restart(1, 2, 3);
        report(1, 10, BEFORE_CUT);
        report(2, 10, BEFORE_CUT);
        report(3, 5, BEFORE_CUT);
        assertThat(partition().leader()).isEqualTo(1);
        fence(2);

        restart(1);
        apply(
                Images.report(
                        1, "t", new LogRange(0, 0, 0, List.of()).withLostUpTo(10), null, image));
        assertThat(leaderAfter(3 * WAIT_MS)).isEqualTo(NO_LEADER);
        apply(Images.unfence(2, image));

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(warns()).isTrue();
    }

    @Test
    void aReplicaThatCannotReadTheElectedLogIsNotEligible() {
        create();
        restart(1, 2, 3);
        var log = new LogRange(0, 0, 10, List.of(new LogRange.Epoch(0, 0)));
        report(1, 10, BEFORE_CUT);
        report(2, 10, BEFORE_CUT);

        apply(Images.report(3, "t", log.withLostUpTo(4), BEFORE_CUT, image));

        assertThat(partition().isr()).containsExactly(1);
        assertThat(partition().elr()).containsExactly(2);
    }

    private void reportMissing(int node) {
        apply(Images.report(node, "t", LogRange.MISSING, null, image));
    }

    @Test
    void aMissingLogIsAwaitedIfTheOthersMayBePartialCopies() {
        create();
        restart(2, 3, 1);
        report(2, 0, null);
        report(3, 5, null);
        reportMissing(1);
        assertThat(leaderAfter(3 * WAIT_MS)).isEqualTo(NO_LEADER);
        assertThat(partition().awaitsMissingLog()).isTrue();

        apply(new ElectLeaders(ElectionType.UNCLEAN, null));

        assertThat(partition().leader()).isEqualTo(3);
        assertThat(warns()).isTrue();
    }

    @Test
    void aMissingLogIsNotAwaitedIfASyncedReplicaHasAnswered() {
        create();
        restartSynced(2, 3);
        restart(1);
        report(2, 20, BEFORE_CUT);
        report(3, 20, BEFORE_CUT);

        reportMissing(1);

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(warns()).isFalse();
    }

    @Test
    void aLeaderThatReportsALostEndLosesItsLeadership() {
        create();
        var log = new LogRange(0, 10, 10, List.of(new LogRange.Epoch(0, 0)));
        apply(Images.report(1, "t", log, null, image));
        assertThat(partition().leader()).isEqualTo(1);

        apply(Images.report(1, "t", log.withLostUpTo(20), null, image));

        assertThat(partition().isr()).containsExactly(2, 3);
    }

    @Test
    void theFormerLeaderAndAFollowerGoOnAfterTheWait() {
        create();
        restart(1, 3);
        fence(2);
        report(1, 10, BEFORE_CUT);
        report(3, 20, BEFORE_CUT);

        assertThat(leaderAfter(WAIT_MS - 200)).isEqualTo(NO_LEADER);
        assertThat(leaderAfter(500)).isEqualTo(3);
    }

    @Test
    void withoutTheFormerLeaderOnlyAnOperatorElects() {
        create();
        fence(1);
        restart(2, 3);
        report(2, 10, BEFORE_CUT);
        report(3, 20, BEFORE_CUT);
        assertThat(leaderAfter(3 * WAIT_MS)).isEqualTo(NO_LEADER);
        assertThat(committed).noneMatch(MetadataCommand.EndComparisons.class::isInstance);

        apply(new ElectLeaders(ElectionType.UNCLEAN, null));

        assertThat(partition().leader()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "2, true", "2, false"})
    void syncedFollowersGoOnWithoutTheFormerLeaderAndWithoutAWarning(
            String minIsr, boolean isFencedFirst) {
        create(Map.of("min.insync.replicas", minIsr));
        if (isFencedFirst) {
            fence(1);
        }
        restartSynced(2, 3);
        fence(1);
        report(2, 20, BEFORE_CUT);
        report(3, 10, BEFORE_CUT);

        assertThat(leaderAfter(WAIT_MS - 200)).isEqualTo(NO_LEADER);
        assertThat(leaderAfter(500)).isEqualTo(2);
        assertThat(warns()).isFalse();
    }

    @Test
    void theOtherSyncedReplicasSucceedAWinnerThatFailsAtOnce() {
        create();
        restartSynced(1, 2, 3);
        image = Images.afterReports("t", image, 1, 2, 3);
        assertThat(partition().isr()).containsExactly(1);

        fence(1);
        report(2, 5, BEFORE_CUT);
        report(3, 5, BEFORE_CUT);

        assertThat(leaderAfter(WAIT_MS + 300)).isEqualTo(2);
    }

    /// Node 1 is in the ELR, and has the only complete log after node 2 has lost its own.
    @ParameterizedTest
    @CsvSource({"true", "false"})
    void anAbsentEligibleReplicaSucceedsAWinnerThatLosesItsLog(boolean hasCrashed) {
        electWithoutEligibleReplica();

        image = after(withNewDisk(2), after(Images.fence(2, image), image));
        sessions.remove(2);
        if (hasCrashed) {
            restartSynced(1);
            report(1, 10, BEFORE_CUT);
            report(3, 5, BEFORE_CUT);
        } else {
            sessions.put(1, open(1));
            apply(Images.unfence(1, image));
        }

        assertThat(leaderAfter(WAIT_MS + 300)).isEqualTo(1);
        assertThat(warns()).isFalse();
    }

    @Test
    void anAbsentReplicaIsNoLongerEligibleOnceTheWinnerCanCommit() {
        electWithoutEligibleReplica();

        apply(
                new MetadataCommand.AlterPartition(
                        Images.id(99),
                        0,
                        partition().leaderEpoch(),
                        partition().partitionEpoch(),
                        List.of(
                                new MetadataCommand.IsrMember(2, Images.epoch(2, image)),
                                new MetadataCommand.IsrMember(3, Images.epoch(3, image)))));

        assertThat(partition().isr()).containsExactly(2, 3);
        assertThat(partition().hasCommittedRecordsOn(1)).isFalse();
    }

    private MetadataCommand.RegisterNode withNewDisk(int id) {
        var node = Images.node(id, nowMs++, null, false);
        return new MetadataCommand.RegisterNode(
                id,
                node.incarnation(),
                Images.id(77),
                node.endpoints(),
                node.clusterAddress(),
                null,
                node.featureLevel(),
                node.knownEpoch(),
                false);
    }

    private void electWithoutEligibleReplica() {
        create();
        fence(3);
        restartSynced(2, 3);
        fence(1);
        report(2, 10, new FormerLeadership(1, 1, List.of(1, 2)));
        report(3, 5, BEFORE_CUT);
        assertThat(leaderAfter(WAIT_MS + 300)).isEqualTo(2);
    }

    /// Node 1 has survived, and may have committed records on its own.
    @Test
    void syncedReplicasAreNotElectedOnceTheLeaderHasConfirmedItsIsr() {
        create(Map.of("min.insync.replicas", "1"));
        restartSynced(2, 3);
        apply(
                new MetadataCommand.AlterPartition(
                        Images.id(99),
                        0,
                        partition().leaderEpoch(),
                        partition().partitionEpoch(),
                        List.of(new MetadataCommand.IsrMember(1, Images.epoch(1, image)))));

        fence(1);

        assertThat(partition().comparison()).isNull();
        assertThat(leaderAfter(3 * WAIT_MS)).isEqualTo(NO_LEADER);
    }

    /// If only node 2 has crashed, its disk may have been restored from a snapshot.
    @ParameterizedTest
    @CsvSource({"false, -1", "true, 2"})
    void oneSyncedReplicaSufficesOnlyIfAnotherHasCrashedToo(boolean hasCrashed, int expected) {
        create();
        fence(3);
        restartSynced(2, 3);
        fence(1);
        report(2, 10, new FormerLeadership(1, 1, List.of(1, 2)));
        report(3, 5, hasCrashed ? BEFORE_CUT : null);

        assertThat(leaderAfter(3 * WAIT_MS)).isEqualTo(expected);
    }

    @Test
    void aReplicaThatLeftTheIsrUnsyncedIsNotSyncedAfterItsNextCrash() {
        create();
        fence(1);
        restart(2, 3);
        restartSynced(2, 3);
        report(2, 10, BEFORE_CUT);
        report(3, 10, BEFORE_CUT);

        assertThat(leaderAfter(3 * WAIT_MS)).isEqualTo(NO_LEADER);
    }

    @ParameterizedTest
    @CsvSource({"20, false", "21, true"})
    void syncedReplicasWarnIfOneKnowsOfRecordsBeyondTheBestLog(long lostUpTo, boolean expected) {
        create();
        restartSynced(1, 2, 3);
        report(1, 20, BEFORE_CUT);
        report(2, 20, BEFORE_CUT);

        var log = new LogRange(0, 0, 5, List.of(new LogRange.Epoch(0, 0))).withLostUpTo(lostUpTo);
        apply(Images.report(3, "t", log, BEFORE_CUT, image));

        assertThat(warns()).isEqualTo(expected);
    }

    /// The disk of node 1 was rolled back, so records beyond those of node 2 may be lost too.
    @Test
    void aSyncedLogThatEndsBelowAnotherHighWatermarkRulesOutNoLoss() {
        create();
        restart(3, 2);
        restartSynced(1);
        var epochs = List.of(new LogRange.Epoch(0, 0));
        apply(Images.report(1, "t", new LogRange(0, 5, 5, epochs), BEFORE_CUT, image));
        apply(Images.report(2, "t", new LogRange(0, 20, 20, epochs), BEFORE_CUT, image));

        apply(Images.report(3, "t", new LogRange(0, 0, 0, List.of()), BEFORE_CUT, image));

        assertThat(warns()).isTrue();
    }

    @Test
    void aSyncedReplicaThatReportsALossWithoutALeaderIsNoLongerSynced() {
        create();
        restartSynced(1, 2, 3);

        apply(
                new MetadataCommand.LeaveIsr(
                        1,
                        Images.epoch(1, image),
                        Images.id(99),
                        0,
                        partition().leaderEpoch(),
                        true,
                        false));

        assertThat(partition().syncedReplicas()).containsExactly(2, 3);
    }

    @ParameterizedTest
    @CsvSource({"20, false", "21, true"})
    void syncedReplicasWarnIfAGroupHasCommittedBeyondTheBestLog(long offset, boolean expected) {
        create();
        restartSynced(1, 2, 3);
        report(1, 20, BEFORE_CUT);
        report(2, 20, BEFORE_CUT);
        var state = new MetadataState();
        state.restoreImage(image);
        var stored = new OffsetAndMetadata(offset, -1, "", 7, -1, Images.id(99));
        state.offsetTable().restore("g", "t", Images.id(99), CommittedOffsetRows.of(0, stored));

        state.apply(Images.report(3, "t", new LogRange(0, 0, 0, List.of()), BEFORE_CUT, image));

        assertThat(state.image().partition("t", 0).possibleLoss().needsWarning(1_000))
                .isEqualTo(expected);
    }

    /// Node 2 is only unreachable, and has every acknowledged record.
    @Test
    void oneCrashDoesNotSufficeToPassOverAnEligibleReplica() {
        create();
        fence(3);
        fence(2);
        restart(1, 3);
        report(1, 10, BEFORE_CUT); // Its stored metadata lags.
        report(3, 5, null);
        assertThat(leaderAfter(3 * WAIT_MS)).isEqualTo(NO_LEADER);

        apply(Images.unfence(2, image));

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(partition().possibleLoss()).isNull();
    }

    @Test
    void uncleanElectionsTakeTheBestAnswerWithinFiveSeconds() {
        create(Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
        restart(2, 3);
        fence(1);
        report(2, 10, null);
        report(3, 20, null);

        assertThat(leaderAfter(4_800)).isEqualTo(NO_LEADER);
        assertThat(leaderAfter(500)).isEqualTo(3);
    }

    /// A clean election would wait for the missing log.
    @Test
    void uncleanElectionsDoNotWaitOnceAllReplicasHaveAnswered() {
        create(Map.of("min.insync.replicas", "2", "unclean.leader.election.enable", "true"));
        restart(2, 3, 1);
        report(2, 0, null);
        report(3, 5, null);
        assertThat(partition().leader()).isEqualTo(NO_LEADER);

        reportMissing(1);

        assertThat(partition().leader()).isEqualTo(3);
    }

    /// Node 3 is online, but does not answer.
    @Test
    void aRequestedElectionWaitsFiveSecondsForAnOnlineReplica() {
        create();
        fence(1);
        restart(2, 3);
        report(2, 10, BEFORE_CUT);

        apply(new ElectLeaders(ElectionType.UNCLEAN, null));

        assertThat(leaderAfter(4_800)).isEqualTo(NO_LEADER);
        assertThat(leaderAfter(500)).isEqualTo(2);
    }

    @Test
    void aReportEndsWithTheNextCrashOfItsNode() {
        create();
        restart(1, 2, 3);
        report(1, 20, BEFORE_CUT);
        restart(1);
        report(2, 10, BEFORE_CUT);
        report(3, 15, BEFORE_CUT);
        assertThat(partition().leader()).isEqualTo(NO_LEADER);

        report(1, 5, null);

        assertThat(partition().leader()).isEqualTo(3);
    }

    @Test
    void theFormerLeaderIsStillAwaitedAfterASecondPowerFailure() {
        create();
        fence(1);
        restart(2, 3);
        report(2, 10, BEFORE_CUT);
        restart(2, 3);
        report(2, 10, null);
        report(3, 10, null);

        assertThat(leaderAfter(3 * WAIT_MS)).isEqualTo(NO_LEADER);
    }

    @Test
    void aRecoveryOfTheQuorumKeepsTheComparison() {
        create();
        fence(1);
        restart(2, 3);

        var recovered =
                ClusterRecovery.recover(image, 2, Images.id(77), Set.of(3), 0)
                        .image()
                        .partition("t", 0);

        assertThat(recovered.elr()).isEmpty();
        assertThat(recovered.comparison()).isEqualTo(LogComparison.of(List.of(2, 3)));
    }

    @Test
    void theBestReplicaIsAwaitedOnceItHasAnswered() {
        create();
        restart(1, 2, 3);
        report(2, 20, BEFORE_CUT);
        fence(2);
        report(1, 10, BEFORE_CUT);
        report(3, 10, BEFORE_CUT);
        assertThat(leaderAfter(3 * WAIT_MS)).isEqualTo(NO_LEADER);

        apply(Images.unfence(2, image));

        assertThat(partition().leader()).isEqualTo(2);
    }

    @Test
    void aLastLeaderWithoutItsLogWaitsForTheNextReplica() {
        create(Map.of("min.insync.replicas", "1"));
        fence(2);
        fence(3);
        restart(1);
        apply(
                new MetadataCommand.LeaveIsr(
                        1,
                        Images.epoch(1, image),
                        Images.id(99),
                        0,
                        partition().leaderEpoch(),
                        true,
                        true));
        apply(Images.report(1, "t", new LogRange(0, 0, 0, List.of()), null, image));
        assertThat(leaderAfter(3 * WAIT_MS)).isEqualTo(NO_LEADER);

        restart(2);
        report(2, 10, null);

        assertThat(leaderAfter(WAIT_MS + 300)).isEqualTo(2);
    }

    @Test
    void aLastLeaderWithoutItsLogDoesNotWaitForARemovedNode() {
        create(Map.of("min.insync.replicas", "1"));
        fence(2);
        fence(3);
        restart(1, 3);
        apply(new MetadataCommand.UnregisterNode(2));

        apply(
                new MetadataCommand.LeaveIsr(
                        1,
                        Images.epoch(1, image),
                        Images.id(99),
                        0,
                        partition().leaderEpoch(),
                        true,
                        true));
        apply(Images.report(1, "t", new LogRange(0, 0, 0, List.of()), null, image));
        report(3, 10, null);

        assertThat(leaderAfter(WAIT_MS + 300)).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        "20, -1, -1, 15",
        "14, -1, -1, 14",
        "20, 0, -1, 15",
        "20, 99, -1, 20",
        "20, -1, -2, 20"
    })
    void anOffsetAmongTheLostRecordsIsLoweredUnlessALinkHasCopiedIt(
            long offset, int epoch, long expiryMs, long expected) {
        create();
        restart(1, 2, 3);
        report(1, 15, BEFORE_CUT);
        report(2, 10, BEFORE_CUT);
        var state = new MetadataState();
        state.restoreImage(image);
        var stored = new OffsetAndMetadata(offset, epoch, "note", 7, expiryMs, Images.id(99));
        state.offsetTable().restore("g", "t", Images.id(99), CommittedOffsetRows.of(0, stored));

        state.apply(Images.report(3, "t", new LogRange(0, 0, 0, List.of()), BEFORE_CUT, image));

        assertThat(state.offsets().get("g", "t", 0))
                .isEqualTo(
                        new OffsetAndMetadata(expected, epoch, "note", 7, expiryMs, Images.id(99)));
    }

    @Test
    void aSnapshotKeepsTheReportsAndTheLoss() throws IOException {
        create();
        restart(1, 2, 3);
        report(1, 20, BEFORE_CUT);
        report(2, 10, BEFORE_CUT);
        report(3, 10, BEFORE_CUT);
        restartSynced(partition().leader());
        report(2, 10, BEFORE_CUT);
        assertThat(partition().comparison().reports()).hasSize(1);
        var state = new MetadataState();
        state.restoreImage(image);
        var snapshot = new ByteArrayOutputStream();

        SnapshotCodec.write(state, snapshot);

        var restored = new MetadataState();
        SnapshotCodec.read(restored, new ByteArrayInputStream(snapshot.toByteArray()));
        assertThat(restored.image().partition("t", 0)).isEqualTo(partition());
    }
}
