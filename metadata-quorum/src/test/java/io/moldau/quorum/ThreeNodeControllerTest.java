package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.TIMEOUT;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.AlterReassignments;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.Reassignment;
import io.moldau.metadata.MetadataCommand.ReportLogs;
import io.moldau.metadata.MetadataCommand.ReportedLog;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.quorum.controller.ControllerSettings;
import io.moldau.quorum.controller.HealthSettings;
import io.moldau.quorum.session.NodeRegistration;
import io.moldau.quorum.session.NodeSession;
import io.moldau.quorum.session.QuorumController;
import io.moldau.quorum.session.SessionService;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes with sessions in one process, connected by real sockets.
class ThreeNodeControllerTest {
    private static final ControllerSettings SETTINGS = ControllerSettings.DEFAULTS;

    /// Sessions do not expire, so the controller must detect the closed connection.
    private static final ControllerSettings WITHOUT_EXPIRY =
            new ControllerSettings(
                    Duration.ofHours(1).toMillis(),
                    SETTINGS.reconnectGraceMs(),
                    SETTINGS.replaceVoterAfterMs(),
                    SETTINGS.autoRebalance(),
                    SETTINGS.rebalanceIntervalMs(),
                    SETTINGS.offsetsReplicationFactor(),
                    SETTINGS.transactionsReplicationFactor(),
                    SETTINGS.finalizeAfterMs(),
                    SETTINGS.recoveryTimeoutMs(),
                    HealthSettings.DEFAULTS);

    @TempDir Path temp;

