package io.moldau.broker.replica;

import com.google.protobuf.ByteString;
import io.moldau.broker.replication.LeaderEffect;
import io.moldau.broker.replication.LeaderEvent;
import io.moldau.broker.replication.LeaderReplica;
import io.moldau.broker.replication.stream.FollowerCursor;
import io.moldau.broker.replication.stream.FrameBuilder;
import io.moldau.broker.replication.stream.ReadRecords;
import io.moldau.env.RepetitionLimiter;
import io.moldau.log.PartitionLog;
import io.moldau.log.SalvageReader;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.proto.replication.Update;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The role of the leader of a replicated partition, for one leader epoch. Feeds events to
/// [LeaderReplica] and performs its effects.
final class LeaderRole implements ReplicaRole {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderRole.class);

    private static final long VERIFY_INTERVAL_MS = 1_000;
    private static final int VERIFY_BYTES = 256 * 1024;
    private static final long REPLICA_WAIT_TIMEOUT_MS = 60_000;
    private static final long REPLICA_WAIT_RETRY_MS = 1_000;
    private static final int PREFETCHED_FRAMES = 4;

    private final ReplicaContext context;
    private final ReplicaLogHandle logHandle;
    private final HighWatermarkTracker highWatermark;
    private final RoleOwner owner;
    private final ReplicaListener listener;
    private final LeaderReplica stateMachine;
    private final List<FollowerCursor> followers = new ArrayList<>(4);
    private final List<FollowerCursor> prefetching = new ArrayList<>();
    // Only for a corrupt log.
    private final Map<FollowerCursor, SalvageReader> salvageReaders = new HashMap<>();
    private final FollowerThrottles throttles;
    private final SharedRead sharedRead;
    private final long startedAtMs;
    private long verifiedAtMs;

    private boolean ended;

    /// Starts the leader epoch in the log, which must be open.
    ///
    /// @throws org.apache.kafka.common.errors.KafkaStorageException if the log is unavailable
    LeaderRole(
            ReplicaContext context,
            ReplicaLogHandle logHandle,
            HighWatermarkTracker highWatermark,
            RoleOwner owner,
            ReplicaListener listener,
            PartitionImage image) {
        this.context = context;
        this.logHandle = logHandle;
        this.highWatermark = highWatermark;
        this.owner = owner;
        this.listener = listener;
        this.throttles = new FollowerThrottles(context, logHandle, owner);
        this.sharedRead = new SharedRead(context.shard());
        var log = logHandle.log();
        log.startEpoch(image.leaderEpoch());
        highWatermark.storeInLog();
        var peers = context.peers();
        this.stateMachine =
                peers.stateMachineFactory()
                        .leader(
                                context.nodeId(),
                                image,
                                new ReplicaLogView(context, logHandle, owner),
                                peers.settings(),
                                context.nowMs());
        this.startedAtMs = context.nowMs();
        this.verifiedAtMs = startedAtMs - VERIFY_INTERVAL_MS;
    }

    @Override
    public int leaderEpoch() {
        return stateMachine.leaderEpoch();
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    /// Returns true once the high watermark has reached the start of this epoch, and so covers
    /// everything that earlier leaders committed. Until then the latest offset is not reported to
    /// consumers (KIP-207).
    boolean isHighWatermarkCurrent() {
        return stateMachine.highWatermark() >= stateMachine.epochStartOffset();
    }

    @Override
    public void onAckableEndAdvanced() {
        run(LeaderEvent.Appended.EVENT);
        push();
    }

    /// Schedules a frame for every accepted follower that has not been sent the whole log.
    private void push() {
        long end = logHandle.log().logEndOffset();
        for (int i = 0; i < followers.size(); i++) {
            var follower = followers.get(i);
            if (follower.isAccepted() && follower.nextOffset() < end) {
                follower.scheduleSend();
            }
        }
    }

    @Override
    public void start(PartitionView view) {
        LOGGER.atDebug()
                .addKeyValue("partition", context)
                .addKeyValue("leaderEpoch", leaderEpoch())
                .addKeyValue("startOffset", stateMachine.epochStartOffset())
                .log("leading");
        onMetadata(view);
    }

    @Override
    public void onMetadata(PartitionView view) {
        throttles.onMetadata();
        run(new LeaderEvent.MetadataChanged(view.image(), view.nodes(), view.minIsr()));
        if (view.isUnderMinIsr()) {
            listener.onUnderMinIsr();
        }
        listener.onFollowersChanged();
    }

    @Override
    public void tick() {
        run(LeaderEvent.Tick.EVENT);
    }

    @Override
    public boolean needsTicks() {
        return stateMachine.needsTicks();
    }

    void onOpened(
            FollowerCursor follower, int leaderEpoch, long fetchOffset, int lastFetchedEpoch) {
        followers.removeIf(other -> other.nodeId() == follower.nodeId());
        followers.add(follower);
        run(
                new LeaderEvent.FollowerOpened(
                        follower.nodeId(),
                        follower.nodeEpoch(),
                        follower.session(),
                        leaderEpoch,
                        fetchOffset,
                        lastFetchedEpoch));
    }

    /// See [Replica#mayHaveCompactedCopy].
    boolean mayHaveCompactedFollower() {
        return !owner.view().image().replicas().stream()
                .allMatch(id ->
                        id == context.nodeId()
                                || followers.stream()
                                        .anyMatch(each ->
                                                each.nodeId() == id && each.isUncompacted()));
    }

    void onAcknowledged(FollowerCursor follower, long logEndOffset) {
        run(
                new LeaderEvent.Acknowledged(
                        follower.nodeId(),
                        follower.session(),
                        logEndOffset,
                        follower.logStartOffset()));
        listener.onFollowersChanged();
    }

    /// Verifies the local log after a follower has reported invalid records at `offset`, because
    /// the leader does not verify checksums when it reads records for replication. The check runs
    /// at most once a second, since a follower with faulty memory may report indefinitely.
    void onInvalidRecordsReported(FollowerCursor follower, long offset) {
        long nowMs = context.nowMs();
        var knownCorruption = logHandle.corruption();
        boolean isKnown = knownCorruption != null && knownCorruption.fromOffset() <= offset;
        if (isKnown || nowMs - verifiedAtMs < VERIFY_INTERVAL_MS) {
            return;
        }
        verifiedAtMs = nowMs;
        var corruption = logHandle.log().findCorruptionNear(offset, VERIFY_BYTES);
        if (corruption != null) {
            logHandle.onCorruption(corruption, false);
            return;
        }
        RepetitionLimiter.atWarn(
                        LOGGER,
                        "follower rejected records that are intact on the leader",
                        context.toString())
                .addKeyValue("partition", context)
                .addKeyValue("follower", follower.nodeId())
                .addKeyValue("offset", offset)
                .log();
    }

    boolean hasOpenProposal() {
        return stateMachine.hasOpenProposal();
    }

    /// See [Replica#mayReadAt].
    boolean mayReadAt(int node, long offset) {
        return stateMachine.canServeOffset(node, offset);
    }

    /// See [Replica#replicatedEndOffset].
    long replicatedEndOffset() {
        return stateMachine.replicatedEndOffset();
    }

    /// See [Replica#followersEndOffset].
    long followersEndOffset() {
        return stateMachine.followersEndOffset();
    }

    boolean haveSuccessorsTruncated() {
        return stateMachine.haveSuccessorsTruncated();
    }

    /// See [Replica#lowWatermark].
    long lowWatermark() {
        return Math.min(logHandle.durableStartOffset(), followersLowWatermark());
    }

    long followersLowWatermark() {
        long minimum = Long.MAX_VALUE;
        for (int node : owner.view().image().replicas()) {
            // Any electable replica that still has the records would bring them back.
            if (node != context.nodeId() && stateMachine.mayBeElected(node)) {
                minimum = Math.min(minimum, logStartOf(node));
            }
        }
        return minimum;
    }

    private long logStartOf(int node) {
        for (var follower : followers) {
            if (follower.nodeId() == node) {
                return follower.logStartOffset();
            }
        }
        return -1;
    }

    void onDisconnected(FollowerCursor follower) {
        followers.remove(follower);
        salvageReaders.remove(follower);
        throttles.onDisconnected(follower);
        run(new LeaderEvent.FollowerDisconnected(follower.nodeId(), follower.session()));
    }

    /// Propagates a new log start offset to the followers.
    void onLogStartAdvanced() {
        followers.forEach(FollowerCursor::scheduleDelayedSend);
    }

    private void run(LeaderEvent event) {
        owner.startTicks();
        for (var effect : stateMachine.step(event, context.nowMs())) {
            perform(effect);
        }
    }

    private void perform(LeaderEffect effect) {
        switch (effect) {
            case LeaderEffect.Accept(var node, var session, var fromOffset) -> {
                var follower = follower(node, session);
                if (follower != null) {
                    accept(follower, fromOffset);
                }
            }
            case LeaderEffect.Truncate(var node, var session, var epoch, var endOffset) -> {
                var follower = follower(node, session);
                if (follower != null) {
                    follower.diverge(epoch, endOffset);
                }
            }
            case LeaderEffect.Reject(var node, var session, var error, var epoch) -> {
                var follower = follower(node, session);
                if (follower != null) {
                    follower.reject(error, epoch);
                }
            }
            case LeaderEffect.HighWatermark(var offset) -> {
                highWatermark.raise(offset, leaderEpoch());
                followers.forEach(FollowerCursor::scheduleDelayedSend);
            }
            case LeaderEffect.ProposeIsr proposal -> propose(proposal);
        }
    }

    /// With a short local retention, a producer may retry a batch that only the object store has.
    private void accept(FollowerCursor follower, long offset) {
        var log = logHandle.log();
        if (owner.view().tier() == null
                || offset == 0
                || offset > log.logStartOffset()
                || logHandle.corruption() != null) {
            follower.accept(offset, ByteString.EMPTY);
            return;
        }
        var parts = new ProducerStateParts(logHandle, offset, context.clock());
        follower.accept(offset, ByteString.copyFrom(parts.next()));
        follower.sendFirst(parts);
    }

    private @Nullable FollowerCursor follower(int node, long session) {
        for (var follower : followers) {
            if (follower.nodeId() == node && follower.session() == session) {
                return follower;
            }
        }
        return null;
    }

    private void propose(LeaderEffect.ProposeIsr proposal) {
        // Log expansions at debug level: they are harmless, and occur for thousands of partitions
        // at once.
        boolean shrinks = proposal.isr().size() < owner.view().image().isr().size();
        LOGGER.atLevel(shrinks ? Level.INFO : Level.DEBUG)
                .addKeyValue("partition", context)
                .addKeyValue("leaderEpoch", proposal.leaderEpoch())
                .addKeyValue("isr", proposal.isr())
                .log("proposing ISR change");
        var command =
                new AlterPartition(
                        context.topicId(),
                        context.name().partition(),
                        proposal.leaderEpoch(),
                        proposal.partitionEpoch(),
                        proposal.isr());
        if (owner.view().image().reassigning()) {
            // A proposed replica is required for commits, so it must not wait for the throttle.
            followers.forEach(follower -> follower.setLowPriority(isMoving(follower)));
            push();
        }
        long id = proposal.proposalId();
        var _ =
                context.peers()
                        .alterPartition(command)
                        .whenComplete((outcome, failure) ->
                                context.shard()
                                        .offer(() -> onProposalResult(id, outcome, failure)));
    }

    /// Handles the result of an ISR proposal. For an accepted proposal, the updated metadata
    /// arrives before the result.
    private void onProposalResult(long proposalId, Outcome outcome, Throwable failure) {
        boolean accepted = failure == null && outcome instanceof Outcome.Accepted;
        if (ended) {
            return;
        }
        if (logHandle.isDetached()) {
            logHandle.whenAttached(() -> onProposalResult(proposalId, outcome, failure));
            return;
        }
        if (!accepted) {
            LOGGER.atInfo()
                    .addKeyValue("partition", context)
                    .addKeyValue("outcome", failure == null ? outcome : failure.getMessage())
                    .log("ISR change failed");
            owner.tickSoon();
        }
        logHandle.runGuarded(() -> run(new LeaderEvent.IsrProposalResult(proposalId, accepted)));
    }

    /// See [io.moldau.broker.replication.stream.LeaderPartition#fill].
    void fill(FollowerCursor follower, FrameBuilder frame) {
        var log = logHandle.log();
        long end = log.logEndOffset();
        long start = log.logStartOffset();
        follower.setLowPriority(isMoving(follower));
        if (follower.isAccepted() && isDeleted(log, follower.nextOffset())) {
            // Retention has deleted the follower's next offset, so the follower must truncate fully
            // and restart.
            follower.reject(Errors.OFFSET_OUT_OF_RANGE, leaderEpoch());
        } else if (follower.fillProducerState(frame)) {
            return;
        } else if (follower.isAccepted()
                && follower.nextOffset() < end
                && throttles.check(follower)
                && checkCached(follower)) {
            if (logHandle.corruption() == null
                    ? fill(follower, frame, log)
                    : fillFromCorruptLog(follower, frame, log)) {
                return;
            }
        }
        if (follower.hasUpdate(stateMachine.highWatermark(), start)) {
            frame.add(nextUpdate(follower, log));
        }
    }

    private static boolean isDeleted(PartitionLog log, long offset) {
        long start = log.logStartOffset();
        return offset < start && offset < log.batchStart(start);
    }

    /// Adds the follower's next records to the frame. Returns false if there are none.
    private boolean fill(FollowerCursor follower, FrameBuilder frame, PartitionLog log) {
        long from = follower.nextOffset();
        int bytesMax = bytesFor(follower, frame);
        var shared = sharedRead.find(from, bytesMax);
        if (shared != null) {
            add(follower, frame, log, shared);
            return true;
        }
        var batches = log.readWhole(from, bytesMax);
        if (batches == null) {
            return false;
        }
        if (!follower.maySend(batches.sizeBytes())) {
            batches.slice().release();
            return false;
        }
        var read =
                ReadRecords.of(batches, bytes -> log.scrubber().validateRead(bytes, batches, from));
        try {
            add(follower, frame, log, read);
        } finally {
            keepIfNeeded(from, read);
        }
        return true;
    }

    private void add(
            FollowerCursor follower, FrameBuilder frame, PartitionLog log, ReadRecords read) {
        frame.add(updateWithRecords(follower, log, read.nextOffset()), read);
        if (!stateMachine.isAwaited(follower.nodeId())) {
            frame.onCatchUp(read.sizeBytes());
        }
        onFilled(follower, log, read.nextOffset(), read.sizeBytes());
    }

    /// Keeps records that start at `from` if another follower needs them next, or else closes them.
    private void keepIfNeeded(long from, ReadRecords read) {
        for (int i = 0; i < followers.size(); i++) {
            if (followers.get(i).nextOffset() == from) {
                sharedRead.keep(from, read);
                return;
            }
        }
        read.close();
    }

    private Update.Builder updateWithRecords(FollowerCursor follower, PartitionLog log, long to) {
        return nextUpdate(follower, log).setRecordsFrom(follower.nextOffset()).setRecordsTo(to);
    }

    /// A corrupt leader makes no follower discard its log, which may have the only intact copy.
    private Update.Builder nextUpdate(FollowerCursor follower, PartitionLog log) {
        return follower.nextUpdate(
                        leaderEpoch(),
                        stateMachine.highWatermark(),
                        log.logStartOffset(),
                        log.logEndOffset())
                .setExpiredUpTo(logHandle.corruption() == null ? log.cleaning().expiredUpTo() : 0);
    }

    private void onFilled(FollowerCursor follower, PartitionLog log, long nextOffset, int bytes) {
        follower.sentUpTo(nextOffset);
        throttles.onSent(follower, bytes);
        listener.onBytesSent(bytes);
        if (nextOffset < log.logEndOffset()) {
            follower.scheduleSend();
        }
    }

    /// Sends the intact records of a corrupt log. This node leads despite the corruption because no
    /// other replica could, and resigns once another replica is in sync. Returns false if there was
    /// nothing to send.
    private boolean fillFromCorruptLog(
            FollowerCursor follower, FrameBuilder frame, PartitionLog log) {
        long from = follower.nextOffset();
        var chunk =
                salvageReaders
                        .computeIfAbsent(follower, _ -> log.salvageReader())
                        .read(from, bytesFor(follower, frame));
        var intact = chunk.whole();
        if (intact != null) {
            try (var read = ReadRecords.of(intact, _ -> {})) {
                frame.add(updateWithRecords(follower, log, chunk.nextOffset()), read);
            }
            onFilled(follower, log, chunk.nextOffset(), intact.sizeBytes());
            return true;
        }
        if (!maySkip(follower, log)) {
            context.shard().schedule(REPLICA_WAIT_RETRY_MS, follower::scheduleSend);
            return false;
        }
        LOGGER.atWarn()
                .addKeyValue("partition", context)
                .addKeyValue("follower", follower.nodeId())
                .addKeyValue("fromOffset", from)
                .addKeyValue("toOffset", chunk.nextOffset())
                .log("follower skips corrupt records that no other available replica has");
        frame.add(updateWithRecords(follower, log, chunk.nextOffset()), chunk.substitute());
        onFilled(follower, log, chunk.nextOffset(), 0);
        return true;
    }

    /// Returns true if the follower may get an empty batch for the corrupt records, which consumers
    /// pass without an error. Unless the topic accepts losses, that requires that they were not
    /// committed and that no replica is absent.
    ///
    /// A follower that has the records becomes the leader as soon as it is in sync, so nothing is
    /// lost.
    private boolean maySkip(FollowerCursor follower, PartitionLog log) {
        long corruptOffset = Math.max(follower.nextOffset(), logHandle.corruption().fromOffset());
        long connectedReplicas = 1 + followers.stream().filter(FollowerCursor::isAccepted).count();
        boolean isReplicaMissing = connectedReplicas < owner.view().image().replicas().size();
        if (followers.stream().anyMatch(other -> other.nextOffset() > corruptOffset)) {
            return false;
        }
        if (log.config().acceptsLoss()) {
            return !isReplicaMissing || context.nowMs() - startedAtMs >= REPLICA_WAIT_TIMEOUT_MS;
        }
        if (!isReplicaMissing && follower.nextOffset() >= stateMachine.highWatermark()) {
            return true;
        }
        RepetitionLimiter.atWarn(
                        LOGGER,
                        "follower waits at corrupt records that no available replica has intact; start the other replicas, or accept the loss with unclean.leader.election.enable=true on the topic",
                        context.toString())
                .addKeyValue("partition", context)
                .addKeyValue("follower", follower.nodeId())
                .addKeyValue("offset", follower.nextOffset())
                .log();
        return false;
    }

    /// Returns true if the follower's next records can be read without waiting for the disk.
    /// Otherwise loads them and schedules another attempt.
    private boolean checkCached(FollowerCursor follower) {
        if (prefetching.contains(follower)) {
            return false;
        }
        Runnable onLoaded =
                () -> {
                    prefetching.remove(follower);
                    follower.scheduleSend();
                };
        if (BackgroundReads.prefetch(
                logHandle,
                follower.nextOffset(),
                FrameBuilder.RECORDS_BYTES_MAX,
                PREFETCHED_FRAMES,
                onLoaded)) {
            prefetching.add(follower);
            return false;
        }
        return true;
    }

    /// Returns true if the balancer is adding the follower, and no commit waits for it.
    private boolean isMoving(FollowerCursor follower) {
        var view = owner.view();
        return view.isBalancerMove()
                && view.image().addingReplicas().contains(follower.nodeId())
                && !stateMachine.mayBeElected(follower.nodeId())
                && !view.isUnderMinIsr();
    }

    private int bytesFor(FollowerCursor follower, FrameBuilder frame) {
        return Math.min(Math.max(1, frame.remainingBytes()), throttles.chunkBytes(follower));
    }

    @Override
    public void stop() {
        ended = true;
        followers.forEach(follower ->
                follower.reject(Errors.NOT_LEADER_OR_FOLLOWER, owner.view().image().leaderEpoch()));
        followers.clear();
    }
}
