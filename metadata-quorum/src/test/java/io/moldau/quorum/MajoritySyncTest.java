package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.quorum.TestCluster.Node;
import io.moldau.quorum.common.QuorumConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The normal path of a command, on which the threads that sync the log or receive a response
/// commit it: `QuorumStream`.
@Timeout(120)
class MajoritySyncTest {
    /// No leader is replaced because of its disk.
    private static final QuorumConfig.Timeouts TIMEOUTS = new QuorumConfig.Timeouts(5_000, 600_000);

    /// How long a wrong acknowledgement is given to appear.
    private static final Duration OBSERVATION = Duration.ofMillis(150);

    private static final MetadataCommand ORDINARY = TestCluster.commit("g", 0, 1);

    @TempDir static Path temp;
    private static TestCluster cluster;
    private static int lastId = 1;

    @BeforeAll
    static void start() {
        cluster = new TestCluster(temp).withTimeouts(TIMEOUTS).bootstrap(3);
        TestCluster.submitAndWait(cluster.leader(), Images.node(lastId, lastId, null));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /// The leader is node 0.
    @ParameterizedTest
    @CsvSource({
        "0, 0, false", "0, 1, false", "0, 0, true", "0, 2, true",
        "1, 0, false", "1, 1, false", "1, 2, false", "1, 1, true"
    })
    void appliesNothingThatOnlyOneNodeHasSynced(int syncing, int submitting, boolean isUrgent) {
        var nodes = idleNodesWithLeaderFirst();

        var held = nodes.stream().filter(node -> node != nodes.get(syncing)).toList();
        held.forEach(node -> node.disk.holdLog());

        int id = ++lastId;
        var command = isUrgent ? Images.node(id, id, null) : Images.topic("t" + id, id, 1, 1);

        var outcome = nodes.get(submitting).quorum().submit(command);

        try {
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> held.stream().allMatch(node -> node.disk.isHoldingASync()));
            assertHeldBack(outcome);
            assertThat(nodes).noneMatch(node -> hasApplied(node, id));
        } finally {
            held.forEach(node -> node.disk.release());
        }
        assertThat(outcome).succeedsWithin(TIMEOUT);
        assertThat(hasApplied(nodes.get(submitting), id)).isTrue();
    }

    private static boolean hasApplied(Node node, int id) {
        var image = node.quorum().image();
        return image.node(id) != null || image.topic("t" + id) != null;
    }

    @Test
    void commitsWhenTheLeaderIsTheLastOfTheMajorityToSync() {
        var nodes = idleNodesWithLeaderFirst();
        nodes.get(0).disk.holdLog();
        nodes.get(2).disk.holdLog();
        try {
            var outcome = nodes.get(1).quorum().submit(ORDINARY);
            assertHeldBack(outcome);

            nodes.get(0).disk.release();

            assertThat(outcome).succeedsWithin(TIMEOUT);
        } finally {
            nodes.forEach(node -> node.disk.release());
        }
    }

    @Test
    void aSingleVoterCommitsOnlyAfterItsSync(@TempDir Path directory) {
        try (var single = new TestCluster(directory).withTimeouts(TIMEOUTS).bootstrap(1)) {
            var node = single.leader();
            node.disk.holdLog();

            var outcome = node.quorum().submit(ORDINARY);

            assertHeldBack(outcome);
            node.disk.release();
            assertThat(outcome).succeedsWithin(TIMEOUT);
        }
    }

    private static List<Node> idleNodesWithLeaderFirst() {
        var leader = cluster.leader();
        cluster.running().forEach(node -> node.quorum().readBarrier().join());
        long index = leader.quorum().readBarrier().join();
        cluster.running().forEach(node -> node.quorum().applied(index).join());
        return cluster.running().stream()
                .sorted(Comparator.comparing(node -> node != leader))
                .toList();
    }

    private static void assertHeldBack(CompletableFuture<Outcome> outcome) {
        assertThat(outcome.copy()).failsWithin(OBSERVATION);
        assertThat(outcome).isNotDone();
    }
}
