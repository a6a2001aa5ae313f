package io.moldau.broker.replica;

import io.moldau.broker.disk.Room;
import io.moldau.broker.replication.FollowerEffect;
import io.moldau.broker.replication.FollowerEvent;
import io.moldau.broker.replication.FollowerReplica;
import io.moldau.broker.replication.stream.FollowedPartition;
import io.moldau.broker.replication.stream.LeaderStream;
import io.moldau.broker.shard.Shard;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.metadata.PartitionImage;
import io.moldau.proto.replication.Open;
import io.moldau.proto.replication.Update;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The role of a replica whose leader is another node. Feeds events to [FollowerReplica] and
/// performs its effects.
final class FollowerRole implements Role, FollowedPartition {
    private static final Logger LOGGER = LoggerFactory.getLogger(FollowerRole.class);
    private static final int NO_HANDLE = -1;
    private static final long NOT_TAKEN_MS = 1_000;

    private final ReplicaContext context;
    private final LogKeeper keeper;
    private final HighWatermark highWatermark;
    private final RoleOwner owner;
    private final ReplicaListener listener;
    private final int leaderId;
    private final FollowerReplica core;
    private @Nullable LeaderStream stream;
    private int handle = NO_HANDLE;
    private long expectedOffset;
    private long acknowledged = -1; // For the current handle.
    private boolean bounded;
    private boolean ended;

    /// The log must be open.
    ///
    /// @throws org.apache.kafka.common.errors.KafkaStorageException if the log is unavailable
    FollowerRole(
            ReplicaContext context,
            LogKeeper keeper,
            HighWatermark highWatermark,
            RoleOwner owner,
            ReplicaListener listener,
            PartitionImage image) {
        this.context = context;
        this.keeper = keeper;
        this.highWatermark = highWatermark;
        this.owner = owner;
        this.listener = listener;
        this.leaderId = image.leader();
        highWatermark.note();
        var peers = context.peers();
        this.core =
                peers.cores()
                        .follower(image, new KeptLog(keeper), peers.settings(), context.nowMs());
    }

    @Override
    public void begin(PartitionView view) {
        bounded = isBounded();
        context.peers().follow(leaderId, this);
    }

    int leaderId() {
        return leaderId;
    }

    @Override
    public int leaderEpoch() {
        return core.leaderEpoch();
    }

