package io.moldau.broker.replica;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.replication.stream.LeaderPartition;
import io.moldau.env.Invariant;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.PreparedBatch;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.segment.LogCorruption;
import io.moldau.proto.link.RewindTask;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/// This node's replica of a partition: its log, its role and its high watermark. Confined to the
/// replica's shard thread, except where noted.
public final class Replica {
    private static final long NEVER = Long.MIN_VALUE;

    private final ReplicaContext context;
    private final ReplicaListener listener;
    private final ReplicaLogHandle logHandle;
    private final HighWatermarkTracker highWatermark;
    private final RoleManager roleManager;
    private volatile long tieringEndedAtMs = NEVER;

    /// @param config supplies the current log config
    /// @param view the initial metadata
    public Replica(
            ReplicaContext context,
            LogProvider logProvider,
            Supplier<LogConfig> config,
            ReplicaListener listener,
            PartitionView view) {
        this.context = context;
        this.listener = listener;
        this.logHandle = new ReplicaLogHandle(context, logProvider, config, new LogEvents());
        this.highWatermark = new HighWatermarkTracker(logHandle, listener);
        this.roleManager = new RoleManager(context, logHandle, highWatermark, listener, view);
    }

    public ReplicaLogHandle logHandle() {
        return logHandle;
    }

    /// Returns true if this replica is the active leader, which accepts appends and serves all
    /// reads.
    public boolean isLeader() {
        return roleManager.currentRole().isLeader();
    }

    /// Returns true if this replica has had no role but the leader's since `epoch`, so that its log
    /// has not been truncated. Another node may have led in an epoch that this replica has skipped.
    public boolean hasLedSince(int epoch) {
        return roleManager.hasLedSince(epoch);
    }

    /// Returns true if this replica is an active follower.
    public boolean isFollower() {
        return roleManager.currentRole() instanceof FollowerRole;
    }

    /// See [ReplicaListener#onLeaderStartAdvanced].
    public void followLeaderStart() {
        if (roleManager.currentRole() instanceof FollowerRole follower) {
            follower.followLeaderStart();
        }
    }

    /// Returns the committed offsets that a follower lacks, as of the leader's last update;
    /// otherwise 0. The log must be open.
    public long followerLag() {
        return roleManager.currentRole() instanceof FollowerRole follower
                ? Math.max(0, follower.leaderHighWatermark() - logHandle.log().logEndOffset())
                : 0;
    }

    /// Returns the partition's leader epoch as of this replica's current role.
    public int leaderEpoch() {
        return roleManager.currentRole().leaderEpoch();
    }

    /// Returns the latest metadata. May be called from any thread.
    public PartitionView view() {
        return roleManager.view();
    }

    /// Returns the tiered state that belongs to the current role, or null unless the topic is
    /// tiered. Unlike that of [#view()], it does not change during a task of the shard.
    public @Nullable TieredLog tier() {
        return roleManager.tier();
    }

    /// Returns the entry point for followers' streams. May be called from any thread.
    public LeaderPartition followerRequests() {
        return roleManager.followerRequests();
    }

    /// Returns the offset below which records are committed and readable.
    ///
    /// @throws KafkaStorageException if the log cannot be opened
    public long highWatermark() {
        if (!logHandle.isDetached()) {
            logHandle.log();
        }
        return highWatermark.offset();
    }

    /// Returns the offset from which another replica may still have to copy this log. No replica
    /// copies from a follower, but an offline replica may resume its leadership in the same epoch.
    public long replicatedEndOffset() {
        return switch (roleManager.currentRole()) {
            case LeaderRole leader -> leader.replicatedEndOffset();
            case FollowerRole _, ReplicaRole.SoleReplica _ -> Long.MAX_VALUE;
            case ReplicaRole.Offline _ -> 0;
        };
    }

    /// Returns false only if no replica has lost records to compaction. Each compacts by itself, so
    /// the leader knows that only from their answers. The log must be open.
    public boolean mayHaveCompactedCopy() {
        return logHandle.log().cleaning().hasRemovedRecords()
                || (roleManager.currentRole() instanceof LeaderRole leader
                        && leader.mayHaveCompactedFollower());
    }

