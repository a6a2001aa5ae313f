package io.moldau.quorum;

import io.moldau.env.FailureCauses;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.progress.VoterProgress;
import java.io.IOException;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts elections without waiting for the election timeout.
///
/// To transfer leadership, a Ratis leader sends a StartLeaderElection request (Raft's TimeoutNow)
/// to its successor, which starts an election immediately. That election skips the pre-vote and is
/// otherwise normal. If the leader has failed or is stalled, a node sends the same request on the
/// leader's behalf.
final class QuorumElections {
    private static final Logger LOGGER = LoggerFactory.getLogger(QuorumElections.class);

    private static final long TRANSFER_TIMEOUT_MS = 400;
    private static final long ALIVE_MS_MIN = 1_000;

    private QuorumElections() {}

    /// Transfers leadership to another live voter.
    ///
    /// @return a future that completes when the transfer has succeeded, failed or timed out
    static CompletableFuture<Void> transferLeadership(RaftNode node) {
        var successor = node.isReadyLeader() ? successor(node) : null;
        if (successor == null) {
            return CompletableFuture.completedFuture(null);
        }
        var ended = new CompletableFuture<Void>();
        node.link().reportResponsesUntil(ended);
        return transferTo(node, successor).whenComplete((_, _) -> ended.complete(null));
    }

    private static CompletableFuture<Void> transferTo(RaftNode node, RaftPeerId successor) {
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
            LOGGER.atInfo()
                    .addKeyValue("reason", FailureCauses.describe(rejected))
                    .log("quorum leadership transfer failed");
            return CompletableFuture.completedFuture(null);
        }
    }

    /// Returns the live voter that has synced the most entries. A voter whose disk hangs still
    /// responds to heartbeats.
    private static @Nullable RaftPeerId successor(RaftNode node) {
        // An operator who raises the election timeout expects responses to take that long.
        long aliveMs = Math.max(ALIVE_MS_MIN, node.link().timeouts().electionMs());
        return node.division().getRaftConf().getCurrentPeers().stream()
                .filter(voter -> !voter.getId().equals(node.id()))
                .map(voter -> node.link().follower(voter.getId()))
                .filter(Objects::nonNull)
                .filter(follower -> follower.getLastRpcResponseTime().elapsedTimeMs() < aliveMs)
                .max(
                        Comparator.comparingLong(FollowerInfo::getMatchIndex)
                                .thenComparing(FollowerInfo::getLastRpcResponseTime))
                .map(FollowerInfo::getId)
                .orElse(null);
    }

    /// Starts an election to replace the failed leader. Does nothing if a later term has started:
    /// another voter is then a candidate or has won, and Ratis would reject the request.
    static CompletableFuture<Void> force(RaftNode node, int failedLeaderId) {
        var division = node.division();
        var info = division.getInfo();
        long term = info.getCurrentTerm();
        var leader = info.getLeaderId();
        if (!info.isFollower() || leader == null || PeerIds.nodeId(leader) != failedLeaderId) {
            // This node is an observer, the leader or a candidate, or follows another leader.
            return CompletableFuture.completedFuture(null);
        }
        return start(node, leader, node.id(), term, division.getRaftLog().getNextIndex() - 1);
    }

    /// Asks `successor` to replace the stalled leader that it has reported.
    static void replace(RaftNode node, VoterProgress successor) {
        var leader = node.leader();
        if (leader == null || PeerIds.nodeId(leader) != successor.leaderId()) {
            return;
        }
        node.division().getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(voter -> PeerIds.nodeId(voter) == successor.nodeId())
                .forEach(voter -> {
                    var _ = start(node, leader, voter, successor.term(), successor.lastIndex());
                });
    }

    /// Does not wait, because the candidate writes its vote to disk. The candidate ignores the
    /// request if `term` has ended.
    private static CompletableFuture<Void> start(
            RaftNode node, RaftPeerId leader, RaftPeerId candidate, long term, long lastIndex) {
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(candidate.toByteString())
                        .setRaftGroupId(
                                ProtoUtils.toRaftGroupIdProtoBuilder(
                                        node.division().getMemberId().getGroupId()));
        var request =
                StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(header)
                        .setLeaderLastEntry(
                                TermIndexProto.newBuilder().setTerm(term).setIndex(lastIndex))
                        .build();
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        var reply = send(node, candidate, request);
                        LOGGER.atInfo()
                                .addKeyValue("leader", leader)
                                .addKeyValue("started", reply.getServerReply().getSuccess())
                                .log("forced an election");
                    } catch (IOException | IllegalStateException rejected) {
                        LOGGER.atInfo()
                                .addKeyValue("reason", rejected.getMessage())
                                .log("failed to force an election");
                    }
                },
                task -> Thread.ofPlatform().name("quorum-election").daemon(true).start(task));
    }

    private static StartLeaderElectionReplyProto send(
            RaftNode node, RaftPeerId candidate, StartLeaderElectionRequestProto request)
            throws IOException {
        var link = node.link();
        return candidate.equals(node.id())
                ? link.startElection(request)
                : link.calls().startLeaderElection(request);
    }
}
