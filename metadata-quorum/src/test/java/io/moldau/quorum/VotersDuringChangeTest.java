package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.quorum.CrashableNode.Incarnation;
import io.moldau.quorum.QuorumStatus.Replica;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// An operator may stop a node as soon as the new voters are listed, but an election needs the old
/// voters until the change is committed.
@Timeout(120)
class VotersDuringChangeTest {
    @TempDir Path temp;

    private record Report(boolean isJoint, List<Integer> voters, List<Integer> observers) {}

    private static List<Integer> ids(List<Replica> replicas) {
        return replicas.stream().map(Replica::id).sorted().toList();
    }

    private static boolean hasCaughtUpVoters(MetadataQuorum leader) {
        return !new ReplicaSampler(leader).node().isChangingMembers()
                && leader.status().voters().stream()
                        .allMatch(voter -> voter.lastCaughtUpTimestampMs() > 0);
    }

    /// Returns what the leader reports while the entries of a change are on their way.
    private static Set<Report> reportsDuring(
            FaultyNetwork network,
            MetadataQuorum leader,
            Supplier<CompletableFuture<Void>> change) {
        var sampler = new ReplicaSampler(leader);
        long before = sampler.membership().index();
        Set<Report> reports = ConcurrentHashMap.newKeySet();
        network.beforeDelivery(() -> {
            var membership = sampler.membership();
            var status = leader.status();
            if (membership.index() > before
                    && sampler.node().isChangingMembers()
                    && sampler.membership().equals(membership)) {
                reports.add(
                        new Report(
                                membership.isJoint(),
                                ids(status.voters()),
                                ids(status.observers())));
            }
        });
        assertThat(change.get()).succeedsWithin(TIMEOUT);
        network.beforeDelivery(() -> {});
        return Set.copyOf(reports);
    }

    @Test
    void theOldVotersAreReportedUntilAChangeIsCommitted() {
        try (var cluster =
                new FaultyCluster(temp, 4, 20_000, new RunReport(0, new RunReport.Counts()))) {
            // given
            cluster.bootstrap();
            cluster.running().forEach(node -> assertThat(node.caughtUp()).succeedsWithin(TIMEOUT));
            var quorum =
                    await().atMost(TIMEOUT)
                            .until(
                                    () -> cluster.leader().map(Incarnation::quorum).orElse(null),
                                    leader -> leader != null && hasCaughtUpVoters(leader));
            var member =
                    quorum.membership().voters().stream()
                            .filter(voter -> voter.nodeId() != quorum.status().leaderId())
                            .findFirst()
                            .orElseThrow();
            var all = List.of(1, 2, 3, 4);
            var changed = List.of(member.nodeId());
            var others = all.stream().filter(id -> !changed.contains(id)).toList();

            // when, then
            assertThat(
                            reportsDuring(
                                    cluster.network,
                                    quorum,
                                    () -> quorum.membership().demote(member)))
                    .containsExactlyInAnyOrder(
                            new Report(true, all, List.of()), new Report(false, all, List.of()));
            assertThat(ids(quorum.status().voters())).isEqualTo(others);
            assertThat(ids(quorum.status().observers())).isEqualTo(changed);

            assertThat(
                            reportsDuring(
                                    cluster.network,
                                    quorum,
                                    () -> quorum.membership().promote(member)))
                    .containsExactlyInAnyOrder(
                            new Report(true, others, changed), new Report(false, others, changed));
            assertThat(ids(quorum.status().voters())).isEqualTo(all);
            assertThat(quorum.status().observers()).isEmpty();
        }
    }
}
