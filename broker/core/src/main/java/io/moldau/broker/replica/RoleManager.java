package io.moldau.broker.replica;

import static io.moldau.env.Invariant.check;

import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.metadata.PartitionImage;
import io.moldau.proto.tiering.TieredLog;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the role of one replica and performs the transitions between roles. Confined to the
/// partition's shard thread.
final class RoleManager implements RoleOwner {
    private static final Logger LOGGER = LoggerFactory.getLogger(RoleManager.class);
    private static final int NO_EPOCH = -1;
    private static final long TICK_DELAY_MS_MIN = 60;

    private final ReplicaContext context;
    private final ReplicaLogHandle logHandle;
    private final HighWatermarkTracker highWatermark;
    private final ReplicaListener listener;
    private final FollowerRequestDispatcher followerRequests;
    private final ReplicaFailureHandler failureHandler;
    private final ComparisonParticipant comparisons;
    private volatile PartitionView view;
    private ReplicaRole role;
    private @Nullable TieredLog tier;
    private @Nullable PartitionView transitionView;
    private boolean stopped;
    private boolean isRoleDeferred;
    private boolean isTickQueued;
    private long restartOffset = -1;
    private int leaderSinceEpoch;

    RoleManager(
            ReplicaContext context,
            ReplicaLogHandle logHandle,
            HighWatermarkTracker highWatermark,
            ReplicaListener listener,
            PartitionView view) {
        this.context = context;
        this.logHandle = logHandle;
        this.highWatermark = highWatermark;
        this.listener = listener;
        this.view = view;
        this.tier = view.tier();
        this.followerRequests = new FollowerRequestDispatcher(context, logHandle, this::role);
        this.comparisons = new ComparisonParticipant(context, logHandle);
        this.failureHandler = new ReplicaFailureHandler(context, logHandle, this::view);
        this.isRoleDeferred = logHandle.isMissing(); // No open will end and start a transition.
        this.role =
                isSoleReplica(view.image())
                                && view.truncation() == null
                                && !logHandle.isMissing()
                                && !comparisons.awaitsRegistration()
                        ? soleReplica(view.image())
                        : new ReplicaRole.Offline(NO_EPOCH);
    }

    private ReplicaRole soleReplica(PartitionImage image) {
        return new ReplicaRole.SoleReplica(image.leaderEpoch(), logHandle, highWatermark);
    }

    /// May be called from any thread.
    @Override
    public PartitionView view() {
        return view;
    }

    /// Stores new metadata, which [#applyMetadata()] applies later. May be called from any thread.
    void updateView(PartitionView next) {
        view = next;
    }

    ReplicaRole role() {
        context.shard().checkThread();
        return role;
    }

    /// See [Replica#tier].
    @Nullable TieredLog tier() {
        return tier;
    }

    /// See [Replica#hasLedSince].
    boolean hasLedSince(int epoch) {
        return role.isLeader() && leaderSinceEpoch <= epoch;
    }

    /// Leaves the first transition to [#onAsyncOpenFinished()] or [#currentRole()].
    void deferRole() {
        isRoleDeferred = true;
    }

    /// Returns the role after a deferred transition has been performed.
    ReplicaRole currentRole() {
        context.shard().checkThread();
        if (isRoleDeferred) {
            logHandle.runGuarded(() -> applyMetadata(true));
        }
        return role;
    }

    FollowerRequestDispatcher followerRequests() {
        return followerRequests;
    }

    /// Returns true if the replica was removed from this node.
    boolean isStopped() {
        return stopped;
    }

    /// Returns the latest leader epoch in which any leader can have written to the log that is
    /// being opened.
    int latestEpoch() {
        if (transitionView != null) {
            return transitionView.image().leaderEpoch();
        }
        return role.isLeader() ? role.leaderEpoch() : view.image().leaderEpoch();
    }

    /// Transitions to the role that the latest metadata assigns, or updates the current role if it
    /// continues.
    void applyMetadata() {
        applyMetadata(false);
    }

