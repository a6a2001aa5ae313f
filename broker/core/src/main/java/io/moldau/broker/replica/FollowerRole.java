package io.moldau.broker.replica;

import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.replication.FollowerEffect;
import io.moldau.broker.replication.FollowerEvent;
import io.moldau.broker.replication.FollowerReplica;
import io.moldau.broker.replication.stream.FollowerPartition;
import io.moldau.broker.replication.stream.LeaderStream;
import io.moldau.broker.shard.Shard;
import io.moldau.env.RepetitionLimiter;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.LogTiering;
import io.moldau.metadata.PartitionImage;
import io.moldau.proto.replication.Accepted;
import io.moldau.proto.replication.Open;
import io.moldau.proto.replication.Update;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The role of a replica whose leader is another node. Feeds events to [FollowerReplica] and
/// performs its effects.
final class FollowerRole implements ReplicaRole, FollowerPartition {
    private static final Logger LOGGER = LoggerFactory.getLogger(FollowerRole.class);
    private static final int NO_HANDLE = -1;
    private static final long APPEND_RETRY_BACKOFF_MS = 1_000;

    private final ReplicaContext context;
    private final ReplicaLogHandle logHandle;
    private final HighWatermarkTracker highWatermark;
    private final RoleOwner owner;
    private final ReplicaListener listener;
    private final int leaderId;
    private final FollowerReplica stateMachine;
    private final TieredDiscard tieredDiscard;
    private final List<ByteBuffer> producerStateParts =
            new ArrayList<>(); // For the current handle.
    private @Nullable LeaderStream stream;
    private int handle = NO_HANDLE;
    private long expectedOffset;
    private long leaderHighWatermark;
    private long leaderStartOffset; // Committed, and 0 unless it is above this log's start.
    private long acknowledgedOffset = -1; // For the current handle.
    private List<FollowerEffect> afterTruncation = List.of();
    private boolean throttled;
    private boolean isWaitingForQuota;
    private boolean ended;

    /// The log must be open.
    ///
    /// @throws org.apache.kafka.common.errors.KafkaStorageException if the log is unavailable
    FollowerRole(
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
        this.leaderId = image.leader();
        this.tieredDiscard = new TieredDiscard(context, logHandle, owner, listener);
        highWatermark.storeInLog();
        var peers = context.peers();
        this.stateMachine =
                peers.stateMachineFactory()
                        .follower(
                                image,
                                new ReplicaLogView(context, logHandle, owner),
                                peers.settings(),
                                context.nowMs());
    }

    @Override
    public void start(PartitionView view) {
        throttled = isThrottled();
        context.peers().follow(leaderId, this);
    }

    boolean isOpening() {
        return stateMachine.isOpening();
    }

    long leaderHighWatermark() {
        return leaderHighWatermark;
    }

    int leaderId() {
        return leaderId;
    }

    @Override
    public int leaderEpoch() {
        return stateMachine.leaderEpoch();
    }

    @Override
    public boolean isLeader() {
        return false;
    }

    @Override
    public Shard shard() {
        return context.shard();
    }

    @Override
    public void onConnected(LeaderStream connected) {
        if (!ended && !connected.equals(stream)) {
            stream = connected;
            handle = NO_HANDLE;
            run(new FollowerEvent.Connected(connected.session()));
        }
    }

    @Override
    public void onDisconnected(LeaderStream lost) {
        if (lost.equals(stream)) {
            stream = null;
            handle = NO_HANDLE;
            run(new FollowerEvent.Disconnected(lost.session()));
        }
    }

