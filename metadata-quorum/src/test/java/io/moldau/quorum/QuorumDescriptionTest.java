package io.moldau.quorum;

import static io.moldau.metadata.Images.node;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorumDescriptionTest {
    @TempDir Path temp;

    /// Only the leader tracks every member, but a tool may send its request to any node.
    @Test
    void aFollowerReturnsTheLeadersViewOfTheQuorum() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            // given
            submitAndWait(cluster.leader(), node(1, 1, null));
            var follower = cluster.follower();

            // when
            var described = follower.quorum().describe().orTimeout(30, TimeUnit.SECONDS).join();

            // then
            assertThat(described.leaderId()).isEqualTo(cluster.leader().id);
            assertThat(described.voters())
                    .extracting(QuorumStatus.Replica::id)
                    .containsExactlyInAnyOrder(1, 2, 3);
            assertThat(described.voters())
                    .allMatch(voter -> voter.lastFetchTimestampMs() > 0)
                    .allMatch(voter -> voter.logEndOffset() > 0);
        }
    }

    @Test
    void aFollowerReturnsItsOwnViewWhenTheLeaderIsDown() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            // given
            submitAndWait(cluster.leader(), node(1, 1, null));
            var follower = cluster.follower();
            cluster.leader().kill();

            // when
            var described = follower.quorum().describe().orTimeout(30, TimeUnit.SECONDS).join();

            // then
            assertThat(described.voters()).hasSize(3);
        }
    }

    /// Ratis closes briefly when a voter becomes an observer, and tools may send requests at that
    /// time.
    @Test
    void aClosedQuorumReturnsItsLastStatus() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            // given
            submitAndWait(cluster.leader(), node(1, 1, null));
            var leader = cluster.leader();
            var quorum = leader.quorum();
            leader.kill();

            // when
            var status = quorum.status();

            // then
            assertThat(status.voters())
                    .hasSize(3)
                    .filteredOn(voter -> voter.id() == leader.id)
                    .allMatch(voter -> voter.logEndOffset() > 0);
        }
    }
}