    /// @param isUrgent whether a leader opens its log on this thread, for a caller that cannot wait
    private void applyMetadata(boolean isUrgent) {
        context.shard().checkThread();
        isRoleDeferred = false;
        if (stopped) {
            return;
        }
        startTicks();
        if (logHandle.isDetached()) {
            logHandle.whenAttached(() -> logHandle.runGuarded(this::applyMetadata));
            return;
        }
        var next = view;
        var previous = role;
        tier = next.tier();
        check(
                next.image().leaderEpoch() >= previous.leaderEpoch(),
                "leader epoch %s is lower than the previous epoch %s",
                next.image().leaderEpoch(),
                previous.leaderEpoch());
        logHandle.runGuarded(() -> logHandle.setForeignEpochs(next.image()));
        if (next.truncation() == null && continuesIn(previous, next.image())) {
            previous.onMetadata(next);
        } else {
            previous.stop();
            transitionView = next;
            try {
                logHandle.runGuarded(() -> maybeRestartLog(next.image()));
                role = createRole(next, isUrgent);
            } finally {
                transitionView = null;
            }
            if (!previous.isLeader()) {
                leaderSinceEpoch = role.leaderEpoch();
            }
            if (!(role instanceof ReplicaRole.Offline)) {
                failureHandler.onUsable();
                comparisons.onUsable();
            }
            notifyRoleChanged(previous);
            role.start(next);
            listener.onRoleStarted();
        }
        followerRequests.onRoleChanged();
        failureHandler.tick(role);
        logHandle.runGuarded(() -> comparisons.update(next));
    }

    /// A new leader role would commit without a replica that this one has proposed for the ISR. A
    /// follower's open request could arrive after that of its successor, and replace it.
    boolean mayHandOver() {
        boolean awaitsOtherNode =
                switch (role) {
                    case LeaderRole leader -> leader.hasOpenProposal();
                    case FollowerRole follower -> follower.isOpening();
                    case ReplicaRole.SoleReplica _, ReplicaRole.Offline _ -> false;
                };
        return !awaitsOtherNode && restartOffset < 0 && !failureHandler.hasPendingFailure();
    }

    /// See [Replica#restartInNextEpoch].
    void restartInNextEpoch(long offset) {
        restartOffset = offset;
    }

    /// Runs between two roles, because a leader's state machine assumes that its log only grows.
    private void maybeRestartLog(PartitionImage image) {
        long offset = restartOffset;
        restartOffset = -1;
        if (offset >= 0
                && image.leader() == context.nodeId()
                && logHandle.isOpen()
                && offset > logHandle.log().logEndOffset()) {
            logHandle.truncateFullyAndStartAt(offset);
            highWatermark.updateAsFollower(offset);
        }
    }

    private void notifyRoleChanged(ReplicaRole previous) {
        if (logHandle.isOpen()) {
            logHandle.log().setOnlyCopy(isLastCopy());
        }
        listener.onRoleChanged(previous.isLeader());
    }

    /// Returns true if no other replica can lead: this is the only replica, or it leads despite
    /// corruption.
    boolean isLastCopy() {
        return role instanceof ReplicaRole.SoleReplica
                || (role.isLeader() && logHandle.corruption() != null);
    }

    private boolean continuesIn(ReplicaRole previous, PartitionImage image) {
        return switch (previous) {
            case ReplicaRole.Offline _ -> false;
            case ReplicaRole.SoleReplica(var epoch, _, _) ->
                    isSoleReplica(image) && image.leaderEpoch() == epoch;
            case LeaderRole leader ->
                    image.leader() == context.nodeId()
                            && image.leaderEpoch() == leader.leaderEpoch()
                            && !isSoleReplica(image);
            case FollowerRole follower -> image.leader() == follower.leaderId();
        };
    }

