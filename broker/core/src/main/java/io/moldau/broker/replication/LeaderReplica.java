package io.moldau.broker.replication;

import static io.moldau.env.Invariant.check;

import io.moldau.broker.replication.LeaderEffect.Accept;
import io.moldau.broker.replication.LeaderEffect.HighWatermark;
import io.moldau.broker.replication.LeaderEffect.ProposeIsr;
import io.moldau.broker.replication.LeaderEffect.Reject;
import io.moldau.broker.replication.LeaderEffect.Truncate;
import io.moldau.broker.replication.LeaderEvent.Acknowledged;
import io.moldau.broker.replication.LeaderEvent.Appended;
import io.moldau.broker.replication.LeaderEvent.FollowerDisconnected;
import io.moldau.broker.replication.LeaderEvent.FollowerOpened;
import io.moldau.broker.replication.LeaderEvent.IsrProposalResult;
import io.moldau.broker.replication.LeaderEvent.MetadataChanged;
import io.moldau.broker.replication.LeaderEvent.Tick;
import io.moldau.log.EpochEnd;
import io.moldau.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The state machine of a partition leader for one leader epoch.
///
/// The high watermark passes a record once every replica in the maximal ISR has it, that is, every
/// current or proposed ISR member. Nothing is committed while the ISR is smaller than
/// `min.insync.replicas`.
///
/// The epoch must be started in the log first; see [io.moldau.log.PartitionLog#startEpoch]. The
/// first event must be [MetadataChanged], which supplies the node epochs. The next leader epoch
/// ends this instance even if the leader stays the same, and a new instance replaces it.
///
/// See KIP-101, KIP-279 and KIP-320 (leader epochs) and KIP-966 (`min.insync.replicas`).
public class LeaderReplica {
    private static final List<LeaderEffect> NO_EFFECTS = List.of();

    final ReplicaLog log;
    private final int nodeId;
    private final int leaderEpoch;
    private final long epochStartOffset;
    private final ReplicationSettings settings;
    private final long epochStartMs;
    private final IsrTracker isrTracker;

    private FollowerProgress[] followers = {};
    private long highWatermark;
    private long lastEndOffset;
    private long lastDiskDelayMs;
    private long lastShardDelayMs;
    private boolean resigned;
    private boolean isIdle;

    public LeaderReplica(
            int nodeId,
            PartitionImage image,
            ReplicaLog log,
            ReplicationSettings settings,
            long nowMs) {
        check(
                log.latestEpoch() == image.leaderEpoch(),
                "the log's latest epoch %s differs from leader epoch %s",
                log.latestEpoch(),
                image.leaderEpoch());
        this.nodeId = nodeId;
        this.log = log;
        this.settings = settings;
        this.epochStartMs = nowMs;
        leaderEpoch = image.leaderEpoch();
        epochStartOffset = Math.max(0, log.endOffsetFor(leaderEpoch - 1).endOffset());
        highWatermark = log.highWatermark();
        lastEndOffset = log.logEndOffset();
        lastDiskDelayMs = log.diskDelayMs();
        lastShardDelayMs = log.shardDelayMs();
        isrTracker = new IsrTracker(nodeId, settings, image);
        followers = followersOf(image, new ArrayList<>());
    }

    /// Handles one event. The caller performs the effects in order.
    public List<LeaderEffect> step(LeaderEvent event, long nowMs) {
        if (resigned) {
            return event instanceof FollowerOpened opened
                    ? List.of(reject(opened, Errors.NOT_LEADER_OR_FOLLOWER))
                    : NO_EFFECTS;
        }
        if (isIdle) {
            endIdleTime(nowMs);
        }
        return switch (event) {
            case Appended() -> onAppended(nowMs);
            case Acknowledged acknowledged -> onAcknowledged(acknowledged, nowMs);
            case FollowerOpened opened -> onOpened(opened, nowMs);
            case FollowerDisconnected(var node, var session) -> onDisconnected(node, session);
            case MetadataChanged changed -> onMetadata(changed, nowMs);
            case IsrProposalResult(var id, var accepted) -> onProposalResult(id, accepted, nowMs);
            case Tick() -> onTick(nowMs);
        };
    }

