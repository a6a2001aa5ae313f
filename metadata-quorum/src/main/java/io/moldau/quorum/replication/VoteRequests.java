package io.moldau.quorum.replication;

import io.moldau.quorum.common.QuorumConfig;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/// Passes vote requests to Ratis, and keeps a former voter from raising the term.
///
/// The pre-vote does that for an ordinary election, but a forced election has none. A request is
/// therefore rejected without adopting its term if the candidate is not a voter here and its log is
/// older. That rejects no vote that Ratis would grant.
public final class VoteRequests {
    private final long rememberNanos;
    private volatile long rejectedUntilNanos = System.nanoTime();

    VoteRequests(QuorumConfig.Timeouts timeouts) {
        // This node's election timer expires at least once in that time.
        rememberNanos = TimeUnit.MILLISECONDS.toNanos(2 * timeouts.electionMsMax());
    }

    public RequestVoteReplyProto handle(
            RaftServer.Division division, RequestVoteRequestProto request) throws IOException {
        var server = division.getRaftServer();
        if (!hasOlderLog(division, request)) {
            return server.requestVote(request);
        }
        rejectedUntilNanos = System.nanoTime() + rememberNanos;
        var candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        if (division.getRaftConf().getPeer(candidate) != null) {
            return server.requestVote(request);
        }
        // A pre-vote changes nothing, and its response tells a removed node to stop.
        var response = server.requestVote(request.toBuilder().setPreVote(true).build()).toBuilder();
        response.getServerReplyBuilder().setSuccess(false);
        return response.build();
    }

    /// Returns true if a candidate with an older log has recently asked for this node's vote.
    boolean hasRejectedCandidate() {
        return System.nanoTime() - rejectedUntilNanos < 0;
    }

    private static boolean hasOlderLog(
            RaftServer.Division division, RequestVoteRequestProto request) {
        var last = division.getRaftLog().getLastEntryTermIndex();
        if (last == null) {
            last = division.getStateMachine().getLastAppliedTermIndex();
        }
        return TermIndex.valueOf(request.getCandidateLastEntry()).compareTo(last) < 0;
    }
}