    private ReplicaRole createRole(PartitionView next, boolean isUrgent) {
        var image = next.image();
        if (!failureHandler.mustStayOffline(image) || image.leader() == context.nodeId()) {
            comparisons.maybeReplaceMissingLog(image);
        }
        if (logHandle.isMissing() || comparisons.mustAwaitElection(image)) {
            return new ReplicaRole.Offline(image.leaderEpoch());
        }
        if (next.truncation() != null) {
            repairBeforeRewind(image);
            return new ReplicaRole.Offline(image.leaderEpoch());
        }
        if (isSoleReplica(image)) {
            if (logHandle.isOpen()) {
                logHandle.runGuarded(
                        () -> TierAlignment.align(next.tier(), logHandle, highWatermark));
            }
            return soleReplica(image);
        }
        if (image.leader() == PartitionImage.NO_LEADER
                || !context.peers().isNodeRegistered()
                || failureHandler.mustStayOffline(image)) {
            return new ReplicaRole.Offline(image.leaderEpoch());
        }
        if (image.leader() == context.nodeId()
                ? !isUrgent && !logHandle.isOpen() && logHandle.isOpeningAsync()
                : logHandle.isOpeningAsync()) {
            return new ReplicaRole.Offline(image.leaderEpoch()); // Requests wait for the log.
        }
        try {
            logHandle.log(); // Corruption is known only once the log is open.
            if (failureHandler.mustStayOffline(image)
                    || failureHandler.mayHaveStaleAcks(image)
                    || comparisons.mustAwaitElection(image)) {
                return new ReplicaRole.Offline(image.leaderEpoch());
            }
            if (image.leader() == context.nodeId()) {
                comparisons.applyMissedDeletion(image, highWatermark);
                TierAlignment.align(next.tier(), logHandle, highWatermark);
                return new LeaderRole(context, logHandle, highWatermark, this, listener, image);
            }
            if (logHandle.corruption() != null) {
                // It is outside the ISR and ELR, and another node leads.
                CorruptLogRepair.repair(logHandle);
                highWatermark.onTruncated();
            }
            return new FollowerRole(context, logHandle, highWatermark, this, listener, image);
        } catch (KafkaStorageException e) {
            // This repeats on every tick. The failure itself was logged when it occurred.
            LOGGER.atDebug()
                    .addKeyValue("partition", context)
                    .setCause(e)
                    .log("replica is offline: log is unavailable");
            return new ReplicaRole.Offline(image.leaderEpoch());
        }
    }

    /// Corrupt records cannot be saved. Another replica has them if this one could become a
    /// follower.
    private void repairBeforeRewind(PartitionImage image) {
        if (logHandle.corruption() != null
                && image.leader() != PartitionImage.NO_LEADER
                && image.leader() != context.nodeId()
                && !failureHandler.mustStayOffline(image)
                && logHandle.isReady()) {
            logHandle.runGuarded(() -> {
                CorruptLogRepair.repair(logHandle);
                highWatermark.onTruncated();
            });
        }
    }

    private boolean isSoleReplica(PartitionImage image) {
        return image.leader() == context.nodeId()
                && image.replicas().size() == 1
                && image.replicas().getFirst() == context.nodeId();
    }

    /// Called when the asynchronous open has finished. A role transition may have been waiting for
    /// it.
    void onAsyncOpenFinished() {
        if (stopped) {
            return;
        }
        logHandle.runGuarded(
                role instanceof ReplicaRole.Offline ? this::applyMetadata : logHandle::log);
    }

    /// Called when a flush has made more records ackable.
    void onFlushed() {
        role.onAckableEndAdvanced();
        if (!stopped && role instanceof ReplicaRole.Offline) {
            logHandle.runGuarded(() -> comparisons.update(view));
        }
    }

    /// Called when the other nodes have become available, so that this replica can lead or follow.
    void onPeersAvailable() {
        startTicks();
        if (role instanceof ReplicaRole.Offline) {
            logHandle.runGuarded(this::applyMetadata);
        }
    }

    @Override
    public void startTicks() {
        if (!isTickQueued) {
            isTickQueued = context.peers().runInNextTick(context.shard(), this::onPeriodicTick);
        }
    }

