package io.moldau.quorum.replication;

import io.moldau.quorum.ratis.RatisInternals;
import io.moldau.quorum.snapshot.SnapshotStorage;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/// Replicates the leader's log to one follower.
///
/// Its thread catches the follower up with one request at a time: it finds the point of divergence
/// and sends the missing entries, or a snapshot if they have been purged. Once the logs match, an
/// [AppendPipeline] takes over and the thread only sends heartbeats. A pipeline is for a voter or
/// for an observer, and ends when the follower's role changes.
final class PipelinedAppender extends LogAppenderBase {
    /// If an append takes longer, for example on a slow disk, the pipeline ends and the append is
    /// retried.
    private static final long RESPONSE_TIMEOUT_MS = 10_000;

    static final long HEARTBEAT_INTERVAL_MS = 250;

    /// An observer starts no election, so it needs no heartbeat within the election timeout.
    private static final long OBSERVER_HEARTBEAT_INTERVAL_MS = 1_000;

    /// Limits the requests to all observers that are down to about 100 per second.
    private static final long RETRY_MS_PER_OBSERVER = 10;

    private static final int FAILURES_PER_WARNING = 20;

    /// The backoff after a stream has ended: the follower may be down or not running Ratis.
    private static final long STREAM_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// The backoff after the follower has not accepted the connection.
    private static final long CONNECT_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RaftLink link;

    /// Replaces Ratis's signal, which is lost if the thread is not waiting yet.
    private final Semaphore work = new Semaphore(0);

    private volatile @Nullable AppendPipeline pipeline;

    /// The membership in which the pipeline's role was last found to be right.
    private volatile @Nullable RaftConfiguration checkedMembership;

    // Confined to the appender's thread.
    private AppendEntriesRequestProto opening = AppendEntriesRequestProto.getDefaultInstance();
    private @Nullable AppendPipeline connecting;
    private long streamAfterNanos = System.nanoTime();
    private boolean isReachable;
    private int appendFailures;
    private int transferFailures;

    PipelinedAppender(
            RaftServer.Division server, LeaderState leader, FollowerInfo follower, RaftLink link) {
        super(server, leader, follower);
        this.link = link;
    }

    @Override
    public long getCallId() {
        return CallId.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return CallId.getComparator();
    }

    /// Ratis's version takes the server's lock. A leader that steps down holds that lock while it
    /// waits for this thread, for up to five seconds.
    @Override
    public boolean onFollowerTerm(long followerTerm) {
        return isRunning() && getLeaderState().onFollowerTerm(getFollower(), followerTerm);
    }

    /// Sends the current commit index on the append stream.
    ///
    /// @return false if there is no stream, in which case the caller must notify the follower
    boolean sendCommitIndex() {
        var active = pipeline;
        if (active != null && !active.isForObserver()) {
            active.pump();
        }
        return active != null;
    }

    /// Called after entries have been appended to the leader's log.
    @Override
    @SuppressWarnings("ReferenceEquality") // Ratis replaces a membership that changes.
    public void notifyLogAppender() {
        var active = pipeline;
        if (active != null && !active.isForObserver()) {
            active.pump();
        } else if (active == null || getServer().getRaftConf() != checkedMembership) {
            wakeUp(); // The promotion of this observer may need its acknowledgement.
        }
    }

    /// A node that has a vote in either half of a joint membership is not an observer.
    private boolean isObserverIn(RaftConfiguration membership) {
        return membership.getPeer(getFollowerId(), RaftPeerRole.FOLLOWER) == null;
    }

    @Override
    public void triggerHeartbeat() {
        super.triggerHeartbeat();
        wakeUp();
    }

    private void wakeUp() {
        if (work.availablePermits() == 0) {
            work.release();
        }
    }