    @Override
    public void onUpdate(LeaderStream from, int updateHandle, Update update, ByteBuffer records) {
        if (ended || updateHandle != handle || !from.equals(stream)) {
            return;
        }
        if (logHandle.isDetached()) {
            suspend();
            return;
        }
        long session = from.session();
        if (update.getIsProducerState()) {
            producerStateParts.add(ByteBuffer.allocate(records.remaining()).put(records).flip());
            run(new FollowerEvent.Accepting(session));
            return;
        }
        if (restartsLog(update) && !tieredDiscard.mayProceed()) {
            reopenSoon();
            return;
        }
        switch (update.getResultCase()) {
            case ACCEPTED -> {
                expectedOffset = update.getAccepted().getFromOffset();
                run(new FollowerEvent.Accepted(session, expectedOffset));
                if (logHandle.isDetached()) {
                    return; // The partition is opened again after the truncation.
                }
                installProducerState(update.getAccepted());
            }
            case DIVERGED -> {
                var diverged = update.getDiverged();
                run(
                        new FollowerEvent.Diverged(
                                session, diverged.getEpoch(), diverged.getEndOffset()));
                return;
            }
            case REJECTED -> {
                onRejected(update.getRejected().getError(), update.getRejected().getLeaderEpoch());
                return;
            }
            case RESULT_NOT_SET -> {
                // The update carries records or only a new high watermark.
            }
        }
        leaderHighWatermark = update.getHighWatermark();
        if (records.hasRemaining() && !checkContiguous(update)) {
            return;
        }
        run(
                new FollowerEvent.Received(
                        session,
                        update.getLeaderEpoch(),
                        update.getHighWatermark(),
                        update.getLogStartOffset(),
                        update.getExpiredUpTo(),
                        records));
    }

    private boolean restartsLog(Update update) {
        return update.hasAccepted()
                ? update.getAccepted().getFromOffset() > logHandle.log().logEndOffset()
                : update.hasDiverged() && update.getDiverged().getEpoch() < 0;
    }

    private void installProducerState(Accepted accepted) {
        var state = accepted.getProducerState();
        if (!state.isEmpty() && !ended) {
            producerStateParts.add(state.asReadOnlyByteBuffer());
            logHandle.runGuarded(() ->
                    new LogTiering(logHandle.log())
                            .installProducerState(
                                    accepted.getFromOffset(),
                                    producerStateParts,
                                    context.clock().wallMs()));
        }
        producerStateParts.clear();
    }

    /// Checks that the update starts where the previous one ended, and reopens the partition if it
    /// does not. Record offsets may have gaps after compaction, but the ranges that the leader
    /// sends are contiguous.
    private boolean checkContiguous(Update update) {
        if (update.getRecordsFrom() == expectedOffset) {
            expectedOffset = update.getRecordsTo();
            return true;
        }
        LOGGER.atWarn()
                .addKeyValue("partition", context)
                .addKeyValue("expected", expectedOffset)
                .addKeyValue("received", update.getRecordsFrom())
                .log("gap in the records received from the leader; reopening the partition");
        reopenSoon();
        return false;
    }

    @Override
    public void onUpdateFailed(LeaderStream from, int updateHandle, RuntimeException cause) {
        RepetitionLimiter.atError(
                        LOGGER, "failed to append records from the leader", context.toString())
                .addKeyValue("partition", context)
                .setCause(cause)
                .log();
        if (!ended && updateHandle == handle && from.equals(stream)) {
            reopenSoon();
        }
    }

    /// Closes the current handle and schedules a new open request, which starts at the log end
    /// offset.
    private void reopenSoon() {
        closeHandle();
        backOff(leaderEpoch());
    }

    private void onRejected(int error, int leaderEpoch) {
        LOGGER.atDebug()
                .addKeyValue("partition", context)
                .addKeyValue("leader", leaderId)
                .addKeyValue("error", error)
                .log("leader rejected the follower");
        backOff(leaderEpoch);
    }

    private void backOff(int leaderEpoch) {
        run(new FollowerEvent.Fenced(stream.session(), leaderEpoch));
        owner.tickSoon();
    }

    @Override
    public void onAckableEndAdvanced() {
        run(FollowerEvent.Appended.EVENT);
    }

    @Override
    public void onMetadata(PartitionView view) {
        throttled = isThrottled();
        run(new FollowerEvent.MetadataChanged(view.image()));
    }