    private final Map<Integer, NodeSession> sessions = new HashMap<>();
    private final Map<Integer, QuorumController> controllers = new HashMap<>();
    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = new TestCluster(temp).bootstrap(3);
        TestCluster.forEachConcurrently(cluster.running(), node -> join(node, true));
        var controller = cluster.leader();
        awaitImage(controller, image -> image.nodes().size() == 3);
        for (int id = 1; id <= 3; id++) {
            awaitEligible(controller, id);
        }
        var created =
                new CreateTopic(
                        "t",
                        Images.id(1),
                        -1,
                        (short) -1,
                        List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)),
                        Map.of(),
                        0);
        submitAndWait(controller, created);
    }

    @AfterEach
    void stop() {
        sessions.values().forEach(NodeSession::close);
        controllers.values().forEach(QuorumController::close);
        cluster.close();
    }

    private void join(TestCluster.Node node, boolean clean) {
        var controller =
                QuorumController.open(node.quorum(), node.id, node::channels, () -> WITHOUT_EXPIRY);
        var service = new SessionService(controller, () -> node.quorum().image().clusterId());
        node.server().serve(service.bindService());
        synchronized (this) {
            controllers.put(node.id, controller);
        }
        openSession(node, clean, (_, _) -> false);
    }

    private void openSession(
            TestCluster.Node node, boolean clean, BiPredicate<TopicPartition, Uuid> isLogMissing) {
        QuorumController controller;
        synchronized (this) {
            controller = controllers.get(node.id);
        }
        var address = Objects.requireNonNull(node.member().address());
        var session =
                NodeSession.open(
                        node.quorum(),
                        node::channels,
                        controller,
                        new NodeRegistration(
                                node.id,
                                Uuid.randomUuid(),
                                node.member().directoryId(),
                                List.of(),
                                address,
                                null,
                                clean,
                                Set.of(),
                                SyncedTopics.NONE,
                                isLogMissing,
                                List.of()),
                        node.quorum()::appliedIndex,
                        SETTINGS.sessionTimeoutMs(),
                        _ -> {});
        synchronized (this) {
            sessions.put(node.id, session);
        }
        session.registered().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /// These nodes have no replicas, which would report the logs of the topic `single`.
    private static void reportLogs(TestCluster.Node controller, int nodeId, long... endOffsets) {
        var image = controller.quorum().image();
        var logs = new ArrayList<ReportedLog>();
        for (int i = 0; i < endOffsets.length; i++) {
            var partition =
                    new ComparedPartition(
                            new PartitionId(Images.id(2), i),
                            image.partition("single", i).leaderEpoch());
            var epochs =
                    endOffsets[i] == 0
                            ? List.<LogRange.Epoch>of()
                            : List.of(new LogRange.Epoch(0, 0));
            logs.add(new ReportedLog(partition, new LogRange(0, 0, endOffsets[i], epochs), null));
        }
        submitAndWait(controller, new ReportLogs(nodeId, Images.epoch(nodeId, image), 0, logs));
    }

    private void kill(TestCluster.Node node) {
        node.kill();
        sessions.remove(node.id).close();
        controllers.remove(node.id).close();
    }

    private static void awaitImage(TestCluster.Node node, Predicate<ClusterImage> condition) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> condition.test(node.quorum().image()));
    }

    private static void awaitEligible(TestCluster.Node seenBy, int id) {
        awaitImage(seenBy, image -> image.node(id) != null && image.node(id).eligible());
    }

    private static void awaitFailover(TestCluster.Node seenBy, int id) {
        awaitImage(seenBy, image -> image.node(id).fenced() && leader(image, id - 1) > 0);
    }

    /// Returns the leader of partition `number`, or `NO_LEADER` while its preferred replica, node
    /// `number + 1`, is still the leader.
    private static int leader(ClusterImage image, int number) {
        var partition = Objects.requireNonNull(image.partition("t", number));
        return partition.leader() == number + 1 ? PartitionImage.NO_LEADER : partition.leader();
    }

    @Test
    @Tag(Tier.FULL)
    void theTargetOfAMoveLeadsOnlyIfTheOnlyReplicaReturnsWithoutItsLog() {
        // given
        var controller = cluster.leader();
        var source = cluster.follower();
        var only = List.of(source.id);
        var target = List.of(controller.id);
        submitAndWait(
                controller,
                new RaiseFeatureLevel(
                        controller.quorum().image().clusterId(), FeatureLevel.NEWEST));
        submitAndWait(
                controller,
                new CreateTopic(
                        "single", Images.id(2), -1, (short) -1, List.of(only, only), Map.of(), 0));
        submitAndWait(
                controller,
                new AlterReassignments(
                        List.of(
                                new Reassignment("single", 0, target),
                                new Reassignment("single", 1, target))));
        sessions.remove(source.id).close();
        awaitImage(source, image -> image.node(source.id).fenced());

        // when
        openSession(source, false, (name, _) -> name.partition() == 0);
        awaitEligible(controller, source.id);
        reportLogs(controller, source.id, 0, 10);
        reportLogs(controller, controller.id, 5, 5);

        // then
        assertThat(controller.quorum().image().topic("single").partitions())
                .extracting(PartitionImage::leader)
                .containsExactly(controller.id, source.id);
    }

    @Test
    @Tag(Tier.FULL)
    void anOnlyReplicaWithoutItsLogWaitsForTheOfflineTargetOfItsMove() {
        // given
        var controller = cluster.leader();
        var others = cluster.running().stream().filter(node -> node.id != controller.id).toList();
        var source = others.getFirst();
        var target = others.getLast();
        submitAndWait(
                controller,
                new RaiseFeatureLevel(
                        controller.quorum().image().clusterId(), FeatureLevel.NEWEST));
        submitAndWait(
                controller,
                new CreateTopic(
                        "single",
                        Images.id(2),
                        -1,
                        (short) -1,
                        List.of(List.of(source.id)),
                        Map.of(),
                        0));
        submitAndWait(
                controller,
                new AlterReassignments(List.of(new Reassignment("single", 0, List.of(target.id)))));
        others.forEach(node -> sessions.remove(node.id).close());
        awaitImage(
                source, image -> image.node(source.id).fenced() && image.node(target.id).fenced());

        // when
        openSession(source, false, (name, _) -> name.topic().equals("single"));
        awaitEligible(controller, source.id);
        reportLogs(controller, source.id, 0);
        int leaderMeanwhile = controller.quorum().image().partition("single", 0).leader();
        openSession(target, false, (_, _) -> false);
        awaitEligible(controller, target.id);
        reportLogs(controller, target.id, 5);

        // then
        assertThat(leaderMeanwhile).isEqualTo(PartitionImage.NO_LEADER);
        assertThat(controller.quorum().image().partition("single", 0).leader())
                .isEqualTo(target.id);
    }

    @Test
    void aKilledNodeIsFencedImmediatelyAndItsLeadersMove() {
        var controller = cluster.leader();
        var victim = cluster.follower();

        kill(victim);

        awaitFailover(controller, victim.id);
    }

    @Test
    void aKilledControllerIsReplacedAndFencedImmediately() {
        var victim = cluster.leader();
        var survivor = cluster.follower();

        kill(victim);

        awaitFailover(survivor, victim.id);
    }

    @Test
    void aKilledNodeThatRestartsImmediatelyRegistersWithANewEpoch() {
        var controller = cluster.leader();
        var victim = cluster.follower();
        long former =
                Objects.requireNonNull(controller.quorum().image().node(victim.id)).nodeEpoch();

        kill(victim);
        victim.restart();
        join(victim, false);

        awaitImage(
                controller,
                image ->
                        image.node(victim.id).nodeEpoch() > former
                                && image.node(victim.id).eligible());
    }

    @Test
    void controlledShutdownMovesLeadersBeforeTheNodeStops() {
        var controller = cluster.leader();
        var leaving = cluster.follower();

        sessions.get(leaving.id).shutDown(TIMEOUT.toMillis()).join();

        awaitImage(controller, image -> leader(image, leaving.id - 1) > 0);
        assertThat(controller.quorum().image().node(leaving.id).shuttingDown()).isTrue();
    }

    @Test
    void awaitVisibleCompletesWhenEveryNodeHasTheChange() {
        var controller = cluster.leader();
        submitAndWait(controller, Images.topic("u", 2, 3, 3));
        long index = controller.quorum().appliedIndex();

        for (var session : sessions.values()) {
            assertThat(session.awaitVisible(index, TIMEOUT.toMillis()).join()).isTrue();
        }
        for (var node : cluster.running()) {
            assertThat(node.quorum().image().topic("u")).isNotNull();
        }
    }
}
