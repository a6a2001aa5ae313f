package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.TIMEOUT;
import static io.moldau.quorum.TestCluster.VOTE_HOOK;
import static io.moldau.quorum.TestCluster.commit;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.quorum.TestCluster.Node;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.common.QuorumConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three voters with the default timeouts, of which some keep sending and answering heartbeats but
/// make no progress.
class StalledLeaderTest {
    /// Below the 10 s after which a command fails.
    private static final Duration FAILOVER = Duration.ofSeconds(9);

    private static final long STALL_TIMEOUT_MS = QuorumConfig.Timeouts.DEFAULTS.stallMs();

    @TempDir Path temp;

    private final CompletableFuture<Void> resume = new CompletableFuture<>();
    private TestCluster cluster;
    private Node leader;
    private List<Node> followers;

    @BeforeEach
    void start() {
        start(new TestCluster(temp));
    }

    private void start(TestCluster configured) {
        cluster = configured.bootstrap(3);
        leader = cluster.leader();
        followers = cluster.running().stream().filter(node -> node != leader).toList();
    }

    @AfterEach
    void stop() {
        resume.complete(null);
        CodeInjectionForTesting.remove(VOTE_HOOK);
        cluster.close();
    }

    @Test
    void leaderWhoseDiskHangsIsReplacedAndRejoinsAsAFollower() {
        leader.disk.hang();

        var commits =
                followers.stream()
                        .map(node -> node.quorum().submit(commit("g", node.id, 1)))
                        .toList();

        assertThat(commits).allSatisfy(commit -> assertThat(commit).succeedsWithin(FAILOVER));
        assertThat(leader.quorum().stalledMs()).isPositive();
        var successor = cluster.leader();
        long term = successor.quorum().term();
        assertThat(successor).isIn(followers);

        leader.disk.release();
        submitAndWait(leader, commit("g", 0, 2));
        await().atMost(TIMEOUT).until(() -> leader.quorum().stalledMs() == 0);
        assertThat(leader.quorum().leaderId()).hasValue(successor.id);
        assertThat(leader.quorum().term()).isEqualTo(term);
    }

    @Test
    void leaderThatCannotWriteItsVoteStillLearnsOfItsSuccessor() {
        var knownLeader = new AtomicInteger();
        leader.quorum().onLeaderChanged((_, leaderId, _) -> knownLeader.set(leaderId));
        var hung = PeerIds.of(leader.id, leader.member().directoryId());
        CodeInjectionForTesting.put(
                VOTE_HOOK, (local, _, _) -> hung.equals(local) && resume.join() == null);
        leader.disk.hang();

        submitAndWait(followers.getFirst(), commit("g", 0, 1));

        int successorId = followers.getFirst().quorum().leaderId().orElseThrow();
        await().atMost(TIMEOUT).until(() -> knownLeader.get() == successorId);
    }

    @Test
    void leaderThatStopsApplyingIsReplacedAlthoughNoFollowerWaitsForIt() {
        var blocked = new CompletableFuture<Void>();
        var _ =
                leader.quorum()
                        .applied(leader.quorum().appliedIndex() + 1)
                        .thenRun(() -> {
                            blocked.complete(null);
                            resume.join();
                        });

        submitAndWait(followers.getFirst(), commit("g", 0, 1));

        assertThat(blocked).succeedsWithin(TIMEOUT);
        await().atMost(FAILOVER)
                .until(() -> followers.stream().anyMatch(node -> node.quorum().isLeader()));
    }

    @Test
    void leaderIsKeptIfAllDisksAreSlow() {
        long term = leader.quorum().term();
        cluster.running().forEach(node -> node.disk.holdLog());
        var commit = leader.quorum().submit(commit("g", 0, 1));
        awaitStall(leader, STALL_TIMEOUT_MS * 3 / 2);

        // The leader's disk is the last to finish, by more than the timeout.
        followers.forEach(node -> node.disk.release());
        awaitStall(leader, STALL_TIMEOUT_MS * 3);
        leader.disk.release();

        assertThat(commit).succeedsWithin(TIMEOUT);
        assertThat(cluster.running()).allMatch(node -> node.quorum().term() == term);
    }

    @Test
    void followerWhoseDiskHangsIsNotMadeTheLeader() {
        // With this election timeout, the successor counts as alive on a slow machine.
        cluster.close();
        start(
                new TestCluster(temp.resolve("slow"))
                        .withTimeouts(new QuorumConfig.Timeouts(600_000, STALL_TIMEOUT_MS)));
        var hung = followers.getFirst();
        hung.disk.hang();
        submitAndWait(leader, commit("g", 0, 1));
        awaitStall(hung, STALL_TIMEOUT_MS);
        long term = leader.quorum().term();

        hung.quorum().forceElection(leader.id).join();
        assertThat(hung.quorum().term()).isEqualTo(term);

        leader.quorum().transferLeadership().join();

        await().atMost(TIMEOUT).until(() -> followers.getLast().quorum().isLeader());
        assertThat(followers.getLast().quorum().term()).isEqualTo(term + 1);
    }

    private static void awaitStall(Node node, long ms) {
        await().atMost(TIMEOUT).until(() -> node.quorum().stalledMs() >= ms);
    }
}