    private void awaitWork(long timeoutMs) throws InterruptedException {
        var _ = work.tryAcquire(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /// A long election timeout does not make heartbeats less frequent, because they also show which
    /// followers are alive.
    @Override
    public long getHeartbeatWaitTimeMs() {
        var follower = getFollower();
        long waitMs =
                Math.max(
                        HEARTBEAT_INTERVAL_MS - follower.getLastRpcResponseTime().elapsedTimeMs(),
                        HEARTBEAT_INTERVAL_MS / 2
                                - follower.getLastHeartbeatSendTime().elapsedTimeMs());
        return Math.min(super.getHeartbeatWaitTimeMs(), waitMs);
    }

    /// Indicates to Ratis that a heartbeat may overtake appends that are in flight.
    @Override
    public boolean hasPendingDataRequests() {
        var active = pipeline;
        return active != null && active.hasInFlight();
    }

    @Override
    public void run() throws InterruptedException, IOException {
        try {
            while (isRunning()) {
                var active = pipeline;
                if (active == null) {
                    catchUp();
                } else {
                    monitor(active);
                }
                getLeaderState().checkHealth(getFollower());
            }
        } finally {
            var active = pipeline;
            if (active != null) {
                active.end("the appender has stopped");
            }
            if (connecting != null) {
                connecting.end("the appender has stopped");
            }
        }
    }

    private void catchUp() throws InterruptedException, IOException {
        var snapshot = shouldInstallSnapshot();
        if (snapshot != null && snapshots().isLatestCorrupt()) {
            snapshots().replaceLatest();
            sendHeartbeat();
            awaitWork(getHeartbeatWaitTimeMs());
            return;
        } else if (snapshot != null) {
            installInTurn();
        } else if (!isReachable && appendFailures > 0) {
            sendHeartbeat(); // Entries are read only for a follower that responds.
        } else if (shouldSendAppendEntries()) {
            appendOnce();
        }
        if (!tryStartPipeline() && !hasAppendEntries()) {
            awaitWork(getHeartbeatWaitTimeMs());
        }
    }

    private void sendHeartbeat() throws InterruptedException, IOException {
        var _ = send(newAppendEntriesRequest(CallId.getAndIncrement(), true));
    }

    /// Reads the snapshot only for a follower that responds. Only a few observers receive one at a
    /// time, and the others get heartbeats meanwhile.
    private void installInTurn() throws InterruptedException, IOException {
        var transfers = link.observerTransfers();
        if (!isReachable) {
            sendHeartbeat();
            if (!isReachable) {
                return;
            }
        }
        if (!isObserverIn(getServer().getRaftConf())) {
            installIfNeeded();
        } else if (transfers.tryAcquire(HEARTBEAT_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
            try {
                installIfNeeded();
            } finally {
                transfers.release();
            }
        } else {
            sendHeartbeat();
        }
    }

    private void installIfNeeded() throws InterruptedException, IOException {
        var latest = shouldInstallSnapshot();
        if (latest != null) {
            install(latest);
        }
    }

    private SnapshotStorage snapshots() {
        return (SnapshotStorage) getServer().getStateMachine().getStateMachineStorage();
    }

    /// Returns true if the follower has acknowledged everything before its next index.
    private boolean isCaughtUp() {
        var follower = getFollower();
        return follower.getMatchIndex() >= RaftLog.LEAST_VALID_LOG_INDEX
                && follower.getMatchIndex() + 1 == follower.getNextIndex()
                && !getLeaderState().isFollowerBootstrapping(follower);
    }

    /// Connects without waiting, so that the follower receives single requests in the meantime.
    private boolean tryStartPipeline() throws IOException {
        var next = connecting;
        if (next == null) {
            if (System.nanoTime() - streamAfterNanos >= 0 && isCaughtUp()) {
                connecting =
                        new AppendPipeline(
                                this, link, isObserverIn(getServer().getRaftConf()), this::wakeUp);
            }
            return false;
        }
        if (next.hasEnded()) {
            connecting = null;
            backOff(next);
            return false;
        }
        var last =
                next.wasOpened() && isCaughtUp() ? getPrevious(getFollower().getNextIndex()) : null;
        if (last == null) {
            return false;
        }
        connecting = null;
        pipeline = next;
        // The follower does not need the other members' commit indexes.
        opening =
                getLeaderState()
                        .newAppendEntriesRequestProto(getFollower(), List.of(), last, 0)
                        .toBuilder()
                        .clearCommitInfos()
                        .build();
        next.start(opening);
        return true;
    }

    private void backOff(AppendPipeline ended) {
        streamAfterNanos =
                System.nanoTime()
                        + (ended.wasOpened() ? STREAM_BACKOFF_NANOS : CONNECT_BACKOFF_NANOS);
    }

    private void monitor(AppendPipeline active) throws InterruptedException, IOException {
        if (active.hasEnded()) {
            pipeline = null;
            backOff(active);
            getFollower().setNextIndex(getFollower().getMatchIndex() + 1);
            return;
        }
        if (active.isStuckFor(RESPONSE_TIMEOUT_MS)) {
            LOG.warn("{}: no append response for {} ms", this, RESPONSE_TIMEOUT_MS);
            end(active, "the follower does not respond");
            return;
        }
        var membership = getServer().getRaftConf();
        if (active.isForObserver() != isObserverIn(membership)) {
            end(active, "the follower's role has changed");
            return;
        }
        checkedMembership = membership;
        long waitMs =
                active.isForObserver() ? observerHeartbeatWaitMs() : voterHeartbeatWaitMs(active);
        if (waitMs > 0) {
            awaitWork(waitMs);
            return;
        }

        long indexSum = active.isForObserver() ? 0 : link.indexSum(getRaftLog());
        var reply =
                send(
                        active.isForObserver()
                                ? observerHeartbeat(membership)
                                : newAppendEntriesRequest(CallId.getAndIncrement(), true));
        if (reply != null && !isSuccess(reply)) {
            end(active, "the follower has rejected a heartbeat");
        } else if (reply != null && !active.isForObserver() && hasCommittedAll(reply)) {
            active.idleHeartbeats().start(indexSum);
        }
    }

    private boolean hasCommittedAll(AppendEntriesReplyProto reply) {
        return reply.getFollowerCommit() + 1 == getFollower().getNextIndex();
    }

    /// While the event loop sends the heartbeats, Ratis's longer interval covers a delay of that
    /// loop.
    private long voterHeartbeatWaitMs(AppendPipeline active) {
        return active.idleHeartbeats().isRunning()
                ? super.getHeartbeatWaitTimeMs()
                : getHeartbeatWaitTimeMs();
    }

    private long observerHeartbeatWaitMs() {
        var follower = getFollower();
        return OBSERVER_HEARTBEAT_INTERVAL_MS
                - Math.min(
                        follower.getLastRpcResponseTime().elapsedTimeMs(),
                        follower.getLastHeartbeatSendTime().elapsedTimeMs());
    }

    /// Ratis's own heartbeat has the commit indexes of all members, which makes the total size of
    /// the heartbeats quadratic. This one has only those of the voters.
    private AppendEntriesRequestProto observerHeartbeat(RaftConfiguration membership) {
        long commitIndex = getRaftLog().getLastCommittedIndex();
        var heartbeat = opening.toBuilder().clearPreviousLog().setLeaderCommit(commitIndex);
        var previous = getPrevious(getFollower().getNextIndex());
        if (previous != null && !hasPendingDataRequests()) {
            heartbeat.setPreviousLog(previous.toProto());
        }
        for (var voter : membership.getCurrentPeers()) {
            var other = link.follower(voter.getId());
            if (voter.getId().equals(getServer().getId())) {
                heartbeat.addCommitInfos(ProtoUtils.toCommitInfoProto(voter, commitIndex));
            } else if (other != null) {
                heartbeat.addCommitInfos(
                        ProtoUtils.toCommitInfoProto(voter, other.getCommitIndex()));
            }
        }
        return heartbeat.build();
    }

    private void end(AppendPipeline active, String reason) throws InterruptedException {
        active.end(reason);
        awaitWork(HEARTBEAT_INTERVAL_MS);
    }

    private static boolean isSuccess(AppendEntriesReplyProto reply) {
        return reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS;
    }

    /// Sends the next entries, or a heartbeat.
    private void appendOnce() throws InterruptedException, IOException {
        var request = newAppendEntriesRequest(CallId.getAndIncrement(), false);
        if (request == null) {
            getServer().properties().rpcSleepTime().sleep();
            return;
        }
        // As in the pipeline, a removed node must not receive the membership without it.
        var reply = isRunning() ? send(request) : null;
        if (reply == null || !isSuccess(reply) || request.getEntriesCount() == 0) {
            return;
        }
        long match = request.getEntries(request.getEntriesCount() - 1).getIndex();
        if (getFollower().updateMatchIndex(match)) {
            getFollower().updateNextIndex(match + 1);
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    /// @return `null` if the follower is unreachable
    private @Nullable AppendEntriesReplyProto send(AppendEntriesRequestProto request)
            throws InterruptedException, IOException {
        var follower = getFollower();
        resetHeartbeatTrigger();
        var sent = Timestamp.currentTime();
        follower.updateLastRpcSendTime(request.getEntriesCount() == 0);
        AppendEntriesReplyProto reply;
        try {
            reply = link.calls().appendEntries(withoutObserversCommitIndexes(request));
        } catch (InterruptedIOException interrupted) {
            throw interrupted;
        } catch (IOException unreachable) {
            onUnreachable(unreachable, appendFailures++);
            return null;
        }
        isReachable = true;
        if (request.getEntriesCount() > 0 || pipeline != null || !hasAppendEntries()) {
            appendFailures = 0;
        }
        follower.updateLastRpcResponseTime();
        follower.updateLastRespondedAppendEntriesSendTime(sent);
        getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
        onResponse(request, reply);
        getLeaderState().onAppendEntriesReply(this, reply);
        return reply;
    }

    /// Limits a request that Ratis has built as [#observerHeartbeat] limits its own. It keeps
    /// Ratis's values, which include the last known index of a voter that has not responded to this
    /// leader.
    private AppendEntriesRequestProto withoutObserversCommitIndexes(
            AppendEntriesRequestProto request) {
        var membership = getServer().getRaftConf();
        if (!isObserverIn(membership)) {
            return request;
        }
        var ofVoters =
                request.getCommitInfosList().stream()
                        .filter(info ->
                                membership.getPeer(RaftPeerId.valueOf(info.getServer().getId()))
                                        != null)
                        .toList();
        return request.toBuilder().clearCommitInfos().addAllCommitInfos(ofVoters).build();
    }

    private void onUnreachable(Exception reason, int earlierFailures) throws InterruptedException {
        isReachable = false;
        if (earlierFailures % FAILURES_PER_WARNING == 0) {
            LOG.warn("{}: follower is unreachable: {}", this, reason.getMessage());
        }
        if (getLeaderState().isFollowerBootstrapping(getFollower())) {
            // For a node that is being added, this only makes Ratis check for its timeout. A leader
            // that commits entries would never do so, and would reject all later memberships.
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
        Thread.sleep(retryMs());
    }

    private long retryMs() {
        long minMs = getServer().properties().rpcSleepTime().toLong(TimeUnit.MILLISECONDS);
        var membership = getServer().getRaftConf();
        return isObserverIn(membership)
                ? Math.clamp(
                        RETRY_MS_PER_OBSERVER
                                * membership.getAllPeers(RaftPeerRole.LISTENER).size(),
                        minMs,
                        OBSERVER_HEARTBEAT_INTERVAL_MS)
                : minMs;
    }

    private void onResponse(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        switch (reply.getResult()) {
            case SUCCESS -> {}
            case NOT_LEADER -> onFollowerTerm(reply.getTerm());
            case INCONSISTENCY -> {
                if (pipeline == null) {
                    long first =
                            request.getEntriesCount() > 0
                                    ? request.getEntries(0).getIndex()
                                    : RaftLog.INVALID_LOG_INDEX;
                    getFollower()
                            .setNextIndex(
                                    getNextIndexForInconsistency(first, reply.getNextIndex()));
                }
            }
            case UNRECOGNIZED -> LOG.warn("{}: unrecognized append result", this);
        }
    }

    private void install(SnapshotInfo snapshot) throws InterruptedException, IOException {
        LOG.info("{}: sending snapshot up to {}", this, snapshot.getTermIndex());
        InstallSnapshotReplyProto reply = null;
        try {
            for (var part : newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot)) {
                getFollower().updateLastRpcSendTime(false);
                reply = link.calls().installSnapshot(withAppliedMembership(part));
                getFollower().updateLastRpcResponseTime();
                if (!reply.getServerReply().getSuccess()) {
                    break;
                }
            }
        } catch (InterruptedIOException interrupted) {
            throw interrupted;
        } catch (IOException | RuntimeException failed) {
            if (suggestsCorruption(failed)) {
                snapshots().verifyLatest();
            }
            onUnreachable(failed, transferFailures++);
            return;
        }
        transferFailures = 0;
        if (reply == null) {
            return;
        }
        if (reply.getServerReply().getSuccess()) {
            getFollower().setSnapshotIndex(snapshot.getTermIndex().getIndex());
        }
        if (reply.getResult() == InstallSnapshotResult.NOT_LEADER) {
            onFollowerTerm(reply.getTerm());
        } else if (isFinal(reply.getResult())) {
            getFollower().setAttemptedToInstallSnapshot();
        }
    }

    /// Ratis sends its current membership, which the follower stores although it may never be
    /// committed. The last applied one is committed, and at least as new as the snapshot.
    private InstallSnapshotRequestProto withAppliedMembership(InstallSnapshotRequestProto chunk) {
        var applied = RatisInternals.appliedMembership(getServer());
        return applied == null
                ? chunk
                : chunk.toBuilder()
                        .setLastRaftConfigurationLogEntryProto(
                                LogProtoUtils.toLogEntryProto(
                                        applied, null, applied.getLogEntryIndex()))
                        .build();
    }

    /// Returns true if the snapshot could not be read, which Ratis reports with an unchecked
    /// exception, or if the follower has rejected its checksum.
    private static boolean suggestsCorruption(Exception failure) {
        return failure instanceof RuntimeException
                || String.valueOf(failure.getMessage())
                        .contains(CorruptedFileException.class.getName());
    }

    private static boolean isFinal(InstallSnapshotResult result) {
        return switch (result) {
            case SUCCESS, SNAPSHOT_UNAVAILABLE, ALREADY_INSTALLED, SNAPSHOT_EXPIRED -> true;
            case NOT_LEADER, IN_PROGRESS, CONF_MISMATCH, SNAPSHOT_INSTALLED, UNRECOGNIZED -> false;
        };
    }
}
