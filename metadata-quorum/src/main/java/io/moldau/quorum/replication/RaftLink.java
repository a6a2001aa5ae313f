package io.moldau.quorum.replication;

import io.moldau.quorum.common.LeadershipNotifier;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.durability.RaftStorageSync;
import io.moldau.quorum.durability.SnapshotReceiver;
import io.moldau.quorum.durability.SyncedAppends;
import io.moldau.quorum.progress.RaftCallGate;
import io.moldau.quorum.submit.BatchingAppender;
import io.moldau.quorum.submit.EntryAppender;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/// Connects Ratis to the inter-node port. A single-node quorum has no port: gRPC is then not
/// loaded, and operations that need a peer fail. The port may be attached later.
public final class RaftLink {
    /// Each transfer of a snapshot holds a chunk in memory, and competes with the voters for the
    /// leader's network.
    static final int OBSERVER_TRANSFERS_MAX = 4;

    private final Map<RaftPeerId, CommitIndexNotifier> followers = new ConcurrentHashMap<>();
    private final ObserverFeed observers = new ObserverFeed();
    private final Semaphore observerTransfers = new Semaphore(OBSERVER_TRANSFERS_MAX, true);
    private final RaftCallGate gate = new RaftCallGate();
    private final AtomicInteger leadershipTransfers = new AtomicInteger();
    private final QuorumConfig.Timeouts timeouts;
    private final VoteRequests votes;
    private final LongSupplier stalledMs;
    private final LeadershipNotifier leadership;
    private volatile boolean hasCaughtUp;
    private volatile @Nullable Calls calls;
    private volatile @Nullable Serving serving;
    private volatile @Nullable RaftStorageSync storageSync;

    /// A running instance of Ratis. Appends must go through `appends`.
    public record Serving(RaftServer.Division division, SyncedAppends appends) {
        public RaftServer server() {
            return division.getRaftServer();
        }

        public DivisionInfo info() {
            return division.getInfo();
        }

        public boolean isNewTerm(AppendEntriesRequestProto append) {
            return append.getLeaderTerm() > info().getCurrentTerm();
        }
    }

    /// The calls to other nodes.
    public interface Calls extends RaftServerProtocol {
        /// Sends an empty append that carries the commit index, without waiting for the response.
        void sendCommitNotification(AppendEntriesRequestProto notification);

        /// Returns the event loop of the [QuorumStream]s to voters.
        ScheduledExecutorService streamLoop();

        /// Returns the event loop of the streams to observers, which reads no heartbeats.
        ScheduledExecutorService observerLoop();

        /// Connects `stream` to a follower, without waiting. A failure closes the stream.
        void connect(RaftPeerId follower, QuorumStream stream, boolean isObserver);

        /// Returns the appender for the batches that arrive on a stream.
        EntryAppender localLog();
    }

    /// @param stalledMs see `MetadataQuorum.stalledMs()`
    public RaftLink(
            QuorumConfig.Timeouts timeouts, LongSupplier stalledMs, LeadershipNotifier leadership) {
        this.timeouts = timeouts;
        this.votes = new VoteRequests(timeouts);
        this.stalledMs = stalledMs;
        this.leadership = leadership;
    }

    public QuorumConfig.Timeouts timeouts() {
        return timeouts;
    }

    /// Returns the permits for sending a snapshot to an observer.
    Semaphore observerTransfers() {
        return observerTransfers;
    }

    public ObserverFeed observers() {
        return observers;
    }

    /// Calls into Ratis that take its lock must pass this gate.
    public RaftCallGate gate() {
        return gate;
    }

    public void onCaughtUp() {
        hasCaughtUp = true;
    }

    /// Returns false if a leader's response that this node is not a member must be ignored. A
    /// starting node may be asking to join again, and version 0.3.0 sends it to observers too.
    public boolean stopsIfRemoved() throws IOException {
        var division = serving().division();
        return hasCaughtUp
                && division.getRaftConf().getPeer(division.getId(), RaftPeerRole.LISTENER) == null;
    }

    public VoteRequests votes() {
        return votes;
    }

    long stalledMs() {
        return stalledMs.getAsLong();
    }

    /// Keeps a stalled node out of elections: it would win with its log in memory, and then commit
    /// nothing.
    void checkMayBeCandidate() throws IOException {
        if (stalledMs() >= timeouts.stallMs() / 2) {
            throw new IOException("this node's metadata log or state machine is stalled");
        }
    }

    /// Makes this node start an election, unless it is stalled, is not a voter, or the request's
    /// term has ended.
    public StartLeaderElectionReplyProto startElection(StartLeaderElectionRequestProto request)
            throws IOException {
        checkMayBeCandidate();
        var target = serving();
        return gate.callExclusively(() -> {
            // Several nodes may send the same request, and Ratis would log a warning for each.
            if (request.getLeaderLastEntry().getTerm() < target.info().getCurrentTerm()) {
                throw new IOException("an election has already started");
            }
            if (target.division().getRaftConf().getPeer(target.server().getId()) == null) {
                throw new IOException("this node is not a voter");
            }
            return target.server().startLeaderElection(request);
        });
    }

    /// Passes an append to Ratis, on a thread that may wait.
    public CompletableFuture<AppendEntriesReplyProto> appendWhenPossible(
            Serving target, AppendEntriesRequestProto append) throws IOException {
        if (stalledMs() > 0 && target.info().getLeaderId() == null) {
            // One of Ratis's own threads may be writing the term, which the gate does not see.
            onAppendBlocked(append);
        }
        try {
            return target.isNewTerm(append)
                    ? gate.callExclusively(() -> target.appends().append(append))
                    : gate.call(() -> target.appends().append(append));
        } catch (RaftCallGate.BlockedException blocked) {
            onAppendBlocked(append);
            throw blocked;
        }
    }

