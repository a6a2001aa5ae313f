package io.moldau.quorum.controller;

import static io.moldau.metadata.Impairment.Cause.DISK_SLOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.Impairment;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.SetImpairments;
import io.moldau.metadata.PartitionId;
import io.moldau.quorum.controller.ControllerEffect.TransferLeadership;
import io.moldau.quorum.controller.ControllerEvent.Heartbeat;
import io.moldau.quorum.controller.ControllerEvent.Member;
import io.moldau.quorum.controller.ControllerEvent.Membership;
import io.moldau.quorum.controller.ControllerEvent.MembershipChanged;
import io.moldau.quorum.controller.ControllerEvent.Tick;
import io.moldau.quorum.controller.ProgressReport.Directory;
import io.moldau.quorum.controller.ProgressReport.SyncTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/// Runs the controller on node 1, with the default thresholds. A sync takes 1 ms unless a test
/// changes that.
class SlowSyncsTest extends ControllerFixture {
    private static final long STEP_MS = 250;
    private static final long MINUTE_MS = 60_000;
    private static final Set<PartitionId> PARTITIONS = Set.of(new PartitionId(Images.id(1), 0));

    private final class Node {
        private long session;
        private LongSupplier syncMs = () -> 1;
        private boolean isAwaited = true;
        private boolean holdsMetadata = true;
        private boolean reportsDirectory = true;

        void sendHeartbeat() {
            var time = new SyncTime("/data", 1_000 * syncMs.getAsLong(), isAwaited, holdsMetadata);
            var directories =
                    reportsDirectory
                            ? List.of(new Directory("/data", 0, false, PARTITIONS))
                            : List.<Directory>of();
            var other = new SyncTime("/other", 1_000, false, !holdsMetadata);
            var report = new ProgressReport(nowMs, 0, directories, List.of(time, other));
            step(new Heartbeat(session, nowMs, nowMs, false, report));
        }
    }

    private final List<Node> nodes = new ArrayList<>();

    private void start(int size) {
        image = Images.after(new RaiseFeatureLevel("", FeatureLevel.NEWEST), Images.cluster(size));
        elect();
    }

    private void elect() {
        core = new ControllerCore(1, SETTINGS);
        elected(image);
        var voters = new ArrayList<Member>();
        for (int id = 1; id <= image.nodes().size(); id++) {
            if (nodes.size() < id) {
                nodes.add(new Node());
            }
            node(id).session = open(id);
            voters.add(new Member(id, image.nodes().get(id).directoryId()));
        }
        step(new MembershipChanged(new Membership(voters, List.of())));
    }

    private Node node(int id) {
        return nodes.get(id - 1);
    }

    private void setSyncMs(long ms, int... ids) {
        for (int id : ids) {
            node(id).syncMs = () -> ms;
        }
    }

    /// Returns the time that has passed, which is at most `msMax`.
    private long runUntil(BooleanSupplier condition, long msMax) {
        long startMs = nowMs;
        while (!condition.getAsBoolean() && nowMs - startMs < msMax) {
            nowMs += STEP_MS;
            nodes.forEach(Node::sendHeartbeat);
            step(new Tick());
        }
        return nowMs - startMs;
    }

    private void run(long ms) {
        runUntil(() -> false, ms);
    }

    private long msUntilImpaired() {
        return runUntil(() -> image.hasImpairedNodes(), MINUTE_MS);
    }

    private long msUntilHealthy() {
        return runUntil(() -> !image.hasImpairedNodes(), MINUTE_MS);
    }

    /// Returns the node of each change of the impairments.
    private List<Integer> changes() {
        return committed.stream()
                .filter(SetImpairments.class::isInstance)
                .map(command -> ((SetImpairments) command).nodeId())
                .toList();
    }

    @Test
    void findsADirectoryWhoseSyncsTakeFiftyMilliseconds() {
        start(3);
        setSyncMs(10, 1, 3);
        setSyncMs(50, 2);

        assertThat(msUntilImpaired()).isBetween(7_500L, 8_000L);

        run(MINUTE_MS);
        assertThat(image.nodes().get(2).impairments())
                .containsExactly(new Impairment(DISK_SLOW, "/data", PARTITIONS));
        assertThat(changes()).containsExactly(2);
        assertThat(effectsOf(TransferLeadership.class)).isEmpty();
    }

    @Test
    void usesThePartitionsOfAnEarlierHeartbeat() {
        start(3);
        setSyncMs(50, 2);
        run(STEP_MS);
        node(2).reportsDirectory = false;

        run(MINUTE_MS);

        assertThat(image.nodes().get(2).impairments())
                .containsExactly(new Impairment(DISK_SLOW, "/data", PARTITIONS));
        assertThat(changes()).containsExactly(2);
    }