    /// Returns false if no [Tick] can have an effect before the next other event.
    public boolean needsTicks() {
        return !isIdle && !resigned;
    }

    private List<LeaderEffect> onTick(long nowMs) {
        var effects = withHighWatermark(maybeProposeIsr(nowMs));
        isIdle = !isrTracker.hasOpenProposal();
        for (var follower : followers) {
            isIdle &= follower.isSettled(log.logEndOffset());
        }
        return effects;
    }

    /// The followers in the ISR were caught up until now, although no tick has recorded it.
    private void endIdleTime(long nowMs) {
        isIdle = false;
        lastDiskDelayMs = log.diskDelayMs();
        lastShardDelayMs = log.shardDelayMs();
        for (var follower : followers) {
            if (follower.inIsr()) {
                follower.onCaughtUp(nowMs);
            }
        }
    }

    private List<LeaderEffect> onAppended(long nowMs) {
        for (var follower : followers) {
            follower.onLeaderAppended(lastEndOffset, nowMs);
        }
        long end = log.logEndOffset();
        check(
                end >= lastEndOffset,
                "the leader's log end offset decreased from %s to %s",
                lastEndOffset,
                end);
        lastEndOffset = end;
        return withHighWatermark(null);
    }

    private List<LeaderEffect> onAcknowledged(Acknowledged event, long nowMs) {
        var follower = follower(event.node());
        if (follower == null || !isCurrent(follower, event.session())) {
            return NO_EFFECTS;
        }
        long end = log.logEndOffset();
        follower.updateLogStartOffset(event.logStartOffset());
        follower.onAcknowledged(Math.min(event.logEndOffset(), end), end, nowMs);
        return withHighWatermark(follower.maybeInIsr() ? null : maybeProposeIsr(nowMs));
    }

    /// Returns true if `session` is the follower's accepted session. Acknowledgements from an
    /// earlier session do not apply to the current one.
    boolean isCurrent(FollowerProgress follower, long session) {
        return follower.isAccepted(session);
    }

    private List<LeaderEffect> onOpened(FollowerOpened event, long nowMs) {
        if (!hasCurrentEpoch(event)) {
            return List.of(
                    reject(
                            event,
                            event.leaderEpoch() < leaderEpoch
                                    ? Errors.FENCED_LEADER_EPOCH
                                    : Errors.UNKNOWN_LEADER_EPOCH));
        }
        var follower = follower(event.node());
        if (follower == null) {
            return List.of(reject(event, Errors.REPLICA_NOT_AVAILABLE));
        }
        if (event.nodeEpoch() < follower.nodeEpoch() || isrTracker.isStale(event)) {
            return List.of(reject(event, Errors.STALE_BROKER_EPOCH));
        }
        follower.onOpened(event.nodeEpoch(), event.session());
        var divergence =
                divergence(
                        event.fetchOffset(),
                        event.lastFetchedEpoch(),
                        follower.maybeInIsr() || isrTracker.isInElr(event.node()));
        if (divergence != null) {
            return List.of(
                    new Truncate(
                            event.node(),
                            event.session(),
                            divergence.epoch(),
                            divergence.endOffset()));
        }
        long from =
                event.fetchOffset() < log.logStartOffset()
                        ? firstBatchOffset()
                        : event.fetchOffset();
        check(
                from <= log.logEndOffset(),
                "follower's first offset %s exceeds log end offset %s",
                from,
                log.logEndOffset());
        follower.onAccepted(from);
        var accept = new Accept(event.node(), event.session(), from);
        return withHighWatermark(
                accept, follower.isMissingCommitted(highWatermark) ? maybeProposeIsr(nowMs) : null);
    }