    /// Called if Ratis cannot take an append. Ratis learns of a leader only after it has written
    /// the term, but the node needs its session with the controller most when its disk hangs.
    private void onAppendBlocked(AppendEntriesRequestProto append) {
        var leader = RaftPeerId.valueOf(append.getServerRequest().getRequestorId());
        leadership.update(append.getLeaderTerm(), PeerIds.nodeId(leader), false);
    }

    /// Runs `task` after `nanos`, on the event loop of the streams if there is one: the task
    /// usually sends an entry, and is usually scheduled and cancelled there.
    public Future<?> schedule(long nanos, Runnable task) {
        var attached = calls;
        try {
            if (attached != null) {
                return attached.streamLoop().schedule(task, nanos, TimeUnit.NANOSECONDS);
            }
        } catch (RejectedExecutionException _) {
            // The port is closed.
        }
        return BatchingAppender.scheduleOnVirtualThread(nanos, task);
    }

    /// Attaches the port: from now on, peers are reached through `opened`.
    public void open(Calls opened) {
        calls = opened;
    }

    /// Returns the calls to other voters and observers.
    public Calls calls() throws IOException {
        var attached = calls;
        if (attached == null) {
            throw new IOException("this node is the only member of its quorum");
        }
        return attached;
    }

    public void syncWith(RaftStorageSync sync) {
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

    /// Called before this node sends `request`.
    ///
    /// @throws IOException if this node must not become the leader now
    public void beforeRequestingVote(RequestVoteRequestProto request) throws IOException {
        checkMayBeCandidate();
        var current = serving;
        if (current != null) {
            current.appends().awaitTruncation();
        }
        syncVote(request);
    }

    /// Handles a chunk of the leader's snapshot.
    public InstallSnapshotReplyProto receiveSnapshot(InstallSnapshotRequestProto request)
            throws IOException {
        var appends = serving().appends();
        var receiver = new SnapshotReceiver(appends, Objects.requireNonNull(storageSync));
        appends.awaitSync();
        return gate.callExclusively(() -> receiver.receive(request));
    }

    void serve(RaftServer started) throws IOException {
        var onlyGroup = started.getGroupIds().iterator().next();
        var division = started.getDivision(onlyGroup);
        serving = new Serving(division, new SyncedAppends(division));
    }

    public void stopServing(RaftServer stopped) {
        var current = serving;
        if (current != null && stopped.equals(current.server())) {
            serving = null;
        }
    }

    /// Returns the server that handles calls from other nodes.
    ///
    /// @throws IOException if Ratis is not running
    public Serving serving() throws IOException {
        var current = serving;
        if (current == null) {
            throw new IOException("the metadata quorum is not running on this node");
        }
        return current;
    }

    /// Like [#serving()], but rejects a call for another peer. An address may have been reused by
    /// another node, or by the same node with a new disk.
    public Serving servingFor(RaftRpcRequestProto header) throws IOException {
        var current = serving();
        var self = current.server().getId();
        var target = RaftPeerId.valueOf(header.getReplyId());
        if (!target.equals(self)) {
            throw new IOException("peer id mismatch: this is %s, not %s".formatted(self, target));
        }
        if (current.info().getLifeCycleState().isClosingOrClosed()) {
            throw new IOException("the node is stopping"); // Ratis would log this as an error.
        }
        return current;
    }

    /// On the leader: makes Ratis commit what a majority has synced, after the match index of
    /// `follower` has advanced.
    void onFollowerSynced(LeaderState leader, FollowerInfo follower, RaftLog log) {
        // The leader commits only entries that it has synced, and tries again after each sync.
        if (leadershipTransfers.get() > 0
                || Math.min(follower.getMatchIndex(), log.getFlushIndex())
                        > log.getLastCommittedIndex()) {
            leader.onFollowerSuccessAppendEntries(follower);
        }
    }

    /// Reports every response of a follower to Ratis until `transfer` completes, because a transfer
    /// of leadership waits for the successor's response.
    public void reportResponsesUntil(CompletableFuture<?> transfer) {
        leadershipTransfers.incrementAndGet();
        var _ = transfer.whenComplete((_, _) -> leadershipTransfers.decrementAndGet());
    }

    /// On the leader: registers the appender that tracks a follower's responses.
    ///
    /// @param sendOnStream see [CommitIndexNotifier]
    void registerFollower(LogAppender appender, BooleanSupplier sendOnStream) {
        followers.put(appender.getFollowerId(), new CommitIndexNotifier(appender, sendOnStream));
    }

    public @Nullable FollowerInfo follower(RaftPeerId id) {
        var notifier = followers.get(id);
        return notifier == null ? null : notifier.follower();
    }

    /// On the leader: returns a number that changes whenever a heartbeat would. It is the sum of
    /// the members' commit indexes and of the indexes that they were sent. Takes no lock.
    long indexSum(RaftLog log) {
        long sum = log.getLastCommittedIndex();
        for (var notifier : followers.values()) {
            sum += notifier.follower().getCommitIndex() + notifier.follower().getNextIndex();
        }
        return sum;
    }

    /// On the leader: handles the response of `follower` to an append.
    void onAppendResponse(
            RaftPeerId follower, AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        var notifier = followers.get(follower);
        var attached = calls;
        if (notifier != null && attached != null) {
            notifier.onAppended(request, reply).ifPresent(attached::sendCommitNotification);
        }
    }

    /// On the leader: sends the commit index to the followers when no append is about to carry it.
    public void broadcastCommitIndex() {
        var attached = calls;
        if (attached != null) {
            followers
                    .values()
                    .forEach(notifier ->
                            notifier.onCommitted().ifPresent(attached::sendCommitNotification));
        }
    }
}
