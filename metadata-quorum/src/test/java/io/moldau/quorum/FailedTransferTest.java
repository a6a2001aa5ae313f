package io.moldau.quorum;

import static io.moldau.metadata.Images.node;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.MoreExecutors;
import io.moldau.metadata.Outcome;
import java.nio.file.Path;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class FailedTransferTest {
    @TempDir Path temp;

    /// Ratis makes the call on another thread, and then checks once whether it has failed already.
    /// On a busy machine it may have.
    private static RaftClientReply transferWithoutThreadSwitch(
            RaftServer.Division leader, RaftPeerId successor) throws Exception {
        var executor = leader.getClass().getDeclaredField("serverExecutor");
        executor.setAccessible(true);
        var pool = executor.get(leader);
        executor.set(leader, MoreExecutors.newDirectExecutorService());
        try {
            var group = leader.getMemberId().getGroupId();
            return leader.getRaftServer()
                    .transferLeadership(
                            new TransferLeadershipRequest(
                                    ClientId.randomId(), leader.getId(), group, 1, successor, 100));
        } finally {
            executor.set(leader, pool);
        }
    }

    @Test
    void aLeaderAcceptsCommandsAgainIfItsSuccessorRefusesTheConnection() throws Exception {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            // given
            var leader = cluster.leader();
            var successor = cluster.follower();
            var id = successor.member().peerId();
            var raft = new ReplicaSampler(leader.quorum()).node();
            submitAndWait(successor, node(1, 1, null));
            await().atMost(TestCluster.TIMEOUT)
                    .until(() ->
                            raft.syncedIndex(id) + 1
                                    == raft.division().getRaftLog().getNextIndex());
            successor.kill();

            // when
            var reply = transferWithoutThreadSwitch(raft.division(), id);

            // then
            assertThat(reply.isSuccess()).isFalse();
            assertThat(submitAndWait(leader, node(2, 1, null)))
                    .isInstanceOf(Outcome.NodeRegistered.class);
        }
    }
}