    /// Returns the base offset of the batch that contains the log start offset. Replication copies
    /// whole batches, so a new replica starts there.
    private long firstBatchOffset() {
        return log.batchStart(log.logStartOffset());
    }

    boolean hasCurrentEpoch(FollowerOpened event) {
        return event.leaderEpoch() == leaderEpoch;
    }

    /// Returns where the follower's log diverges from this log, as far as its last epoch shows, or
    /// null if it does not diverge.
    ///
    /// If all records of that epoch were deleted here, the logs cannot be compared. The follower
    /// may have uncommitted records of that epoch, above or below the log start offset, along with
    /// their producer state. It must therefore restart with an empty log. A follower that had not
    /// diverged loses only its producer state.
    ///
    /// An electable follower is exempt. Its records below the log start offset were committed, so
    /// they have not diverged, and it needs their producer state if it is elected.
    ///
    /// @param mayBeElected whether the follower is in the maximal ISR or the ELR
    @Nullable EpochEnd divergence(long fetchOffset, int lastFetchedEpoch, boolean mayBeElected) {
        long end = log.logEndOffset();
        long start = log.logStartOffset();
        if (fetchOffset < start) { // The follower restarts with an empty log in any case.
            long first = firstBatchOffset();
            boolean isFresh = fetchOffset == first && lastFetchedEpoch < 0;
            return fetchOffset < first || isFresh ? null : new EpochEnd(-1, first);
        }
        if (lastFetchedEpoch < 0) {
            return fetchOffset > end
                    ? new EpochEnd(log.latestEpoch(), end)
                    : emptyLogDivergence(fetchOffset);
        }
        var localEnd = log.endOffsetFor(lastFetchedEpoch);
        if (localEnd.endOffset() < 0) {
            return new EpochEnd(log.latestEpoch(), end);
        }
        boolean comparable = localEnd.endOffset() > start || lastFetchedEpoch == log.latestEpoch();
        if (start > 0 && !comparable && !mayBeElected) {
            return new EpochEnd(-1, firstBatchOffset());
        }
        return localEnd.epoch() < lastFetchedEpoch || localEnd.endOffset() < fetchOffset
                ? localEnd
                : null;
    }

    /// Checks the position of an empty follower log. If it is inside a batch, the follower could
    /// not append that batch, so it must restart at the batch's base offset.
    private @Nullable EpochEnd emptyLogDivergence(long offset) {
        long first = log.batchStart(offset);
        return first < offset ? new EpochEnd(-1, first) : null;
    }

    private Reject reject(FollowerOpened event, Errors error) {
        return new Reject(event.node(), event.session(), error, leaderEpoch);
    }

    private List<LeaderEffect> onDisconnected(int node, long session) {
        var follower = follower(node);
        if (follower != null && follower.session() == session) {
            follower.onDisconnected();
        }
        return NO_EFFECTS;
    }

    private List<LeaderEffect> onMetadata(MetadataChanged event, long nowMs) {
        var image = event.image();
        if (image.leaderEpoch() < leaderEpoch) {
            return NO_EFFECTS;
        }
        if (image.leaderEpoch() > leaderEpoch || image.leader() != nodeId) {
            resigned = true;
            return NO_EFFECTS;
        }
        var effects = new ArrayList<LeaderEffect>(2);
        isrTracker.updateNodes(event.nodes(), event.minIsr());
        if (isrTracker.onImage(image)) {
            followers = followersOf(image, effects);
        }
        addProposalAndHighWatermark(effects, maybeProposeIsr(nowMs));
        return effects;
    }