    /// Returns true if the high watermark may be reported to consumers. A new leader must first
    /// catch up with what earlier leaders committed.
    public boolean isHighWatermarkCurrent() {
        var role = roleManager.currentRole();
        return role instanceof LeaderRole leader
                ? leader.isHighWatermarkCurrent()
                : role.isLeader();
    }

    /// Appends a client's records. This replica must be the leader.
    ///
    /// @throws KafkaStorageException if the log cannot be opened
    /// @throws UncheckedIOException on a disk error; see [ReplicaLogHandle#handleAppendFailure]
    public AppendResult append(ByteBuffer records, AppendMode mode) {
        return append(records, null, mode);
    }

    /// Like [#append(ByteBuffer, AppendMode)], for a batch that may have been prepared.
    public AppendResult append(
            ByteBuffer records, @Nullable PreparedBatch prepared, AppendMode mode) {
        long nowMs = context.clock().wallMs();
        return afterAppend(logHandle.log().append(records, prepared, mode, epochAsLeader(), nowMs));
    }

    /// Appends a transaction marker. This replica must be the leader.
    ///
    /// @throws KafkaStorageException see [#append]
    /// @throws UncheckedIOException see [#append]
    public AppendResult appendMarker(TxnEndMarker marker) {
        long nowMs = context.clock().wallMs();
        return afterAppend(logHandle.log().appendMarker(marker, epochAsLeader(), nowMs));
    }

    /// Appends batches of another cluster with their offsets and leader epochs. This replica must
    /// be the leader. The batches before an invalid one or a failed write stay in the log.
    ///
    /// @throws KafkaStorageException see [#append]
    /// @throws UncheckedIOException see [#append]
    public AppendResult appendCopies(ByteBuffer batches) {
        var log = logHandle.log();
        long sizeBefore = log.sizeBytes();
        try {
            return log.append(
                    batches, AppendMode.REPLICA, epochAsLeader() - 1, context.clock().wallMs());
        } finally {
            if (log.sizeBytes() > sizeBefore) {
                onAppended((int) (log.sizeBytes() - sizeBefore));
            }
        }
    }

    /// Makes the log continue empty at `offset` if this node also leads in the next leader epoch.
    public void restartInNextEpoch(long offset) {
        roleManager.restartInNextEpoch(offset);
    }

    /// Performs the [truncation of a rewind][PartitionView#truncation]. The log must be ready.
    ///
    /// @param onFinished receives false if the task is not the current one or the disk has failed
    public void rewind(RewindTask task, long offset, Consumer<Boolean> onFinished) {
        if (!task.equals(view().truncation())
                || !(roleManager.currentRole() instanceof ReplicaRole.Offline)) {
            onFinished.accept(false);
            return;
        }
        logHandle.runGuarded(() -> startTruncation(offset));
        logHandle.whenAttached(() ->
                onFinished.accept(logHandle.isOpen() && logHandle.log().logEndOffset() <= offset));
    }

    private void startTruncation(long offset) {
        var log = logHandle.log();
        if (log.logEndOffset() <= offset) {
            return;
        }
        long point = offset <= log.logStartOffset() ? offset : log.truncationPoint(offset);
        // Recovery would take a stored high watermark above the log's end for a loss.
        highWatermark.updateAsFollower(Math.min(highWatermark.offset(), point));
        AsyncLogTruncation.start(
                logHandle,
                point,
                point < log.logStartOffset(),
                AsyncLogTruncation.NO_COPY,
                () -> {
                    if (log.cleaning().expiredUpTo() > point) {
                        log.cleaning().storeExpiredUpTo(point);
                    }
                });
    }

    private int epochAsLeader() {
        var role = roleManager.currentRole();
        Invariant.check(!(role instanceof FollowerRole), "a follower appended a client's records");
        return role.leaderEpoch();
    }

    private void onAppended(int bytes) {
        listener.onBytesAppended(bytes);
        logHandle.onAppended(bytes);
        roleManager.currentRole().onAckableEndAdvanced();
    }

