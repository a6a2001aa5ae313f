package io.moldau.quorum.controller;

import static io.moldau.metadata.Impairment.Cause.DISK_LOW;
import static io.moldau.metadata.Impairment.Cause.DISK_STALLED;
import static io.moldau.metadata.Impairment.Cause.METADATA_STALLED;
import static io.moldau.metadata.Impairment.Cause.NODE_SLOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.Impairment;
import io.moldau.metadata.Impairment.Cause;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.SetImpairments;
import io.moldau.metadata.PartitionId;
import io.moldau.quorum.controller.ControllerEffect.TransferLeadership;
import io.moldau.quorum.controller.ControllerEvent.Heartbeat;
import io.moldau.quorum.controller.ControllerEvent.Tick;
import io.moldau.quorum.controller.ProgressReport.Directory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Runs the controller on node 1 of three, with the default deadlines and a steady stream of
/// commits.
class NodeHealthTrackerTest extends ControllerFixture {
    private static final long STEP_MS = 50;
    private static final long MINUTE_MS = 60_000;

    private final class Node {
        private long session;
        private long sentMs;
        private long appliedIndex;
        private LongPredicate runsAt = _ -> true;
        private LongSupplier applies = () -> nowMs;
        private LongSupplier metadataStalledMs = () -> 0;
        private LongSupplier diskStalledMs = () -> 0;
        private boolean isLow;
        private Set<PartitionId> partitions = Set.of(new PartitionId(Images.id(1), 0));

        void run() {
            if (runsAt.test(nowMs) && nowMs - sentMs >= 250) {
                sentMs = nowMs;
                appliedIndex = Math.max(appliedIndex, applies.getAsLong());
                var disk = new Directory("/data", diskStalledMs.getAsLong(), isLow, partitions);
                var report =
                        new ProgressReport(
                                nowMs, metadataStalledMs.getAsLong(), List.of(disk), List.of());
                inFlight.add(new Heartbeat(session, appliedIndex, appliedIndex, false, report));
            }
        }
    }

    private final List<Node> nodes = List.of(new Node(), new Node(), new Node());
    private final List<Heartbeat> inFlight = new ArrayList<>();

    @BeforeEach
    void start() {
        image = Images.after(new RaiseFeatureLevel("", FeatureLevel.NEWEST), Images.cluster(3));
        elect(SETTINGS);
        run(5_000);
    }

    private void elect(ControllerSettings settings) {
        core = new ControllerCore(1, settings);
        elected(image);
        for (int id = 1; id <= nodes.size(); id++) {
            node(id).session = open(id);
        }
    }

    private static boolean aTenthOfTheTime(long ms) {
        return ms % 1_000 >= 900;
    }

    private Node node(int id) {
        return nodes.get(id - 1);
    }

    private void run(long ms) {
        runUntil(() -> false, ms);
    }

    /// Returns the time that has passed.
    private long runUntil(BooleanSupplier condition, long msMax) {
        long startMs = nowMs;
        while (!condition.getAsBoolean() && nowMs - startMs < msMax) {
            nowMs += STEP_MS;
            nodes.forEach(Node::run);
            if (node(1).runsAt.test(nowMs)) {
                step(new Tick());
                inFlight.forEach(this::step);
                inFlight.clear();
            }
        }
        return nowMs - startMs;
    }

    private long msUntilImpaired() {
        return runUntil(() -> image.hasImpairedNodes(), MINUTE_MS);
    }

    private long msUntilHealthy() {
        return runUntil(() -> !image.hasImpairedNodes(), 10 * MINUTE_MS);
    }

    private List<Cause> causes(int id) {
        return image.nodes().get(id).impairments().stream().map(Impairment::cause).toList();
    }

    private LongSupplier sinceNow() {
        long startMs = nowMs;
        return () -> nowMs - startMs;
    }

    private List<SetImpairments> verdicts() {
        return committed.stream()
                .filter(SetImpairments.class::isInstance)
                .map(SetImpairments.class::cast)
                .toList();
    }

