package io.moldau.quorum;

import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static io.moldau.quorum.TestCluster.TIMEOUT;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.TestCluster.Node;
import io.moldau.quorum.TestDisk.Image;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.quorum.ratis.StoredMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three real nodes whose syncs are held back and whose unsynced writes are discarded. Two
/// properties are checked on what a power failure would leave:
///
/// - Every acknowledged command is on a majority of the disks.
/// - A node can start from its disk, and keeps every acknowledged command that it once had.
///
/// A round injects each [Fault] once. The seed decides their order and their details.
@Timeout(600)
class QuorumDurabilityTest {
    private static final int ROUNDS = Integer.getInteger("moldau.quorum.durability.rounds", 1);
    private static final long SEED = Long.getLong("moldau.quorum.durability.seed", 1);
    private static final int SNAPSHOT_THRESHOLD = 8;

    /// A node whose syncs are held back may lead, so that the properties do not depend on that
    /// rule.
    private static final QuorumConfig.Timeouts TIMEOUTS = new QuorumConfig.Timeouts(500, 600_000);

    /// How long a wrong acknowledgement is given to appear.
    private static final Duration OBSERVATION = Duration.ofMillis(200);

    /// How long a fault is given to reach the state that it aims at. An unplanned election can
    /// prevent that, and the properties must hold nevertheless.
    private static final Duration ATTEMPT = Duration.ofSeconds(4);

    private enum Fault {
        REPEATED_APPEND,
        NEW_LEADER,
        TRUNCATION,
        SNAPSHOT
    }

    @TempDir Path temp;
    private final Random random = new Random(SEED);
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Map<Node, Set<String>> durable = new HashMap<>();
    private TestCluster cluster;
    private List<Node> nodes;
    private int submitted;
    private String step = "start";

