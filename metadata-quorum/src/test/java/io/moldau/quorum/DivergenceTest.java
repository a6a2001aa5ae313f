package io.moldau.quorum;

import static io.moldau.metadata.Images.id;
import static io.moldau.quorum.TestCluster.TIMEOUT;
import static io.moldau.quorum.TestCluster.forEachConcurrently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.CommittedOffsetRows;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.OffsetTable;
import io.moldau.quorum.TestCluster.Node;
import io.moldau.quorum.common.QuorumStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DivergenceTest {
    @TempDir Path temp;
    private TestCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    /// Changes the state of one node without a command.
    private static void plant(Node node) {
        var offset = new OffsetAndMetadata(7, -1, "", 0, -1, id(1));
        ((OffsetTable) node.quorum().offsets())
                .restore("planted", "t", id(1), CommittedOffsetRows.of(0, offset));
        node.quorum().readBarrier().join();
    }

    private static boolean hasFailed(Node node) {
        return node.quorum().failureReason().isPresent();
    }

    @Test
    void aFollowerThatDiffersStopsWhileCommandsAreApplied() {
        cluster = new TestCluster(temp).bootstrap(3);
        var leader = cluster.leader();
        var follower = cluster.follower();

        plant(follower);

        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> leader.quorum().readBarrier().join() > 0 && hasFailed(follower));
        assertThat(follower.quorum().failureReason().orElseThrow())
                .contains("has diverged", "in: offsets", "moldau recover --rejoin");
        assertThat(cluster.running()).filteredOn(DivergenceTest::hasFailed).hasSize(1);
    }

    @Test
    void anIdleLeaderThatDiffersStopsOnlyItself() {
        cluster = new TestCluster(temp).bootstrap(3);
        var leader = cluster.leader();

        plant(leader);

        await().atMost(TIMEOUT).until(() -> hasFailed(leader));
        assertThat(cluster.running()).filteredOn(DivergenceTest::hasFailed).hasSize(1);
    }

    @Test
    void aNodeThatHasStoppedDoesNotStartAgain() {
        cluster = new TestCluster(temp).bootstrap(3);
        var follower = cluster.follower();
        plant(follower);
        await().atMost(TIMEOUT).until(() -> hasFailed(follower));
        follower.kill();

        assertThatThrownBy(follower::restart)
                .isInstanceOf(QuorumStartException.class)
                .hasMessageContaining("moldau recover --rejoin");
        follower.server().close();
        follower.channels().close();
    }

    @Test
    void twoNodesThatDifferReportItUntilTheyAgree() {
        cluster = new TestCluster(temp).bootstrap(2);

        plant(cluster.node(2));

        for (var node : cluster.running()) {
            await().atMost(TIMEOUT).until(() -> node.quorum().divergence().isPresent());
            assertThat(node.quorum().divergence().orElseThrow()).contains("node 1 | node 2");
        }
        plant(cluster.node(1));
        for (var node : cluster.running()) {
            await().atMost(TIMEOUT).until(() -> node.quorum().divergence().isEmpty());
        }
        assertThat(cluster.running()).noneMatch(DivergenceTest::hasFailed);
    }

    /// Nodes 1 and 3 commit entries that node 1 then forgets, so that it commits others with 2.
    /// Each start begins a term, so either side may have the later one, and their logs may match.
    @ParameterizedTest
    @CsvSource({"1, 2", "2, 1", "3, 2"})
    void theMinorityOfASplitQuorumStopsWhenItRestarts(int minorityStarts, int majorityStarts)
            throws IOException {
        // given
        cluster = new TestCluster(temp).bootstrap(3);
        var forgetting = cluster.node(1);
        var minority = cluster.node(3);
        forEachConcurrently(cluster.running(), Node::kill);
        var copy = temp.resolve("copy");
        copy(forgetting.dir, copy);
        commitAlone(List.of(forgetting, minority), minorityStarts, 20);
        forEachConcurrently(cluster.running(), Node::kill);
        Files.move(forgetting.dir, temp.resolve("forgotten"));
        Files.move(copy, forgetting.dir);
        commitAlone(List.of(forgetting, cluster.node(2)), majorityStarts, 5);

        // when
        var failure = new CompletableFuture<String>();
        Thread.startVirtualThread(() -> restart(minority, failure));

        // then
        assertThat(failure)
                .succeedsWithin(TIMEOUT.multipliedBy(2), STRING)
                .contains("has diverged", "nodes 1, 2", "moldau recover --rejoin");
        assertThat(List.of(forgetting, cluster.node(2))).noneMatch(DivergenceTest::hasFailed);
    }

    private static void restart(Node node, CompletableFuture<String> failure) {
        try {
            node.restart();
            node.quorum().onFailure(failure::complete);
        } catch (QuorumStartException stopped) {
            node.server().close();
            node.channels().close();
            failure.complete(stopped.getMessage());
        }
    }

    private void commitAlone(List<Node> side, int starts, int groups) {
        for (int start = 0; start < starts; start++) {
            forEachConcurrently(cluster.running(), Node::kill);
            forEachConcurrently(side, Node::restart);
            for (int i = 0; i < groups; i++) {
                var name = "group-%s-%s".formatted(side.getLast().id, i);
                var group = new GroupImage(name, 1, "consumer", null, null, 0, List.of());
                TestCluster.submitAndWait(side.getLast(), new SaveGroup(group, -1));
            }
        }
        side.forEach(node -> node.quorum().readBarrier().join());
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