    private boolean isThrottled() {
        var name = context.name();
        return context.peers()
                .quotas()
                .isFollowerThrottled(name.topic(), name.partition(), context.nodeId());
    }

    @Override
    public void tick() {
        if (!isWaitingForQuota) { // A tick would reopen the partition.
            run(FollowerEvent.Tick.EVENT);
        }
    }

    @Override
    public boolean needsTicks() {
        return stateMachine.needsTicks();
    }

    private void run(FollowerEvent event) {
        if (logHandle.isDetached()) {
            logHandle.whenAttached(() -> run(event));
        } else if (!ended) {
            logHandle.runGuarded(() -> perform(stateMachine.step(event, context.nowMs())));
            if (needsTicks()) {
                owner.startTicks();
            }
        }
    }

    private void perform(List<FollowerEffect> effects) {
        // A disk failure may end the role.
        for (int i = 0; i < effects.size() && !ended; i++) {
            perform(effects.get(i));
            if (logHandle.isDetached()) {
                afterTruncation = effects.subList(i + 1, effects.size());
                return;
            }
        }
    }

    /// Nothing is acknowledged or appended before the truncation is durable.
    private void truncate(long offset, boolean isFull, long firstKept) {
        AsyncLogTruncation.start(
                logHandle, offset, isFull, firstKept, () -> perform(afterTruncation));
        suspend();
    }

    /// Stops the leader's updates while the log is detached. It sends their records again
    /// afterwards.
    private void suspend() {
        closeHandle();
        logHandle.whenAttached(() -> {
            if (stream != null && handle == NO_HANDLE) {
                run(new FollowerEvent.Connected(stream.session()));
            }
        });
    }

    private void perform(FollowerEffect effect) {
        switch (effect) {
            case FollowerEffect.Open open -> {
                leaderStartOffset = 0;
                open(open);
            }
            case FollowerEffect.Append(var records) -> append(records);
            case FollowerEffect.TruncateTo(var offset)
                    when offset <= logHandle.log().logStartOffset() && hasCommittedFrom(offset) ->
                    setAsideAndStartAt(offset);
            case FollowerEffect.TruncateFullyAndStartAt(var offset) when hasCommittedFrom(offset) ->
                    setAsideAndStartAt(offset);
            case FollowerEffect.TruncateTo(var offset) -> {
                LOGGER.atInfo()
                        .addKeyValue("partition", context)
                        .addKeyValue("offset", offset)
                        .addKeyValue("logEndOffset", logHandle.log().logEndOffset())
                        .log("truncating log to match the leader");
                truncate(offset, false, firstKept(offset));
            }
            case FollowerEffect.TruncateFullyAndStartAt(var offset) ->
                    truncate(offset, true, tieredDiscard.isConfirmed() ? firstKept(offset) : 0);
            case FollowerEffect.CopyAgainFrom(var offset) -> copyAgainFrom(offset);
            case FollowerEffect.ResumeCopyAt(var offset) -> {
                LOGGER.atInfo()
                        .addKeyValue("partition", context)
                        .addKeyValue("offset", offset)
                        .addKeyValue("logEndOffset", logHandle.log().logEndOffset())
                        .log("resuming the copy of a compacted log before its open transactions");
                truncate(offset, false, AsyncLogTruncation.NO_COPY);
            }
            case FollowerEffect.ExpiredUpTo(var offset) ->
                    logHandle.log().cleaning().storeExpiredUpTo(offset);
            case FollowerEffect.Acknowledge(var session, var logEndOffset) -> {
                if (stream != null && session == stream.session() && handle != NO_HANDLE) {
                    acknowledgedOffset = logEndOffset;
                    logHandle.storeLogStart();
                    acknowledge();
                }
            }
            case FollowerEffect.HighWatermark(var offset) -> highWatermark.updateAsFollower(offset);
            case FollowerEffect.LogStart(var offset) -> advanceLogStart(offset);
        }
    }