    private AppendResult afterAppend(AppendResult result) {
        if (result instanceof AppendResult.Appended appended) {
            onAppended(appended.sizeBytes());
        }
        return result;
    }

    /// Creates the log directory asynchronously, so that a new topic exists on disk before its
    /// first record.
    public void createLog() {
        if (!logHandle.isOpeningAsync()) {
            var _ = roleManager.currentRole();
        }
    }

    /// Takes the assigned role only when [#createLog()] has finished, or earlier if a request needs
    /// it. A leader that took it at once would create its log on the shard thread. Must be called
    /// before the shard can see this replica.
    public void deferRole() {
        roleManager.deferRole();
    }

    /// Checkpoints a new log start offset and, on the leader, propagates it to the followers.
    public void onLogStartAdvanced() {
        Invariant.check(
                logHandle.logStartOffset() <= highWatermark.offset(),
                "log start offset %s exceeds high watermark %s",
                logHandle.logStartOffset(),
                highWatermark.offset());
        logHandle.storeLogStart();
        var corruption = logHandle.corruption();
        if (corruption != null
                && roleManager.role() instanceof ReplicaRole.SoleReplica
                && corruption.endOffset() <= logHandle.logStartOffset()) {
            logHandle.onRepaired();
        }
        if (roleManager.currentRole() instanceof LeaderRole leader) {
            leader.onLogStartAdvanced();
        }
    }

    /// Returns true if this replica is the leader and may redirect a consumer to `node`, because
    /// that node can serve `offset`.
    public boolean mayReadAt(int node, long offset) {
        return roleManager.currentRole() instanceof LeaderRole leader
                && leader.mayReadAt(node, offset);
    }

    /// Returns the lowest durable log start offset of all replicas that can be elected. None of
    /// them has records below it, even after a crash. Returns -1 while one of them has not reported
    /// its offset.
    public long lowWatermark() {
        return roleManager.currentRole() instanceof LeaderRole leader
                ? leader.lowWatermark()
                : logHandle.durableStartOffset();
    }

    /// Returns true from the end of tiered storage until a follower that has not noticed it would
    /// have left the ISR.
    public boolean hasTieringJustEnded() {
        return tieringEndedAtMs != NEVER
                && (context.nowMs() - tieringEndedAtMs) / 2
                        < context.peers().settings().lagTimeMaxMs();
    }

    /// Like [#lowWatermark()], without this replica; [Long#MAX_VALUE] if no other one counts.
    public long followersLowWatermark() {
        return roleManager.currentRole() instanceof LeaderRole leader
                ? leader.followersLowWatermark()
                : Long.MAX_VALUE;
    }

    /// Returns the offset below which every follower that a commit waits for has all records, or
    /// [Long#MAX_VALUE] if there is none.
    public long followersEndOffset() {
        return roleManager.currentRole() instanceof LeaderRole leader
                ? leader.followersEndOffset()
                : Long.MAX_VALUE;
    }

    /// Returns true if this node leads, and no replica that may be elected has records that it
    /// lacks.
    public boolean haveSuccessorsTruncated() {
        var role = roleManager.currentRole();
        return role instanceof LeaderRole leader
                ? leader.haveSuccessorsTruncated()
                : role.isLeader();
    }

    /// Returns true if the next metadata update may make this node the leader, or if the latest one
    /// did and the shard has not applied it yet.
    public boolean mayBecomeLeader() {
        var image = view().image();
        boolean isElected = image.leader() == context.nodeId();
        boolean isApplied = leaderEpoch() >= image.leaderEpoch();
        return !roleManager.isStopped() && !(isElected && isApplied);
    }

    /// Returns true if this node is the elected leader but is offline because of its disk.
    public boolean isOfflineLeader() {
        return view().image().leader() == context.nodeId()
                && roleManager.currentRole() instanceof ReplicaRole.Offline
                && view().truncation() == null
                && context.peers().isNodeRegistered()
                && !roleManager.isStopped();
    }