    @Test
    void findsStalledMetadataThatTheNodeDoesNotReport() {
        node(2).applies = () -> 0;

        assertThat(msUntilImpaired()).isBetween(2_500L, 3_200L);

        run(MINUTE_MS);
        assertThat(causes(2)).containsExactly(METADATA_STALLED);
        assertThat(verdicts()).hasSize(1);
        assertThat(core.hasStaleMetadata(2)).isTrue();
        assertThat(core.isVisible(nowMs - 499)).isTrue();
    }

    @Test
    void aNodeThatHasCaughtUpServesClientsBeforeItLeadsAgain() {
        node(2).applies = () -> 0;
        msUntilImpaired();

        node(2).applies = () -> nowMs;
        run(500);

        assertThat(core.hasStaleMetadata(2)).isFalse();
        assertThat(causes(2)).containsExactly(METADATA_STALLED);
    }

    @Test
    void aNewControllerCountsTheStallOfItsPredecessor() {
        node(2).applies = () -> 0;
        node(2).metadataStalledMs = sinceNow();
        nowMs += 2_000;

        elect(SETTINGS);

        assertThat(msUntilImpaired()).isLessThan(1_000);
    }

    @Test
    void findsMetadataThatIsAppliedLate() {
        node(2).applies = () -> nowMs - 1_500;

        assertThat(msUntilImpaired()).isLessThan(10_000);

        run(MINUTE_MS);
        assertThat(causes(2)).containsExactly(NODE_SLOW);
    }

    @Test
    void findsAHungDiskAndFollowsItsPartitions() {
        node(2).diskStalledMs = sinceNow();
        assertThat(msUntilImpaired()).isBetween(2_500L, 3_000L);

        node(2).partitions = Set.of(new PartitionId(Images.id(1), 7));
        run(500);

        assertThat(image.nodes().get(2).impairments())
                .containsExactly(new Impairment(DISK_STALLED, "/data", node(2).partitions));
    }

    @Test
    void findsADiskWhoseOperationsTakeASecond() {
        node(2).diskStalledMs = () -> nowMs % 1_000;

        assertThat(msUntilImpaired()).isLessThan(8_000);
        assertThat(causes(2)).containsExactly(DISK_STALLED);
    }

    @Test
    void followsTheSpaceLevelWithoutDelay() {
        nodes.forEach(node -> node.isLow = true);
        run(500);
        assertThat(causes(2)).containsExactly(DISK_LOW);

        nodes.forEach(node -> node.isLow = false);

        assertThat(msUntilHealthy()).isLessThan(500);
    }

    @Test
    void findsANodeThatRunsATenthOfTheTime() {
        node(2).runsAt = NodeHealthTrackerTest::aTenthOfTheTime;

        assertThat(msUntilImpaired()).isLessThan(6_000);

        run(MINUTE_MS);
        assertThat(causes(2)).containsExactly(NODE_SLOW);
        assertThat(verdicts()).hasSize(1);
        assertThat(effectsOf(TransferLeadership.class)).isEmpty();
    }

    @Test
    void aSlowControllerImpairsOnlyItselfAndTransfersItsLeadership() {
        node(1).runsAt = NodeHealthTrackerTest::aTenthOfTheTime;

        run(8_000);

        assertThat(verdicts()).extracting(SetImpairments::nodeId).containsExactly(1);
        assertThat(causes(1)).containsExactly(NODE_SLOW);
        assertThat(effectsOf(TransferLeadership.class)).isNotEmpty();
    }

    @Test
    void impairsNothingIfAllNodesAreSlow() {
        nodes.forEach(node -> node.runsAt = NodeHealthTrackerTest::aTenthOfTheTime);
        run(MINUTE_MS);
        nodes.forEach(node -> node.runsAt = _ -> true);
        run(MINUTE_MS);

        assertThat(verdicts()).isEmpty();
        assertThat(effectsOf(TransferLeadership.class)).isEmpty();
    }