    @Override
    public boolean leads() {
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
    public void onUpdate(LeaderStream from, int itsHandle, Update update, ByteBuffer records) {
        if (ended || itsHandle != handle || !from.equals(stream)) {
            return;
        }
        long session = from.session();
        switch (update.getAnswerCase()) {
            case ACCEPTED -> {
                expectedOffset = update.getAccepted().getFromOffset();
                run(new FollowerEvent.Accepted(session, expectedOffset));
            }
            case DIVERGED -> {
                var diverged = update.getDiverged();
                run(
                        new FollowerEvent.Diverged(
                                session, diverged.getEpoch(), diverged.getEndOffset()));
                return;
            }
            case REFUSED -> {
                onRefused(update.getRefused().getError(), update.getRefused().getLeaderEpoch());
                return;
            }
            case ANSWER_NOT_SET -> {
                // The update carries records or only a new high watermark.
            }
        }
        if (records.hasRemaining() && !follows(update)) {
            return;
        }
        run(
                new FollowerEvent.Received(
                        session,
                        update.getLeaderEpoch(),
                        update.getHighWatermark(),
                        update.getLogStartOffset(),
                        update.getLogEndOffset(),
                        records));
    }

    /// Checks that the update starts where the previous one ended, and reopens the partition if it
    /// does not. Record offsets may have gaps after compaction, but the ranges that the leader
    /// sends are contiguous.
    private boolean follows(Update update) {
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
    public void onMissed(LeaderStream from, int itsHandle, RuntimeException cause) {
        LOGGER.atError()
                .addKeyValue("partition", context)
                .setCause(cause)
                .log("failed to append records from the leader");
        if (!ended && itsHandle == handle && from.equals(stream)) {
            reopenSoon();
        }
    }

    /// Closes the current handle and schedules a new open request, which starts at the log end
    /// offset.
    private void reopenSoon() {
        closeHandle();
        fenced(leaderEpoch());
    }

    private void onRefused(int error, int leaderEpoch) {
        LOGGER.atDebug()
                .addKeyValue("partition", context)
                .addKeyValue("leader", leaderId)
                .addKeyValue("error", error)
                .log("leader rejected the follower");
        fenced(leaderEpoch);
    }

    private void fenced(int leaderEpoch) {
        run(new FollowerEvent.Fenced(stream.session(), leaderEpoch));
        owner.tickSoon();
    }

    @Override
    public void onPromised() {
        run(FollowerEvent.Appended.EVENT);
    }

    @Override
    public void onMetadata(PartitionView view) {
        bounded = isBounded();
        run(new FollowerEvent.MetadataChanged(view.image()));
    }

    private boolean isBounded() {
        var name = context.name();
        return context.peers()
                .quotas()
                .boundsFollower(name.topic(), name.partition(), context.nodeId());
    }

    @Override
    public void tick() {
        run(FollowerEvent.Tick.EVENT);
    }

    private void run(FollowerEvent event) {
        if (!ended) {
            keeper.guarded(() -> carryOut(core.step(event, context.nowMs())));
        }
    }

    private void carryOut(List<FollowerEffect> effects) {
        for (var effect : effects) {
            if (!ended) { // A disk failure may have ended the role.
                carryOut(effect);
            }
        }
    }

    private void carryOut(FollowerEffect effect) {
        switch (effect) {
            case FollowerEffect.Open open -> open(open);
            case FollowerEffect.Append(var records) -> append(records);
            case FollowerEffect.TruncateTo(var offset)
                    when offset <= keeper.log().logStartOffset() && hasCommittedFrom(offset) ->
                    setAsideAndStartAt(offset);
            case FollowerEffect.StartFreshAt(var offset) when hasCommittedFrom(offset) ->
                    setAsideAndStartAt(offset);
            case FollowerEffect.TruncateTo(var offset) -> {
                LOGGER.atInfo()
                        .addKeyValue("partition", context)
                        .addKeyValue("offset", offset)
                        .addKeyValue("logEndOffset", keeper.log().logEndOffset())
                        .log("truncating log to match the leader");
                keeper.truncateTo(offset);
            }
            case FollowerEffect.StartFreshAt(var offset) -> keeper.startFreshAt(offset);
            case FollowerEffect.Acknowledge(var session, var logEndOffset) -> {
                if (stream != null && session == stream.session() && handle != NO_HANDLE) {
                    acknowledged = logEndOffset;
                    keeper.storeLogStart();
                    acknowledge();
                }
            }
            case FollowerEffect.HighWatermark(var offset) -> highWatermark.follow(offset);
            case FollowerEffect.LogStart(var offset) -> keeper.log().advanceLogStart(offset);
        }
    }

    private boolean hasCommittedFrom(long offset) {
        return highWatermark.offset() > Math.max(offset, keeper.log().logStartOffset());
    }

    /// Sets the log aside instead of deleting it. The leader has none of its records, for example
    /// because it was elected with an empty disk, so this may be the last copy of committed
    /// records.
    private void setAsideAndStartAt(long offset) {
        keeper.setAsideAndStartAt(offset, "the leader's log lacks its committed records");
    }

    /// Sends the acknowledgement. A follower outside the ISR withholds it until its log start
    /// offset is durable. Otherwise it could join the ISR, become the leader and bring back deleted
    /// records.
    private void acknowledge() {
        long start = keeper.durableStartOffset();
        boolean counts = owner.view().image().isr().contains(context.nodeId());
        if (counts || start >= keeper.logStartOffset()) {
            stream.acknowledge(shard(), handle, acknowledged, start);
        }
    }

    /// Repeats the last acknowledgement after the durable log start offset has advanced.
    void onLogStartStored() {
        if (stream != null && handle != NO_HANDLE && acknowledged >= 0) {
            acknowledge();
        }
    }

    private void open(FollowerEffect.Open open) {
        if (stream == null || open.session() != stream.session()) {
            return;
        }
        closeHandle();
        acknowledged = -1;
        handle =
                stream.open(
                        this,
                        Open.newBuilder()
                                .setTopicId(LeaderStream.idOf(context.topicId()))
                                .setPartition(context.name().partition())
                                .setLeaderEpoch(open.leaderEpoch())
                                .setFetchOffset(open.fetchOffset())
                                .setLastFetchedEpoch(open.lastFetchedEpoch()));
    }

    private void append(ByteBuffer records) {
        if (keeper.room() == Room.CRITICAL) {
            owner.onFull();
            return;
        }
        long end = keeper.log().logEndOffset();
        AppendResult result;
        try {
            result =
                    keeper.log()
                            .append(
                                    records,
                                    AppendMode.REPLICA,
                                    leaderEpoch(),
                                    context.clock().wallMs());
        } catch (UncheckedIOException e) {
            if (keeper.survives(e)) {
                countTaken(end);
                onNotTaken(e);
            }
            return;
        }
        if (result instanceof AppendResult.Refused refused) {
            onFlawed(refused, end);
            return;
        }
        listener.onBytesAppended(records.remaining());
        keeper.onAppended(records.remaining());
        run(FollowerEvent.Appended.EVENT);
        if (bounded && !owner.view().image().isr().contains(context.nodeId())) {
            rest(records.remaining());
        }
    }

    /// Accounts for batches that were appended before a later batch of the same update failed. They
    /// need the usual flush handling now, because no further append may follow for a long time.
    private void countTaken(long endBefore) {
        if (keeper.log().logEndOffset() > endBefore) {
            keeper.onAppended(0);
        }
    }

    /// Handles records from the leader that fail validation. The batches before the invalid one
    /// were appended. The follower reports the offset, because the leader may not know that its own
    /// copy is corrupt.
    private void onFlawed(AppendResult.Refused refused, long endBefore) {
        long end = keeper.log().logEndOffset();
        LOGGER.atWarn()
                .addKeyValue("partition", context)
                .addKeyValue("leader", leaderId)
                .addKeyValue("offset", end)
                .addKeyValue("reason", refused.message())
                .log("rejected invalid records from the leader");
        countTaken(endBefore);
        if (stream != null && handle != NO_HANDLE) {
            stream.doubt(shard(), handle, end);
        }
        reopenSoon();
    }

    /// Handles a write that failed for lack of disk space or file descriptors and left the log
    /// intact. The leader resends the records after the follower reopens the partition.
    private void onNotTaken(UncheckedIOException refusal) {
        if (keeper.room() == Room.CRITICAL) {
            owner.onFull();
            return;
        }
        LOGGER.atWarn()
                .addKeyValue("partition", context)
                .setCause(refusal)
                .log("failed to append records from the leader");
        closeHandle();
        if (stream != null) {
            run(new FollowerEvent.Fenced(stream.session(), leaderEpoch()));
        }
        owner.tickIn(NOT_TAKEN_MS);
    }

    /// Pauses replication of this partition if the follower quota is exceeded. Records that are in
    /// flight are dropped and resent later.
    private void rest(int bytes) {
        var rate = context.peers().takingRate();
        rate.spend(bytes, context.nowNanos());
        long delayMs = rate.delayMs(context.nowNanos());
        if (delayMs > 0 && !ended && handle != NO_HANDLE) {
            closeHandle();
            run(new FollowerEvent.Fenced(stream.session(), leaderEpoch()));
            owner.tickIn(delayMs);
        }
    }

    private void closeHandle() {
        if (stream != null && handle != NO_HANDLE) {
            stream.close(shard(), handle);
        }
        handle = NO_HANDLE;
    }

    @Override
    public void end() {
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