    /// Stores new metadata, which [#applyMetadata()] applies later. May be called from any thread.
    public void updateView(PartitionView next) {
        var tier = view().tier();
        if (tier != null
                && (next.tier() == null || next.tier().getGeneration() != tier.getGeneration())) {
            tieringEndedAtMs = context.nowMs();
        }
        roleManager.updateView(next);
    }

    /// Transitions to the role that the latest metadata assigns.
    public void applyMetadata() {
        logHandle.runGuarded(roleManager::applyMetadata);
    }

    /// Runs the periodic checks now.
    public void tick() {
        roleManager.tick();
    }

    /// Called when the other nodes have become available.
    public void onPeersAvailable() {
        roleManager.onPeersAvailable();
    }

    /// Called when the replica's data directory has gone online or offline, or its free space level
    /// has changed.
    public void onDiskStateChanged(DataDir directory) {
        if (directory.isOnline()) {
            logHandle.onDiskOnline();
            roleManager.onDiskSpaceLevel(logHandle.diskSpaceLevel());
        } else if (!logHandle.hasFailed()) {
            logHandle.fail(new UncheckedIOException(new IOException(directory.problem())));
        }
    }

    /// Returns true if a new replica could continue with this one's log in the same leader epoch.
    public boolean mayHandOver() {
        return roleManager.mayHandOver();
    }

    /// Stops this replica and starts `successor`, which no other thread can see yet, on its own
    /// shard. [#mayHandOver()] must be true, and no background work may use the log.
    public void handOver(Replica successor) {
        roleManager.stop();
        logHandle.handOver(successor.logHandle);
        successor
                .context
                .shard()
                .execute(() -> successor.logHandle.reattach(successor::onHandedOver));
    }

    private void onHandedOver() {
        logHandle.runGuarded(logHandle::onOpened);
        applyMetadata();
    }

    /// Stops a replica that is no longer assigned to this node. Its files remain until [#delete].
    public void stop() {
        roleManager.stop();
    }

    /// Closes the replica's log for good. The result completes when its files have been disposed
    /// of.
    public CompletableFuture<Void> delete(LogRemoval removal) {
        return logHandle.delete(removal);
    }

    private final class LogEvents implements ReplicaLogHandle.Listener {
        @Override
        public void onAsyncOpenFinished() {
            roleManager.onAsyncOpenFinished();
        }

        @Override
        public void onOpened(PartitionLog log) {
            listener.onLogOpened(log);
            log.setOnlyCopy(roleManager.isLastCopy());
            logHandle.setForeignEpochs(view().image());
            highWatermark.onOpened(log, roleManager.role() instanceof ReplicaRole.SoleReplica);
            // No leader has had a later epoch, so a later one in the log is corruption.
            var corruption = logHandle.log().repairEpochCache(roleManager.latestEpoch());
            if (corruption != null) {
                logHandle.onCorruption(corruption, false);
            }
            if (roleManager.role() instanceof ReplicaRole.SoleReplica) {
                TierAlignment.align(tier(), logHandle, highWatermark);
            }
        }

        @Override
        public void onRecovered() {
            roleManager.onLogRecovered();
        }

        @Override
        public void onFlushed() {
            listener.onFlushed();
            roleManager.onFlushed();
        }

        @Override
        public void onLogStartStored() {
            if (roleManager.role() instanceof FollowerRole follower) {
                follower.onLogStartStored();
            } else {
                listener.onFollowersChanged();
            }
        }

        @Override
        public void onCorrupted(LogCorruption corruption, boolean truncated) {
            listener.onLogCorrupted();
            roleManager.onLogCorrupted();
        }

        @Override
        public void onFailed(RuntimeException cause, boolean mayHaveLostRecords) {
            // Notify before the role ends, or delayed requests would get NOT_LEADER_OR_FOLLOWER
            // instead of the cause.
            listener.onLogFailed(cause.getMessage());
            roleManager.onLogFailed(mayHaveLostRecords);
        }
    }

    @Override
    public String toString() {
        return context.toString();
    }
}