    private void onPeriodicTick() {
        try {
            if (!stopped) {
                tick();
            }
        } finally {
            isTickQueued = false;
            if (!stopped && needsTicks()) {
                startTicks();
            }
        }
    }

    private boolean needsTicks() {
        return role.needsTicks()
                || comparisons.needsTicks(view)
                || (!(role instanceof ReplicaRole.SoleReplica) && failureHandler.needsTicks());
    }

    /// Runs the periodic checks. A replica that is offline after a disk failure retries its
    /// transition.
    void tick() {
        if (isRoleDeferred || logHandle.isDetached()) {
            return;
        }
        logHandle.runGuarded(() -> {
            if (!(role instanceof ReplicaRole.Offline)) {
                role.tick();
            } else if (view.image().leader() != PartitionImage.NO_LEADER
                    || view.image().isComparingLogs()) {
                applyMetadata();
            }
            failureHandler.tick(role);
        });
    }

    @Override
    public void tickSoon() {
        tickIn(TICK_DELAY_MS_MIN);
    }

    @Override
    public void tickIn(long delayMs) {
        context.shard().schedule(Math.max(TICK_DELAY_MS_MIN, delayMs), this::tick);
    }

    /// Takes the replica offline after a log failure. A sole replica keeps its role, because it can
    /// resume without any other node once the disk is back, unless its log has disappeared.
    ///
    /// @param mayHaveLostRecords whether acknowledged records may have been lost
    void onLogFailed(boolean mayHaveLostRecords) {
        if (!(role instanceof ReplicaRole.SoleReplica) && !stopped) {
            failureHandler.onFailed(role, mayHaveLostRecords);
            goOffline();
        } else if (logHandle.isMissing() && !stopped) {
            goOffline();
        }
    }

    /// A sole replica has its role before it opens its log. If that has lost its end, the request
    /// that has opened it must neither read nor append.
    ///
    /// @throws KafkaStorageException in that case
    void onLogRecovered() {
        if (role instanceof ReplicaRole.SoleReplica
                && transitionView == null
                && comparisons.mustAwaitElection(view.image())) {
            goOffline();
            throw new KafkaStorageException(
                    "the log of %s has lost records, and waits for an election".formatted(context));
        }
    }

    /// Takes the replica offline after corruption was detected. A sole replica keeps serving the
    /// intact records.
    void onLogCorrupted() {
        if (role instanceof ReplicaRole.SoleReplica) {
            if (!comparisons.mustAwaitElection(view.image())) {
                logHandle.onCorruptionReported(); // There is no other replica to inform.
            }
        } else if (!stopped) {
            failureHandler.onCorrupted();
            goOffline();
        }
    }

    @Override
    public void onDiskFull() {
        onDiskSpaceLevel(DiskSpaceLevel.CRITICAL);
    }

    /// Handles a change of the free space level. On a full disk, a follower stops replicating and a
    /// leader resigns.
    void onDiskSpaceLevel(DiskSpaceLevel level) {
        if (stopped) {
            return;
        }
        startTicks();
        if (level == DiskSpaceLevel.CRITICAL && role instanceof FollowerRole) {
            goOffline();
        } else if (level != DiskSpaceLevel.CRITICAL && role instanceof ReplicaRole.Offline) {
            logHandle.runGuarded(this::applyMetadata);
        } else {
            failureHandler.tick(role);
        }
    }

    private void goOffline() {
        startTicks();
        if (transitionView != null) {
            return; // The transition in progress takes the failure into account.
        }
        var previous = role;
        previous.stop();
        role = new ReplicaRole.Offline(previous.leaderEpoch());
        notifyRoleChanged(previous);
        failureHandler.tick(role);
    }

    /// Ends the current role permanently, because the replica was removed from this node.
    void stop() {
        role.stop();
        role = new ReplicaRole.Offline(role.leaderEpoch());
        stopped = true;
    }
}