    /// The last heartbeat before each pause of a node arrives when the controller resumes, shortly
    /// before the first one after that pause.
    @Test
    void impairsNothingIfAllNodesPauseShortlyAfterTheController() {
        LongPredicate controllerRunsAt = ms -> ms % 2_000 >= 1_700;
        nodes.forEach(node -> node.runsAt = ms -> controllerRunsAt.test(ms - STEP_MS));
        node(1).runsAt = controllerRunsAt;
        long lastIndex = nowMs;
        nodes.forEach(node -> node.applies = () -> lastIndex);

        run(MINUTE_MS);

        assertThat(verdicts()).isEmpty();
    }

    @Test
    void impairsNothingIfDisksStallAndRecoverOneAfterAnother() {
        for (var node : nodes) {
            node.diskStalledMs = sinceNow();
            run(800);
        }
        run(10_000);
        for (var node : nodes) {
            node.diskStalledMs = () -> 0;
            run(2_000);
        }

        assertThat(verdicts()).isEmpty();
    }

    @Test
    void aDiskThatStaysHungDoesNotHideTheStallOfAnotherNode() {
        node(2).diskStalledMs = sinceNow();
        run(MINUTE_MS);

        node(3).applies = () -> 0;
        run(3_200);

        assertThat(causes(3)).containsExactly(METADATA_STALLED);
    }

    @Test
    void impairsNoFurtherNodeIfAllOthersBecomeSlow() {
        node(2).diskStalledMs = sinceNow();
        run(MINUTE_MS);

        nodes.forEach(node -> node.runsAt = NodeHealthTrackerTest::aTenthOfTheTime);
        run(MINUTE_MS);

        assertThat(verdicts()).hasSize(1);
    }

    @Test
    void aSinglePauseImpairsNothing() {
        for (var node : nodes) {
            node.runsAt = _ -> false;
            run(1_700);
            node.runsAt = _ -> true;
            run(MINUTE_MS);
        }

        assertThat(verdicts()).isEmpty();
    }

    @Test
    void recoveryTakesLongerWithEachRepetition() {
        var recoveries = new ArrayList<Long>();
        for (int i = 0; i < 3; i++) {
            node(2).diskStalledMs = sinceNow();
            msUntilImpaired();
            run(1_000);
            node(2).diskStalledMs = () -> 0;
            recoveries.add(Math.round(msUntilHealthy() / 1_000.0));
        }

        assertThat(recoveries).containsExactly(10L, 20L, 40L);
    }

    @Test
    void aNewControllerKeepsAnImpairmentUntilItHasSeenTheRecovery() {
        node(2).runsAt = NodeHealthTrackerTest::aTenthOfTheTime;
        msUntilImpaired();

        elect(SETTINGS);
        run(MINUTE_MS);
        node(2).runsAt = _ -> true;

        assertThat(msUntilHealthy()).isBetween(9_000L, 11_000L);
        assertThat(verdicts()).hasSize(2);
    }

    @Test
    void disablingTheStallTimeoutEndsAllImpairments() {
        node(2).diskStalledMs = sinceNow();
        msUntilImpaired();

        elect(
                new ControllerSettings(
                        2000,
                        500,
                        600_000,
                        true,
                        300_000,
                        3,
                        3,
                        -1,
                        10_000,
                        new HealthSettings(-1, 400, 10_000, 20)));
        run(MINUTE_MS);

        assertThat(image.hasImpairedNodes()).isFalse();
    }

    @Test
    void submitsNothingBelowItsFeatureLevel() {
        image =
                Images.after(
                        Images.node(3, 33, null), Images.cluster(3)); // No longer a new cluster.
        elect(SETTINGS);
        node(2).diskStalledMs = sinceNow();

        run(MINUTE_MS);

        assertThat(image.supports(FeatureLevel.IMPAIRMENTS)).isFalse();
        assertThat(verdicts()).isEmpty();
    }
}
