package io.moldau.chaos.cluster;

import static io.moldau.chaos.cluster.ReplicatedTopicCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.TopicPartitionReplica;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Impairs one of three running nodes while clients with default settings produce with `acks=all`
/// and commit offsets. The nodes have the default deadlines.
@Tag(Tier.FULL)
class ImpairedNodeIT {
    private static final int PARTITIONS = 6;
    private static final Duration GAP_MAX = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(45);
    private static final long MIN_FREE_BYTES = 32 << 20;
    private static final String SECOND_LOG_DIR = "second";

    enum Role {
        FOLLOWER,
        CONTROLLER
    }

    private final List<LoopDisk> disks = new ArrayList<>();

    /// Checked last, so that a slow machine does not hide the result of the recovery.
    private final SoftAssertions gaps = new SoftAssertions();

    private ReplicatedTopicCluster cluster;
    private IdempotentProducers producers;
    private SteadyCommitter committer;

    /// A view through a healthy node.
    private ClusterView view;

    private int impaired;
    private String group;

    @ParameterizedTest
    @EnumSource
    void clientsLeaveANodeWhoseMetadataDiskHangs(Role role) throws IOException {
        start("hung-metadata", role, "metadata", "metadata.log.dir=metadata");

        disk().freeze();

        assertClientsResume("hung metadata disk of the " + role);
        assertDemoted();
        disk().thaw();
        assertRecovers();
    }

    @ParameterizedTest
    @EnumSource
    void clientsLeaveANodeWhoseOnlyDiskHangs(Role role) throws IOException {
        start("hung-disk", role, "data");

        disk().freeze();

        assertClientsResume("hung disk of the " + role);
        assertDemoted();
        disk().thaw();
        assertRecovers();
    }

    @Test
    void onlyTheReplicasOnAHungLogDirectoryAreDemoted() throws IOException {
        start("hung-log-dir", Role.FOLLOWER, SECOND_LOG_DIR);
        Predicate<TopicPartitionInfo> isOnHungDisk = this::isOnSecondLogDir;
        var before = view.partitions(TOPIC);
        assertThat(before)
                .filteredOn(isOnHungDisk)
                .anyMatch(partition -> partition.leader().id() == impaired);

        disk().freeze();

        assertClientsResume("one hung log directory of two");
        var after = view.partitions(TOPIC);
        assertThat(after)
                .filteredOn(isOnHungDisk)
                .flatMap(TopicPartitionInfo::isr)
                .noneMatch(node -> node.id() == impaired);
        assertThat(after).filteredOn(isOnHungDisk.negate()).isNotEmpty().isSubsetOf(before);
        disk().thaw();
        assertRecovers();
    }