    private void advanceLogStart(long offset) {
        long allowed = listener.onLeaderStartAdvanced(offset);
        leaderStartOffset = allowed < offset ? offset : 0;
        if (allowed > logHandle.log().logStartOffset()) {
            logHandle.log().advanceLogStart(allowed);
        }
    }

    void followLeaderStart() {
        if (leaderStartOffset > 0 && !ended) {
            advanceLogStart(Math.min(leaderStartOffset, logHandle.log().logEndOffset()));
            logHandle.storeLogStart();
        }
    }

    private void copyAgainFrom(long offset) {
        LOGGER.atInfo()
                .addKeyValue("partition", context)
                .addKeyValue("leader", leaderId)
                .addKeyValue("logEndOffset", logHandle.log().logEndOffset())
                .log(
                        "copying the log again: the leader has removed tombstones or transaction markers"
                                + " that this replica lacks");
        truncate(offset, true, AsyncLogTruncation.NO_COPY);
    }

    private boolean hasCommittedFrom(long offset) {
        return highWatermark.offset() > Math.max(offset, logHandle.log().logStartOffset());
    }

    private long firstKept(long offset) {
        return mayHaveAcknowledgedFrom(offset) ? offset : AsyncLogTruncation.NO_COPY;
    }

    /// After a crash, the stored high watermark is seconds old. So all records count that were
    /// written before an election that may have lost some.
    private boolean mayHaveAcknowledgedFrom(long offset) {
        var log = logHandle.log();
        long first = Math.max(offset, log.logStartOffset());
        var loss = owner.view().image().possibleLoss();
        return hasCommittedFrom(offset)
                || (loss != null
                        && !loss.isRuledOut()
                        && first < log.logEndOffset()
                        && first >= loss.firstOffset()
                        && log.epochOf(first).orElse(-1) < loss.leaderEpoch());
    }

    /// Sets the log aside instead of deleting it. The leader has none of its records, for example
    /// because it was elected with an empty disk, so this may be the last copy of committed
    /// records.
    private void setAsideAndStartAt(long offset) {
        logHandle.setAsideAndStartAt(offset, "the leader's log lacks its committed records");
    }

    /// Sends the acknowledgement. A follower outside the ISR withholds it until its log start
    /// offset is durable. Otherwise it could join the ISR, become the leader and bring back deleted
    /// records.
    ///
    /// It reports this log's own start offset in a tiered partition too, because the quorum forgets
    /// its start offset when tiered storage is disabled.
    private void acknowledge() {
        long start = logHandle.durableStartOffset();
        boolean inIsr = owner.view().image().isr().contains(context.nodeId());
        if (inIsr || start >= logHandle.logStartOffset()) {
            stream.acknowledge(handle, acknowledgedOffset, start);
        }
    }

    /// Repeats the last acknowledgement after the durable log start offset has advanced.
    void onLogStartStored() {
        if (stream != null && handle != NO_HANDLE && acknowledgedOffset >= 0) {
            acknowledge();
        }
    }

    private void open(FollowerEffect.Open open) {
        if (stream == null || open.session() != stream.session()) {
            return;
        }
        closeHandle();
        acknowledgedOffset = -1;
        handle =
                stream.open(
                        this,
                        Open.newBuilder()
                                .setTopicId(LeaderStream.idOf(context.topicId()))
                                .setPartition(context.name().partition())
                                .setLeaderEpoch(open.leaderEpoch())
                                .setFetchOffset(open.fetchOffset())
                                .setLastFetchedEpoch(open.lastFetchedEpoch())
                                .setReadsProducerStateParts(true)
                                .setIsUncompacted(!logHandle.log().cleaning().hasRemovedRecords()));
    }