    /// Builds the follower list for a new image. Existing followers keep their progress, and
    /// removed replicas get a rejection.
    private FollowerProgress[] followersOf(PartitionImage image, List<LeaderEffect> effects) {
        var current = new ArrayList<FollowerProgress>();
        for (int node : image.replicas()) {
            if (node != nodeId) {
                var existing = follower(node);
                boolean isMember = image.isr().contains(node);
                var follower = existing != null ? existing : newFollower(node, isMember);
                follower.onMembership(isMember);
                current.add(follower);
            }
        }
        for (var follower : followers) {
            if (!current.contains(follower) && follower.session() != FollowerProgress.NO_SESSION) {
                effects.add(
                        new Reject(
                                follower.node,
                                follower.session(),
                                Errors.REPLICA_NOT_AVAILABLE,
                                leaderEpoch));
            }
        }
        return current.toArray(FollowerProgress[]::new);
    }

    /// A follower that is in the ISR at the start of the epoch gets the full lag time to connect.
    private FollowerProgress newFollower(int node, boolean isMember) {
        return new FollowerProgress(
                node, isMember ? epochStartMs : epochStartMs - settings.lagTimeMaxMs() - 1);
    }

    private List<LeaderEffect> onProposalResult(long proposalId, boolean accepted, long nowMs) {
        isrTracker.onProposalResult(proposalId, accepted, nowMs);
        return withHighWatermark(maybeProposeIsr(nowMs));
    }

    private @Nullable ProposeIsr maybeProposeIsr(long nowMs) {
        excludeOwnDelay(nowMs);
        return isrTracker.maybePropose(this, followers, nowMs);
    }

    /// A leader that waits for its disk neither sends records nor reads acknowledgements. If it
    /// removed its followers for that, no replica could succeed it. Such time therefore counts only
    /// a quarter as their lag, which still removes a follower that has stopped. The time for which
    /// the leader's shard is late does not count at all.
    private void excludeOwnDelay(long nowMs) {
        long diskDelayMs = log.diskDelayMs();
        long shardDelayMs = log.shardDelayMs();
        long delayMs =
                Math.max((diskDelayMs - lastDiskDelayMs) * 3 / 4, shardDelayMs - lastShardDelayMs);
        lastDiskDelayMs = diskDelayMs;
        lastShardDelayMs = shardDelayMs;
        for (var follower : followers) {
            if (delayMs > 0 && follower.inIsr()) {
                follower.excludeFromLag(delayMs, nowMs);
            }
        }
    }

    boolean staysInSync(FollowerProgress follower, long nowMs) {
        return !follower.isMissingCommitted(highWatermark) && keepsUp(follower, nowMs);
    }

    boolean keepsUp(FollowerProgress follower, long nowMs) {
        return !follower.isLagging(log.logEndOffset(), settings.lagTimeMaxMs(), nowMs);
    }

    /// Returns true if the follower's progress belongs to the incarnation with `nodeEpoch`. A
    /// restarted node may have lost records that its previous incarnation acknowledged (KIP-903).
    boolean isSameIncarnation(FollowerProgress follower, long nodeEpoch) {
        return follower.nodeEpoch() == nodeEpoch;
    }

    /// Returns true if the follower may join the ISR. It must have all committed records. This
    /// leader may not know yet what earlier leaders committed, but all of that is below the start
    /// offset of this epoch. The follower must also have no deleted records, which it would bring
    /// back if elected.
    boolean mayJoin(FollowerProgress follower) {
        return follower.isAccepted()
                && follower.logEndOffset() >= highWatermark
                && follower.logEndOffset() >= epochStartOffset
                && follower.logStartOffset() >= log.deletedUpTo();
    }

    private List<LeaderEffect> withHighWatermark(@Nullable ProposeIsr proposal) {
        boolean raised = maybeIncrementHighWatermark();
        if (!raised) {
            return proposal == null ? NO_EFFECTS : List.of(proposal);
        }
        var watermark = new HighWatermark(highWatermark);
        return proposal == null ? List.of(watermark) : List.of(proposal, watermark);
    }

    private List<LeaderEffect> withHighWatermark(Accept accept, @Nullable ProposeIsr proposal) {
        var effects = new ArrayList<LeaderEffect>(3);
        effects.add(accept);
        addProposalAndHighWatermark(effects, proposal);
        return effects;
    }