    @Test
    void aNodeStartsWithoutALogDirectoryThatHangs() throws IOException {
        start("hung-at-start", Role.FOLLOWER, SECOND_LOG_DIR);
        var node = cluster.node(impaired);
        node.kill();
        disk().freeze();

        node.start();

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(view.partitions(TOPIC))
                                .allSatisfy(partition ->
                                        assertThat(
                                                        partition.isr().stream()
                                                                .anyMatch(member ->
                                                                        member.id() == impaired))
                                                .isEqualTo(isOnFirstLogDir(partition))));
        disk().thaw();
        node.kill();
        node.start();
        cluster.awaitFullIsr();
    }

    @Test
    void aNodeWhoseMetadataDiskHangsStillServesItsSoleReplicas() throws IOException {
        start("hung-metadata-sole", Role.FOLLOWER, "metadata", "metadata.log.dir=metadata");
        view.create(new NewTopic("sole", Map.of(0, List.of(impaired))));
        try (var sole = new IdempotentProducers(cluster.bootstrap(), "sole", 1)) {
            sole.start(1);
            await().atMost(TIMEOUT).until(() -> sole.acknowledgedCount() > 0);
            producers.resetGaps();
            committer.resetGaps();

            disk().freeze();

            assertClientsResume("hung metadata disk with a sole replica");
            assertDemoted();
            sole.burst();
            long demotedNanos = System.nanoTime();
            await().atMost(GAP_MAX).until(() -> sole.allAcknowledgedSince(demotedNanos));
            disk().thaw();
            assertThat(sole.failures()).isEmpty();
        }
    }

    @Test
    void aLeaderWhoseDiskIsLowHandsOverAndStaysInTheIsr() throws IOException {
        start("low-disk", Role.FOLLOWER, "data");

        disk().fillUntil(MIN_FREE_BYTES * 4 / 5);

        await().atMost(GAP_MAX).until(this::leadsNothing);
        assertClientsResume("low disk");
        assertThat(view.partitions(TOPIC)).allMatch(partition -> partition.isr().size() == 3);
        disk().free();
        assertRecovers();
    }

    @ParameterizedTest
    @EnumSource
    void aNodeThatRunsATenthOfTheTimeIsDemoted(Role role) throws IOException {
        start("slow-node", role, "");
        var node = cluster.node(impaired);
        long startNanos = System.nanoTime();

        var script = "while kill -STOP $0; do sleep 0.9; kill -CONT $0; sleep 0.1; done";
        var pauses = new ProcessBuilder("sh", "-c", script, Long.toString(node.pid())).start();
        try {
            assertDemoted();
            System.out.printf(
                    "slow %s: demoted after %s%n",
                    role, Duration.ofNanos(System.nanoTime() - startNanos));
            await("commits that do not wait for the slow node")
                    .atMost(TIMEOUT)
                    .during(Duration.ofSeconds(1))
                    .until(() -> committer.currentGap().toMillis() < 500);
        } finally {
            pauses.destroyForcibly().onExit().join();
            node.resume();
        }
        assertRecovers();
    }

    /// @param mounted the directory of each node that gets its own disk; empty for none
    private void start(String name, Role role, String mounted, String... overrides)
            throws IOException {
        var settings = new ArrayList<>(List.of(overrides));
        settings.add("disk.min.free.bytes=" + MIN_FREE_BYTES);
        settings.add("disk.reserve.bytes=" + (1 << 20));
        settings.add("offsets.topic.num.partitions=6");
        settings.add("leader.imbalance.check.interval.seconds=1");
        var processes =
                AcceptanceSupport.cluster(name + "-" + role, 3, settings.toArray(String[]::new));
        for (var node : mounted.isEmpty() ? List.<BrokerProcess>of() : processes.nodes()) {
            disks.add(LoopDisk.mount(node.data().resolveSibling(mounted)));
            if (mounted.equals(SECOND_LOG_DIR)) {
                node.addArguments("--data", "data," + SECOND_LOG_DIR);
            }
        }
        processes.nodes().forEach(BrokerProcess::allowOverdueRequests);
        cluster = ReplicatedTopicCluster.start(processes, PARTITIONS);
        int controller = cluster.view().controller();
        impaired = role == Role.CONTROLLER ? controller : controller % 3 + 1;
        view = new ClusterView(cluster.node(impaired % 3 + 1).bootstrap());
        if (mounted.equals(SECOND_LOG_DIR)) {
            moveALeaderToTheSecondLogDir();
        }
        group =
                IntStream.range(0, 100)
                        .mapToObj(i -> "group-" + i)
                        .filter(candidate -> createGroup(candidate) == impaired)
                        .findFirst()
                        .orElseThrow();
        producers = new IdempotentProducers(cluster.bootstrap(), TOPIC, PARTITIONS);
        producers.start(1);
        committer = new SteadyCommitter(cluster.bootstrap(), group, new TopicPartition(TOPIC, 0));
        awaitProgress();
        cluster.awaitFullIsr();
        producers.resetGaps();
        committer.resetGaps();
    }

    private boolean isOnSecondLogDir(TopicPartitionInfo partition) {
        var second = cluster.node(impaired).data().resolveSibling(SECOND_LOG_DIR);
        return Files.exists(second.resolve(TOPIC + "-" + partition.partition()));
    }

    private boolean isOnFirstLogDir(TopicPartitionInfo partition) {
        return Files.exists(
                cluster.node(impaired).data().resolve(TOPIC + "-" + partition.partition()));
    }

    /// A node chooses the directory of a new replica without regard to its leader, so a replica in
    /// the first directory is elected first.
    private void moveALeaderToTheSecondLogDir() {
        int index =
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        view.partitions(TOPIC).stream()
                                                .filter(this::isOnFirstLogDir)
                                                .findFirst(),
                                Optional::isPresent)
                        .orElseThrow()
                        .partition();
        var order = List.of(impaired, impaired % 3 + 1, (impaired + 1) % 3 + 1);
        var reassignment =
                Map.of(
                        new TopicPartition(TOPIC, index),
                        Optional.of(new NewPartitionReassignment(order)));
        TestClients.get(view.admin().alterPartitionReassignments(reassignment).all());
        view.awaitLeader(TOPIC, index, impaired);
        var second = cluster.node(impaired).data().resolveSibling(SECOND_LOG_DIR);
        var replica = new TopicPartitionReplica(TOPIC, index, impaired);
        TestClients.get(view.admin().alterReplicaLogDirs(Map.of(replica, second.toString())).all());
        await().atMost(TIMEOUT)
                .until(() ->
                        Files.exists(second.resolve(TOPIC + "-" + index))
                                && view.leader(TOPIC, index) == impaired);
    }

    /// Returns the coordinator.
    private int createGroup(String name) {
        var offsets = Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0));
        TestClients.get(view.admin().alterConsumerGroupOffsets(name, offsets).all());
        return view.coordinator(name);
    }

    private LoopDisk disk() {
        return disks.get(impaired - 1);
    }

    private void awaitProgress() {
        long commits = committer.count();
        await("commits").atMost(TIMEOUT).until(() -> committer.count() > commits + 20);
        producers.burst();
        long sinceNanos = System.nanoTime();
        await("writes").atMost(TIMEOUT).until(() -> producers.allAcknowledgedSince(sinceNanos));
    }

    private void assertClientsResume(String fault) {
        awaitProgress();
        System.out.printf(
                "%s: writes paused for %s, commits for %s%n",
                fault, producers.longestGap(), committer.longestGap());
        gaps.assertThat(producers.longestGap()).isLessThan(GAP_MAX);
        gaps.assertThat(committer.longestGap()).isLessThan(GAP_MAX);
    }

    private void assertDemoted() {
        await("node %s has no role".formatted(impaired))
                .atMost(TIMEOUT)
                .until(() ->
                        view.partitions(TOPIC).stream()
                                        .flatMap(partition -> partition.isr().stream())
                                        .noneMatch(node -> node.id() == impaired)
                                && view.coordinator(group) != impaired
                                && view.controller() != impaired);
    }

    private boolean leadsNothing() {
        return view.partitions(TOPIC).stream()
                .allMatch(partition ->
                        partition.leader() != null && partition.leader().id() != impaired);
    }

    private void assertRecovers() {
        await("node %s leads again".formatted(impaired))
                .atMost(TIMEOUT)
                .until(() -> !leadsNothing());
        cluster.awaitFullIsr();
        awaitProgress();
        producers.close();
        cluster.verifyDelivery(producers);
    }

    @AfterEach
    void stop() {
        disks.forEach(LoopDisk::thaw);
        try (var _ = cluster;
                var _ = view;
                var _ = producers;
                var _ = committer) {
            // Closes them in reverse order.
        } finally {
            disks.forEach(LoopDisk::close);
        }
        gaps.assertAll();
    }
}