    private void append(ByteBuffer records) {
        if (logHandle.diskSpaceLevel() == DiskSpaceLevel.CRITICAL) {
            owner.onDiskFull();
            return;
        }
        long end = logHandle.log().logEndOffset();
        AppendResult result;
        try {
            result =
                    logHandle
                            .log()
                            .append(
                                    records,
                                    AppendMode.REPLICA,
                                    leaderEpoch(),
                                    context.clock().wallMs());
        } catch (UncheckedIOException e) {
            if (logHandle.handleAppendFailure(e)) {
                onPartialAppend(end);
                onAppendFailed(e);
            }
            return;
        }
        if (result instanceof AppendResult.Rejected rejected) {
            onInvalidRecords(rejected, end);
            return;
        }
        listener.onBytesAppended(records.remaining());
        logHandle.onAppended(records.remaining());
        run(FollowerEvent.Appended.EVENT);
        if (hasQuota()) {
            throttle(records.remaining());
        }
    }

    /// Accounts for batches that were appended before a later batch of the same update failed. They
    /// need the usual flush handling now, because no further append may follow for a long time.
    private void onPartialAppend(long endBefore) {
        if (logHandle.log().logEndOffset() > endBefore) {
            logHandle.onAppended(0);
        }
    }

    /// Handles records from the leader that fail validation. The batches before the invalid one
    /// were appended. The follower reports the offset, because the leader may not know that its own
    /// copy is corrupt.
    private void onInvalidRecords(AppendResult.Rejected rejected, long endBefore) {
        long end = logHandle.log().logEndOffset();
        RepetitionLimiter.atWarn(
                        LOGGER, "rejected invalid records from the leader", context.toString())
                .addKeyValue("partition", context)
                .addKeyValue("leader", leaderId)
                .addKeyValue("offset", end)
                .addKeyValue("reason", rejected.message())
                .log();
        onPartialAppend(endBefore);
        if (stream != null && handle != NO_HANDLE) {
            stream.reportInvalidRecords(handle, end);
        }
        reopenSoon();
    }

    /// Handles a write that failed for lack of disk space or file descriptors and left the log
    /// intact. The leader resends the records after the follower reopens the partition.
    private void onAppendFailed(UncheckedIOException cause) {
        if (logHandle.diskSpaceLevel() == DiskSpaceLevel.CRITICAL) {
            owner.onDiskFull();
            return;
        }
        RepetitionLimiter.atWarn(
                        LOGGER, "failed to append records from the leader", context.toString())
                .addKeyValue("partition", context)
                .setCause(cause)
                .log();
        closeHandle();
        if (stream != null) {
            run(new FollowerEvent.Fenced(stream.session(), leaderEpoch()));
        }
        owner.tickIn(APPEND_RETRY_BACKOFF_MS);
    }

    /// Pauses replication of this partition if the follower quota is exceeded. Records that are in
    /// flight are dropped and resent later.
    private void throttle(int bytes) {
        var followerThrottle = context.peers().followerThrottle();
        followerThrottle.consume(bytes, context.nowNanos());
        if (followerThrottle.delayMs(context.nowNanos()) > 0 && !ended && handle != NO_HANDLE) {
            closeHandle();
            run(new FollowerEvent.Fenced(stream.session(), leaderEpoch()));
            if (!isWaitingForQuota) {
                awaitQuota();
            }
        }
    }

    /// Other partitions use the same quota, so the delay is computed again when it has passed.
    private void awaitQuota() {
        long delayMs =
                !ended && hasQuota()
                        ? context.peers().followerThrottle().delayMs(context.nowNanos())
                        : 0;
        isWaitingForQuota = delayMs > 0;
        if (isWaitingForQuota) {
            context.shard().schedule(delayMs, this::awaitQuota);
        } else if (!ended) {
            owner.tickSoon();
        }
    }

    private boolean hasQuota() {
        return throttled && !owner.view().image().isr().contains(context.nodeId());
    }

    private void closeHandle() {
        if (stream != null && handle != NO_HANDLE) {
            stream.close(handle);
        }
        handle = NO_HANDLE;
        producerStateParts.clear();
    }

    @Override
    public void stop() {
        ended = true;
        context.peers().unfollow(leaderId, this);
        closeHandle();
        stream = null;
    }

    /// Hashes by partition name, so that sets of roles have a deterministic iteration order when a
    /// simulation is replayed.
    @Override
    public int hashCode() {
        return context.name().hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }
}
