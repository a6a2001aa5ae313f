package io.moldau.broker.replica;

import io.moldau.broker.replication.LeaderEffect;
import io.moldau.broker.replication.LeaderEvent;
import io.moldau.broker.replication.LeaderReplica;
import io.moldau.broker.replication.stream.Cursor;
import io.moldau.broker.replication.stream.FrameDraft;
import io.moldau.log.PartitionLog;
import io.moldau.log.Remains;
import io.moldau.metadata.MetadataCommand.ChangeIsr;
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
final class LeaderRole implements Role {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderRole.class);

    private static final long DOUBTED_AGAIN_MS = 1_000;
    private static final int DOUBTED_BYTES = 256 * 1024;
    private static final long REPLICAS_AWAITED_MS = 60_000;
    private static final long AWAITED_AGAIN_MS = 1_000;

    private final ReplicaContext context;
    private final LogKeeper keeper;
    private final HighWatermark highWatermark;
    private final RoleOwner owner;
    private final ReplicaListener listener;
    private final LeaderReplica core;
    private final List<Cursor> followers = new ArrayList<>(4);
    private final Map<Cursor, Remains> remains = new HashMap<>(); // Only for a corrupt log.
    private final long beganAtMs;
    private long doubtedAtMs;
    private boolean bounded;
    private boolean ended;

    /// Starts the leader epoch in the log, which must be open.
    ///
    /// @throws org.apache.kafka.common.errors.KafkaStorageException if the log is unavailable
    LeaderRole(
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
        var log = keeper.log();
        log.startEpoch(image.leaderEpoch());
        highWatermark.note();
        var peers = context.peers();
        this.core =
                peers.cores()
                        .leader(
                                context.nodeId(),
                                image,
                                new KeptLog(keeper),
                                peers.settings(),
                                context.nowMs());
        this.beganAtMs = context.nowMs();
        this.doubtedAtMs = beganAtMs - DOUBTED_AGAIN_MS;
    }

    @Override
    public int leaderEpoch() {
        return core.leaderEpoch();
    }

    @Override
    public boolean leads() {
        return true;
    }

    /// Returns true once the high watermark has reached the start of this epoch, and so covers
    /// everything that earlier leaders committed. Until then the latest offset is not reported to
    /// consumers (KIP-207).
    boolean knowsItsHighWatermark() {
        return core.highWatermark() >= core.epochStartOffset();
    }

    @Override
    public void onPromised() {
        run(LeaderEvent.Appended.EVENT);
        push();
    }

    /// Schedules a frame for every accepted follower that has not been sent the whole log.
    private void push() {
        long end = keeper.log().logEndOffset();
        for (int i = 0; i < followers.size(); i++) {
            var follower = followers.get(i);
            if (follower.isAccepted() && follower.nextOffset() < end) {
                follower.ready();
            }
        }
    }

    @Override
    public void begin(PartitionView view) {
        LOGGER.atDebug()
                .addKeyValue("partition", context)
                .addKeyValue("leaderEpoch", leaderEpoch())
                .addKeyValue("startOffset", core.epochStartOffset())
                .log("leading");
        onMetadata(view);
    }

    @Override
    public void onMetadata(PartitionView view) {
        bounded =
                context.peers()
                        .quotas()
                        .boundsLeader(
                                context.name().topic(),
                                context.name().partition(),
                                context.nodeId());
        run(new LeaderEvent.MetadataChanged(view.image(), view.nodes(), view.minIsr()));
        if (view.isUnderMinIsr()) {
            listener.onTooFewInSync();
        }
        listener.onFollowersMoved();
    }

    @Override
    public void tick() {
        run(LeaderEvent.Tick.EVENT);
    }

    void onOpened(Cursor follower, int leaderEpoch, long fetchOffset, int lastFetchedEpoch) {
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

    void onAcknowledged(Cursor follower, long logEndOffset) {
        run(
                new LeaderEvent.Acknowledged(
                        follower.nodeId(),
                        follower.session(),
                        logEndOffset,
                        follower.logStartOffset()));
        listener.onFollowersMoved();
    }

    /// Verifies the local log after a follower has reported invalid records at `offset`, because
    /// the leader does not verify checksums when it reads records for replication. The check runs
    /// at most once a second, since a follower with faulty memory may report indefinitely.
    void onDoubted(Cursor follower, long offset) {
        long nowMs = context.nowMs();
        var known = keeper.damage();
        boolean isKnown = known != null && known.fromOffset() <= offset;
        if (isKnown || nowMs - doubtedAtMs < DOUBTED_AGAIN_MS) {
            return;
        }
        doubtedAtMs = nowMs;
        var damage = keeper.log().damageNear(offset, DOUBTED_BYTES);
        if (damage != null) {
            keeper.onDamage(damage, false);
            return;
        }
        LOGGER.atWarn()
                .addKeyValue("partition", context)
                .addKeyValue("follower", follower.nodeId())
                .addKeyValue("offset", offset)
                .log("follower rejected records that are intact on the leader");
    }

    /// See [Replica#mayReadAt].
    boolean mayReadAt(int node, long offset) {
        return core.isWithin(node, offset);
    }

    /// See [Replica#lowWatermark].
    long lowWatermark() {
        long least = keeper.durableStartOffset();
        for (int node : owner.view().image().replicas()) {
            // Any electable replica that still has the records would bring them back.
            if (node != context.nodeId() && core.mayBeElected(node)) {
                least = Math.min(least, logStartOf(node));
            }
        }
        return least;
    }

    private long logStartOf(int node) {
        for (var follower : followers) {
            if (follower.nodeId() == node) {
                return follower.logStartOffset();
            }
        }
        return -1;
    }

    void onLost(Cursor follower) {
        followers.remove(follower);
        remains.remove(follower);
        run(new LeaderEvent.FollowerLost(follower.nodeId(), follower.session()));
    }

    /// Propagates a new log start offset to the followers.
    void onLogStart() {
        followers.forEach(Cursor::readySoon);
    }

    private void run(LeaderEvent event) {
        for (var effect : core.step(event, context.nowMs())) {
            carryOut(effect);
        }
    }

    private void carryOut(LeaderEffect effect) {
        switch (effect) {
            case LeaderEffect.Accept(var node, var session, var fromOffset) -> {
                var follower = follower(node, session);
                if (follower != null) {
                    follower.accept(fromOffset);
                }
            }
            case LeaderEffect.Truncate(var node, var session, var epoch, var endOffset) -> {
                var follower = follower(node, session);
                if (follower != null) {
                    follower.diverge(epoch, endOffset);
                }
            }
            case LeaderEffect.Refuse(var node, var session, var why, var epoch) -> {
                var follower = follower(node, session);
                if (follower != null) {
                    follower.refuse(why, epoch);
                }
            }
            case LeaderEffect.HighWatermark(var offset) -> {
                highWatermark.raise(offset, leaderEpoch());
                followers.forEach(Cursor::readySoon);
            }
            case LeaderEffect.ProposeIsr proposal -> propose(proposal);
        }
    }

    private @Nullable Cursor follower(int node, long session) {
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
                new ChangeIsr(
                        context.topicId(),
                        context.name().partition(),
                        proposal.leaderEpoch(),
                        proposal.partitionEpoch(),
                        proposal.isr());
        long id = proposal.proposalId();
        var _ =
                context.peers()
                        .changeIsr(command)
                        .whenComplete((outcome, failure) ->
                                context.shard().offer(() -> onDecided(id, outcome, failure)));
    }

    /// Handles the result of an ISR proposal. For an accepted proposal, the updated metadata
    /// arrives before the result.
    private void onDecided(long proposalId, Outcome outcome, Throwable failure) {
        boolean accepted = failure == null && outcome instanceof Outcome.Accepted;
        if (ended) {
            return;
        }
        if (!accepted) {
            LOGGER.atInfo()
                    .addKeyValue("partition", context)
                    .addKeyValue("outcome", failure == null ? outcome : failure.getMessage())
                    .log("ISR change failed");
            owner.tickSoon();
        }
        keeper.guarded(() -> run(new LeaderEvent.IsrDecided(proposalId, accepted)));
    }

    /// See [io.moldau.broker.replication.stream.LedPartition#fill].
    void fill(Cursor follower, FrameDraft frame) {
        var log = keeper.log();
        long end = log.logEndOffset();
        long start = log.logStartOffset();
        if (follower.isAccepted() && isForgotten(log, follower.nextOffset())) {
            // Retention has deleted the follower's next offset, so the follower must truncate fully
            // and restart.
            follower.refuse(Errors.OFFSET_OUT_OF_RANGE, leaderEpoch());
        } else if (follower.isAccepted() && follower.nextOffset() < end && mayPass(follower)) {
            if (keeper.damage() == null
                    ? fill(follower, frame, log)
                    : fillWithRemains(follower, frame, log)) {
                return;
            }
        }
        if (follower.isNews(core.highWatermark(), start)) {
            frame.add(follower.news(leaderEpoch(), core.highWatermark(), start, end));
        }
    }

    private static boolean isForgotten(PartitionLog log, long offset) {
        long start = log.logStartOffset();
        return offset < start && offset < log.batchStart(start);
    }

    /// Adds the follower's next records to the frame. Returns false if there are none.
    private boolean fill(Cursor follower, FrameDraft frame, PartitionLog log) {
        long from = follower.nextOffset();
        var batches = log.readWhole(from, bytesFor(follower, frame));
        if (batches == null) {
            return false;
        }
        var news = newsWithRecords(follower, log, batches.nextOffset());
        frame.add(news, batches, read -> log.checkRead(read, batches, from));
        onFilled(follower, log, batches.nextOffset(), batches.sizeBytes());
        return true;
    }

    private Update.Builder newsWithRecords(Cursor follower, PartitionLog log, long to) {
        return follower.news(
                        leaderEpoch(),
                        core.highWatermark(),
                        log.logStartOffset(),
                        log.logEndOffset())
                .setRecordsFrom(follower.nextOffset())
                .setRecordsTo(to);
    }

    private void onFilled(Cursor follower, PartitionLog log, long nextOffset, int bytes) {
        follower.sentUpTo(nextOffset);
        if (isBounded(follower)) {
            context.peers().sendingRate().spend(bytes, context.nowNanos());
        }
        if (nextOffset < log.logEndOffset()) {
            follower.ready();
        }
    }

    /// Sends the intact records of a corrupt log. This node leads despite the corruption because no
    /// other replica could, and resigns once another replica is in sync. Returns false if there was
    /// nothing to send.
    private boolean fillWithRemains(Cursor follower, FrameDraft frame, PartitionLog log) {
        long from = follower.nextOffset();
        var piece =
                remains.computeIfAbsent(follower, _ -> log.remains())
                        .from(from, bytesFor(follower, frame));
        var whole = piece.whole();
        if (whole != null) {
            frame.add(newsWithRecords(follower, log, piece.nextOffset()), whole, _ -> {});
            onFilled(follower, log, piece.nextOffset(), whole.sizeBytes());
            return true;
        }
        if (mayBeHadElsewhere(follower)) {
            context.shard().schedule(AWAITED_AGAIN_MS, follower::ready);
            return false;
        }
        LOGGER.atWarn()
                .addKeyValue("partition", context)
                .addKeyValue("follower", follower.nodeId())
                .addKeyValue("fromOffset", from)
                .addKeyValue("toOffset", piece.nextOffset())
                .log("follower skips corrupt records that no other available replica has");
        frame.add(newsWithRecords(follower, log, piece.nextOffset()), piece.substitute());
        onFilled(follower, log, piece.nextOffset(), 0);
        return true;
    }

    /// Returns true if another replica may have the records that are corrupt here. A follower that
    /// has them becomes the leader as soon as it is in sync, so nothing is lost. Disconnected
    /// replicas are awaited only for a limited time.
    private boolean mayBeHadElsewhere(Cursor follower) {
        long damaged = Math.max(follower.nextOffset(), keeper.damage().fromOffset());
        long known = 1 + followers.stream().filter(Cursor::isAccepted).count();
        boolean isSomebodyAway = known < owner.view().image().replicas().size();
        return (isSomebodyAway && context.nowMs() - beganAtMs < REPLICAS_AWAITED_MS)
                || followers.stream().anyMatch(other -> other.nextOffset() > damaged);
    }

    private boolean isBounded(Cursor follower) {
        return bounded && !owner.view().image().isr().contains(follower.nodeId());
    }

    private int bytesFor(Cursor follower, FrameDraft frame) {
        int room = Math.max(1, frame.room());
        return isBounded(follower)
                ? Math.min(room, context.peers().sendingRate().pieceBytes())
                : room;
    }

    /// Returns true if the throttle allows sending to the follower now. Otherwise schedules another
    /// attempt for when it does.
    private boolean mayPass(Cursor follower) {
        long delayMs =
                isBounded(follower) ? context.peers().sendingRate().delayMs(context.nowNanos()) : 0;
        if (delayMs > 0) {
            context.shard().schedule(delayMs, follower::ready);
        }
        return delayMs == 0;
    }

    @Override
    public void end() {
        ended = true;
        followers.forEach(follower ->
                follower.refuse(Errors.NOT_LEADER_OR_FOLLOWER, owner.view().image().leaderEpoch()));
        followers.clear();
    }
}