    @Test
    void findsASlowDirectoryAlthoughAnotherNodeHasHiccups() {
        start(3);
        setSyncMs(50, 2);
        node(3).syncMs = () -> nowMs % 3_000 == 0 ? 200 : 1;

        assertThat(msUntilImpaired()).isLessThan(12_000);
        assertThat(changes()).containsExactly(2);
    }

    @Test
    void ignoresSyncsBelowTheThreshold() {
        start(3);
        setSyncMs(19, 2);

        run(MINUTE_MS);

        assertThat(changes()).isEmpty();
    }

    @Test
    void ignoresSyncsThatAreLessThanFourTimesAsLong() {
        start(3);
        setSyncMs(30, 1, 3);
        setSyncMs(110, 2);

        run(MINUTE_MS);

        assertThat(changes()).isEmpty();
    }

    @Test
    void impairsNothingIfMostNodesAreSlow() {
        start(3);
        setSyncMs(100, 2, 3);

        run(MINUTE_MS);

        assertThat(changes()).isEmpty();
    }

    @Test
    void impairsNothingIfAllSyncsAreNoisy() {
        start(3);
        var random = new Random(1);
        nodes.forEach(node -> node.syncMs = () -> 1L << random.nextInt(10));

        run(10 * MINUTE_MS);

        assertThat(changes()).isEmpty();
    }

    @Test
    void ignoresShortPeriodsOfSlowSyncs() {
        start(3);
        node(2).syncMs = () -> nowMs % 10_000 < 6_000 ? 100 : 1;

        run(2 * MINUTE_MS);

        assertThat(changes()).isEmpty();
    }

    @Test
    void ignoresASlowDiskForWhichNoAcknowledgementWaits() {
        start(3);
        setSyncMs(100, 2);
        node(2).isAwaited = false;

        run(MINUTE_MS);

        assertThat(changes()).isEmpty();
    }

    @Test
    void doesNotCompareBusyNodesWithIdleOnes() {
        start(5);
        setSyncMs(100, 1, 2);
        nodes.subList(2, 5).forEach(node -> node.isAwaited = false);

        run(MINUTE_MS);

        assertThat(changes()).isEmpty();
    }

    @Test
    void staysImpairedWhileItsSyncsAreSuspectOrItsProbesAreSlow() {
        start(3);
        setSyncMs(100, 2);
        msUntilImpaired();

        setSyncMs(12, 2);
        run(MINUTE_MS);
        setSyncMs(100, 2);
        node(1).isAwaited = false;
        node(3).isAwaited = false;
        run(MINUTE_MS);
        node(2).isAwaited = false;
        run(MINUTE_MS);
        elect();
        run(MINUTE_MS);

        assertThat(changes()).containsExactly(2);
    }

    @Test
    void recoversWhenItsSyncsAreFast() {
        start(3);
        setSyncMs(100, 2);
        msUntilImpaired();

        setSyncMs(1, 2);

        assertThat(msUntilHealthy()).isBetween(10_000L, 10_500L);
    }

    @Test
    void recoversWhenTheOthersAreAsSlow() {
        start(3);
        setSyncMs(100, 2);
        msUntilImpaired();

        setSyncMs(100, 1, 3);
        run(MINUTE_MS);

        assertThat(changes()).containsExactly(2, 2);
        assertThat(image.hasImpairedNodes()).isFalse();
    }

    @Test
    void aControllerWhoseMetadataIsOnTheSlowDiskTransfersItsLeadership() {
        start(3);
        setSyncMs(100, 1);

        run(10_000);

        assertThat(changes()).containsExactly(1);
        assertThat(effectsOf(TransferLeadership.class)).hasSize(1);
    }

    @Test
    void aControllerWhoseMetadataIsOnAnotherDiskStays() {
        start(3);
        setSyncMs(100, 1);
        node(1).holdsMetadata = false;

        run(MINUTE_MS);

        assertThat(changes()).containsExactly(1);
        assertThat(effectsOf(TransferLeadership.class)).isEmpty();
    }

    @Test
    void aControllerStaysIfItsSuccessorCouldBeSlowToo() {
        start(5);
        setSyncMs(100, 1, 2);

        run(MINUTE_MS);

        assertThat(changes()).containsExactlyInAnyOrder(1, 2);
        assertThat(effectsOf(TransferLeadership.class)).isEmpty();
    }

    @Test
    void submitsNothingBelowItsFeatureLevel() {
        image =
                Images.after(
                        new RaiseFeatureLevel("", FeatureLevel.SLOW_DISKS.number() - 1),
                        Images.cluster(3));
        elect();
        setSyncMs(100, 2);

        run(MINUTE_MS);

        assertThat(image.supports(FeatureLevel.SLOW_DISKS)).isFalse();
        assertThat(changes()).isEmpty();
    }
}