    @BeforeEach
    void startCluster() {
        cluster = new TestCluster(temp, Optional.empty(), SNAPSHOT_THRESHOLD);
        nodes = cluster.withProxies().withTimeouts(TIMEOUTS).bootstrap(3).running();
        submitAndWait(cluster.leader(), node(1, 1, null));
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void anAcknowledgedCommandIsSyncedOnAMajority() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            var faults = new ArrayList<>(List.of(Fault.values()));
            Collections.shuffle(faults, random);
            for (var fault : faults) {
                step = "seed %s, round %s, %s".formatted(SEED, round, fault);
                switch (fault) {
                    case REPEATED_APPEND -> repeatAnAppend();
                    case NEW_LEADER -> electALeaderWithUnsyncedEntries();
                    case TRUNCATION -> replaceTheEntriesOfAFormerLeader();
                    case SNAPSHOT -> sendASnapshot();
                }
                checkDisks();
                if (random.nextInt(3) == 0) {
                    anyOf(cluster.running()).losePower();
                }
                repair();
            }
            cluster.running().forEach(Node::losePower);
            repair();
        }
    }

    /// The stream breaks while no follower can sync, so the leader sends the entries again.
    private void repeatAnAppend() throws IOException {
        var leader = cluster.leader();
        var followers = others(leader);
        if (random.nextBoolean()) {
            followers.removeFirst().losePower();
        }
        followers.forEach(follower -> follower.disk.holdLog());
        var name = nextName();
        var _ = submit(leader);
        attempt(() -> followers.stream().allMatch(follower -> follower.disk.isHoldingASync()));
        for (int repeats = 1 + random.nextInt(2); repeats > 0; repeats--) {
            var follower = anyOf(followers);
            follower.proxy().breakConnections();
            attempt(() -> follower.proxy().hasForwarded(name));
            observe();
        }
        anyOf(followers).disk.allowOneLogSync();
        submitSome(leader);
        observe();
    }

    /// The followers have the last entries only in memory when one of them becomes the leader.
    private void electALeaderWithUnsyncedEntries() throws IOException {
        var leader = cluster.leader();
        var followers = others(leader);
        followers.forEach(follower -> follower.disk.holdLog());
        submitSome(anyOf(followers));
        attempt(() -> followers.stream().allMatch(follower -> follower.disk.isHoldingASync()));
        leader.losePower();
        anyOf(followers).quorum().forceElection(leader.id).join();
        attempt(() -> followers.stream().anyMatch(node -> followsAnother(node, leader)));
        anyOf(followers).disk.release();
        observe();
    }

    /// A leader syncs entries that nobody receives. It has to replace them while its disk is slow
    /// and its acknowledgements decide the majority.
    private void replaceTheEntriesOfAFormerLeader() throws IOException {
        var former = cluster.leader();
        var others = others(former);
        others.forEach(node -> node.proxy().block());
        submitSome(former);
        observe();
        former.proxy().block();
        attempt(() -> !former.quorum().isLeader());
        former.disk.holdLog();
        others.forEach(node -> node.proxy().unblock());
        var leader = cluster.leader();
        submit(leader).join();

        others.stream().filter(node -> node != leader).forEach(node -> node.disk.holdLog());
        former.proxy().unblock();
        submitSome(leader);
        attempt(former.disk::isHoldingASync);
        former.proxy().breakConnections();
        observe();
        former.disk.allowOneLogSync();
        observe();
    }

    /// A follower is down or cannot sync until the others have purged the entries that it needs.
    /// Its disk is checked before each sync of the installation.
    private void sendASnapshot() throws IOException {
        var behind = anyOf(others(cluster.leader()));
        behind.quorum().readBarrier().join();
        checkDisks();
        if (random.nextBoolean()) {
            behind.losePower();
        } else {
            behind.disk.holdLog();
            submit(cluster.leader()).join();
            behind.proxy().block();
        }
        cluster.purgeLogs(others(behind), () -> submit(cluster.leader()).join());

        Queue<Image> images = new ConcurrentLinkedQueue<>();
        behind.disk.beforeEachSync(images::add);
        if (behind.isRunning()) {
            behind.proxy().unblock();
            observe();
        }
        var expected = durable.get(behind);
        repair();
        behind.disk.beforeEachSync(null);
        for (var image : images.stream().distinct().toList()) {
            assertThat(topicsIn(image, behind)).as(step).containsAll(expected);
        }
    }

    private static boolean followsAnother(Node node, Node formerLeader) {
        return node.quorum().leaderId().orElse(formerLeader.id) != formerLeader.id;
    }

    private List<Node> others(Node excluded) {
        var others = new ArrayList<>(nodes);
        others.remove(excluded);
        Collections.shuffle(others, random);
        return others;
    }

    private Node anyOf(List<Node> candidates) {
        return candidates.get(random.nextInt(candidates.size()));
    }

    private String nextName() {
        return "topic-%s-end".formatted(submitted + 1);
    }

    /// The future also completes if the command is not acknowledged.
    private CompletableFuture<Boolean> submit(Node node) {
        var name = nextName();
        return node.quorum()
                .submit(topic(name, ++submitted, 1, 1))
                .handle((_, failure) -> failure == null && acknowledged.add(name));
    }

    private void submitSome(Node node) {
        IntStream.rangeClosed(0, random.nextInt(3))
                .forEach(_ -> {
                    var _ = submit(node);
                });
    }

    private static void attempt(Callable<Boolean> condition) {
        attempt(ATTEMPT, condition);
    }

    private static void attempt(Duration limit, Callable<Boolean> condition) {
        try {
            await().pollInterval(Duration.ofMillis(5)).atMost(limit).until(condition);
        } catch (ConditionTimeoutException _) {
            // The run continues from the state that was reached.
        }
    }

    private void observe() throws IOException {
        int before = acknowledged.size();
        attempt(OBSERVATION, () -> acknowledged.size() > before);
        checkDisks();
    }

    private void checkDisks() throws IOException {
        var expected = Set.copyOf(acknowledged);
        for (var node : nodes) {
            var topics = topicsIn(node.disk.image(), node);
            assertThat(topics)
                    .as("%s: the disk of node %s", step, node.id)
                    .containsAll(durable.getOrDefault(node, Set.of()));
            durable.put(
                    node, topics.stream().filter(expected::contains).collect(Collectors.toSet()));
        }
        for (var name : expected) {
            assertThat(durable.values().stream().filter(topics -> topics.contains(name)).count())
                    .as("%s: the disks that have the acknowledged %s", step, name)
                    .isGreaterThanOrEqualTo(2);
        }
    }

    /// Repairs a copy as a starting node does, and reads all of its entries.
    private Set<String> topicsIn(Image image, Node node) throws IOException {
        var copy = temp.resolve("copy");
        image.writeTo(copy);
        try (var directory = QuorumDirectory.open(QuorumConfig.of(copy, node.id), _ -> {})) {
            directory.restore();
            return namesIn(StoredMetadata.read(copy, directory.identity()).image());
        }
    }

    private static Set<String> namesIn(ClusterImage image) {
        return image.topics().stream().map(topic -> topic.name()).collect(Collectors.toSet());
    }

    /// Ends all faults, and checks that all nodes have all acknowledged commands.
    private void repair() {
        for (var node : nodes) {
            node.disk.release();
            node.proxy().unblock();
        }
        TestCluster.forEachConcurrently(
                nodes.stream().filter(node -> !node.isRunning()).toList(), Node::restart);
        var expected = Set.copyOf(acknowledged);
        for (var node : nodes) {
            assertThat(node.quorum().readBarrier()).as(step).succeedsWithin(TIMEOUT);
            assertThat(namesIn(node.quorum().image())).as(step).containsAll(expected);
        }
    }
}
