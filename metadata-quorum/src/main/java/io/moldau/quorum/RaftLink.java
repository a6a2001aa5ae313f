package io.moldau.quorum;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.jspecify.annotations.Nullable;

/// Connects Ratis to the inter-node port. A single-node quorum has no port: gRPC is then not
/// loaded, and operations that need a peer fail. The port may be attached later.
final class RaftLink {
    private final Map<RaftPeerId, CommitNews> followers = new ConcurrentHashMap<>();
    private final Set<RaftPeerId> followed = new HashSet<>();
    private @Nullable LeaderState leading;
    private volatile @Nullable Calls calls;
    private volatile @Nullable RaftServer server;
    private volatile @Nullable RaftStorageSync storageSync;

    /// The calls to other nodes.
    interface Calls extends RaftServerProtocol {
        /// Sends an empty append that carries the commit index, without waiting for the response.
        void tell(AppendEntriesRequestProto news);

        /// Opens a stream of appends to a follower.
        AppendStream openAppends(RaftPeerId follower, AppendReplies replies) throws IOException;
    }

    /// Appends arrive in the order in which they are sent.
    interface AppendStream {
        void send(AppendEntriesRequestProto append);

        void close();
    }

    /// Receives the responses on an [AppendStream]. Every append with entries has a response; an
    /// empty append has one only if it is rejected.
    interface AppendReplies {
        void replied(AppendEntriesReplyProto reply);

        /// Called when the stream has ended.
        ///
        /// @param unknown true if the follower does not implement the stream
        void broken(boolean unknown);
    }

    /// Attaches the port: from now on, peers are reached through `opened`.
    void open(Calls opened) {
        calls = opened;
    }

    /// Returns the calls to other voters and observers.
    Calls calls() throws IOException {
        var open = calls;
        if (open == null) {
            throw new IOException("this node is the only member of its quorum");
        }
        return open;
    }

    void syncWith(RaftStorageSync sync) {
        storageSync = sync;
    }

    /// Makes this node's term and vote durable. To be called before it sends `request`, and before
    /// it responds to one. A pre-vote is not stored.
    void syncVote(RequestVoteRequestProto request) throws IOException {
        var sync = storageSync;
        if (sync != null && !request.getPreVote()) {
            sync.syncIfChanged();
        }
    }

    void serve(RaftServer started) {
        server = started;
    }

    void stopServing(RaftServer stopped) {
        if (stopped.equals(server)) {
            server = null;
        }
    }

    /// Returns the server that handles calls from other nodes.
    ///
    /// @throws IOException if Ratis is not running
    RaftServer server() throws IOException {
        var serving = server;
        if (serving == null) {
            throw new IOException("the metadata quorum is not running on this node");
        }
        return serving;
    }

    /// Returns true for the first appender that `leader`, which represents this node in one term,
    /// creates for `follower`.
    synchronized boolean isFirstOf(LeaderState leader, RaftPeerId follower) {
        if (!leader.equals(leading)) {
            leading = leader;
            followed.clear();
        }
        return followed.add(follower);
    }

    /// On the leader: registers the appender that tracks a follower's responses.
    ///
    /// @param stream see [CommitNews]
    void follows(LogAppender appender, BooleanSupplier stream) {
        followers.put(appender.getFollowerId(), new CommitNews(appender, stream));
    }

    @Nullable FollowerInfo follower(RaftPeerId id) {
        var news = followers.get(id);
        return news == null ? null : news.follower();
    }

    /// On the leader: handles the response of `follower` to an append.
    void appended(
            RaftPeerId follower, AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        var news = followers.get(follower);
        var open = calls;
        if (news != null && open != null) {
            news.onAppended(request, reply).ifPresent(open::tell);
        }
    }

    /// On the leader: sends the commit index to the followers when no append is about to carry it.
    void tellCommitted() {
        var open = calls;
        if (open != null) {
            followers.values().forEach(news -> news.onCommitted().ifPresent(open::tell));
        }
    }
}