    private void addProposalAndHighWatermark(
            List<LeaderEffect> effects, @Nullable ProposeIsr proposal) {
        if (proposal != null) {
            effects.add(proposal);
        }
        if (maybeIncrementHighWatermark()) {
            effects.add(new HighWatermark(highWatermark));
        }
    }

    private boolean maybeIncrementHighWatermark() {
        long committed = committedOffset();
        if (committed <= highWatermark) {
            return false;
        }
        highWatermark = committed;
        return true;
    }

    /// Returns the offset below which every replica that could succeed this leader has all records.
    private long committedOffset() {
        return hasMinIsr() && !needsConfirmation()
                ? Math.min(log.ackableEndOffset(), followersEndOffset())
                : highWatermark;
    }

    /// Returns the offset below which every follower in the maximal ISR has all records, or
    /// [Long#MAX_VALUE] if there is none.
    public long followersEndOffset() {
        long minimum = Long.MAX_VALUE;
        for (var follower : followers) {
            if (isRequiredForCommit(follower)) {
                minimum = Math.min(minimum, follower.logEndOffset());
            }
        }
        return minimum;
    }

    /// Returns true if the ISR is large enough to commit. Below `min.insync.replicas`, the leader
    /// could otherwise commit a record that the ELR members, which remain electable, do not have.
    boolean hasMinIsr() {
        return isrTracker.hasMinIsr();
    }

    boolean needsConfirmation() {
        return isrTracker.needsConfirmation();
    }

    boolean isRequiredForCommit(FollowerProgress follower) {
        return follower.maybeInIsr();
    }

    /// Returns true if `offset` is within the log range that the node last reported. Retention may
    /// have deleted more there than on the leader.
    public boolean canServeOffset(int node, long offset) {
        var follower = follower(node);
        return follower != null
                && follower.logStartOffset() != FollowerProgress.UNKNOWN
                && follower.logStartOffset() <= offset
                && offset <= follower.logEndOffset();
    }

    /// Returns the offset below which every assigned follower has acknowledged all records since it
    /// last opened the partition, whether it is in sync or not.
    public long replicatedEndOffset() {
        long minimum = Long.MAX_VALUE;
        for (var follower : followers) {
            minimum = Math.min(minimum, Math.max(0, follower.logEndOffset()));
        }
        return minimum;
    }

    /// Returns true if every follower that may be elected has acknowledged in this leader epoch.
    /// Until then, one may have uncommitted records of an earlier leader that this log lacks.
    public boolean haveSuccessorsTruncated() {
        for (var follower : followers) {
            if (mayBeElected(follower.node)
                    && follower.logEndOffset() == FollowerProgress.UNKNOWN) {
                return false;
            }
        }
        return true;
    }

    /// Returns true while an ISR change that this leader has proposed may still be committed.
    public boolean hasOpenProposal() {
        return isrTracker.hasOpenProposal();
    }

    /// Returns true if commits wait for the node, because it is in the maximal ISR.
    public boolean isAwaited(int node) {
        var follower = follower(node);
        return follower != null && follower.maybeInIsr();
    }

    /// Returns true if the node could be the next leader, because it is in the maximal ISR or the
    /// ELR, or has left them with a possible loss and could win a comparison of logs.
    public boolean mayBeElected(int node) {
        var follower = follower(node);
        return (follower != null && follower.maybeInIsr())
                || isrTracker.isInElr(node)
                || isrTracker.isComparisonMember(node);
    }

    private @Nullable FollowerProgress follower(int node) {
        for (var follower : followers) {
            if (follower.node == node) {
                return follower;
            }
        }
        return null;
    }

    public long highWatermark() {
        return highWatermark;
    }

    public int leaderEpoch() {
        return leaderEpoch;
    }

    /// Returns the log end offset at the start of this leader epoch.
    public long epochStartOffset() {
        return epochStartOffset;
    }
}
