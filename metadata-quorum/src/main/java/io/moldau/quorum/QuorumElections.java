package io.moldau.quorum;

import java.io.IOException;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts elections without waiting for the election timeout.
///
/// To transfer leadership, a Ratis leader sends a StartLeaderElection request (Raft's TimeoutNow)
/// to its successor, which starts an election immediately. That election skips the pre-vote and is
/// otherwise normal. If the leader has failed, a node sends the same request to itself on the
/// leader's behalf.
final class QuorumElections {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuorumElections.class);

    private static final long TRANSFER_TIMEOUT_MS = 400;
    private static final long ALIVE_MS = 1_000;

    private QuorumElections() {}

    /// Transfers leadership to another live voter.
    ///
    /// @return a future that completes when the transfer has succeeded, failed or timed out
    static CompletableFuture<Void> transferLeadership(RaftNode node) {
        var successor = node.isReadyLeader() ? successor(node.division()) : null;
        if (successor == null) {
            return CompletableFuture.completedFuture(null);
        }
        var request =
                new TransferLeadershipRequest(
                        ClientId.randomId(),
                        node.id(),
                        node.division().getMemberId().getGroupId(),
                        CallId.getAndIncrement(),
                        successor,
                        TRANSFER_TIMEOUT_MS);
        try {
            return node.server()
                    .transferLeadershipAsync(request)
                    .orTimeout(TRANSFER_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .handle((reply, failure) -> {
                        LOGGER.atInfo()
                                .addKeyValue("to", successor)
                                .addKeyValue("done", failure == null && reply.isSuccess())
                                .log("quorum leadership transfer ended");
                        return null;
                    });
        } catch (IOException | RuntimeException rejected) {
            LOGGER.atInfo().setCause(rejected).log("quorum leadership transfer failed");
            return CompletableFuture.completedFuture(null);
        }
    }

    /// Returns the live voter that responded most recently.
    private static @Nullable RaftPeerId successor(RaftServer.Division division) {
        var leaderInfo = division.getInfo().getRoleInfoProto().getLeaderInfo();
        return leaderInfo.getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() < ALIVE_MS)
                .sorted(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
                .map(follower -> RaftPeerId.valueOf(follower.getId().getId()))
                .filter(id -> division.getRaftConf().getPeer(id, RaftPeerRole.FOLLOWER) != null)
                .findFirst()
                .orElse(null);
    }

    /// Starts an election to replace the failed leader. Does nothing if a later term has started:
    /// another voter is then a candidate or has won, and Ratis would reject the request.
    static void force(RaftNode node, int failedLeaderId) {
        var division = node.division();
        var info = division.getInfo();
        var leader = info.getLeaderId();
        if (!info.isFollower() || leader == null || PeerIds.nodeId(leader) != failedLeaderId) {
            // This node is an observer, the leader or a candidate, or follows another leader.
            return;
        }
        var last =
                TermIndexProto.newBuilder()
                        .setTerm(info.getCurrentTerm())
                        .setIndex(division.getRaftLog().getNextIndex() - 1);
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(node.id().toByteString())
                        .setRaftGroupId(
                                ProtoUtils.toRaftGroupIdProtoBuilder(
                                        division.getMemberId().getGroupId()));
        var request =
                StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(header)
                        .setLeaderLastEntry(last)
                        .build();
        try {
            var reply = node.server().startLeaderElection(request);
            LOGGER.atInfo()
                    .addKeyValue("leader", leader)
                    .addKeyValue("started", reply.getServerReply().getSuccess())
                    .log("forced an election");
        } catch (IOException rejected) {
            LOGGER.atInfo().setCause(rejected).log("failed to force an election");
        }
    }
}
