package io.moldau.quorum.replication;

import io.moldau.quorum.ratis.RatisInternals;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A Ratis transport that uses the shared inter-node port. Ratis loads this class by name and
/// passes the [RaftLink] in its parameters.
///
/// A peer's address is resolved for each call instead of being taken from Ratis, because nodes
/// change addresses and a single-node quorum may gain peers while it runs.
public final class RaftTransport implements RpcType {
    private static final Logger LOGGER = LoggerFactory.getLogger(RaftTransport.class);

    /// The key of the [RaftLink] in Ratis's parameters.
    public static final String LINK = "moldau.raft.link";

    @Override
    public String name() {
        return "MOLDAU";
    }

    @Override
    public RpcFactory newFactory(@Nullable Parameters parameters) {
        if (parameters == null) {
            throw new IllegalArgumentException("the Raft transport requires a link parameter");
        }
        return new Factory(this, parameters.getNonNull(LINK, RaftLink.class));
    }

    private record Factory(RpcType getRpcType, RaftLink link) implements ServerFactory {
        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new Calls(getRpcType, link, server);
        }

        @Override
        public LogAppender newLogAppender(
                RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
            var appender = new PipelinedAppender(division, leader, follower, link);
            link.registerFollower(appender, appender::sendCommitIndex);
            return appender;
        }
    }

    private record Calls(RpcType getRpcType, RaftLink link, RaftServer server)
            implements RaftServerRpc, RatisInternals.Transport {
        @Override
        public boolean hasRejectedCandidate() {
            return link.votes().hasRejectedCandidate();
        }

        @Override
        public void start() throws IOException {
            link.serve(server);
        }

        @Override
        public void close() {
            link.stopServing(server);
        }

        @Override
        public @Nullable InetSocketAddress getInetSocketAddress() {
            return null; // Addresses are resolved for each call.
        }

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {
            // Connections are opened on demand.
        }

        @Override
        public void handleException(RaftPeerId serverId, Exception e, boolean reconnect) {
            // Channels reconnect automatically.
        }

        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request)
                throws IOException {
            link.beforeRequestingVote(request);
            var response = link.calls().requestVote(request);
            return link.stopsIfRemoved()
                    ? response
                    : response.toBuilder().setShouldShutdown(false).build();
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
                throws IOException {
            return link.calls().appendEntries(request);
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
                throws IOException {
            return link.calls().installSnapshot(request);
        }

        /// Reports a failure as a refusal, after which the transfer of leadership times out. If the
        /// call fails at once, Ratis sets no timeout, and the leader rejects all later entries.
        @Override
        public StartLeaderElectionReplyProto startLeaderElection(
                StartLeaderElectionRequestProto request) {
            try {
                return link.calls().startLeaderElection(request);
            } catch (IOException failed) {
                LOGGER.atInfo()
                        .addKeyValue("reason", failed.getMessage())
                        .log("failed to ask the successor to start an election");
                return StartLeaderElectionReplyProto.getDefaultInstance();
            }
        }
    }
}
