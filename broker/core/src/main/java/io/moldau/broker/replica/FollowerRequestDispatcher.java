package io.moldau.broker.replica;

import io.moldau.broker.replication.stream.FollowerCursor;
import io.moldau.broker.replication.stream.FrameBuilder;
import io.moldau.broker.replication.stream.LeaderPartition;
import io.moldau.broker.shard.Shard;
import io.moldau.env.RepetitionLimiter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Dispatches followers' requests to the replica's current role.
///
/// A follower may learn that this node is the leader before this node does. Its open request is
/// then held until the metadata arrives, so that the follower need not retry.
final class FollowerRequestDispatcher implements LeaderPartition {
    private static final Logger LOGGER = LoggerFactory.getLogger(FollowerRequestDispatcher.class);

    private final ReplicaContext context;
    private final ReplicaLogHandle logHandle;
    private final Supplier<ReplicaRole> role;
    private List<HeldOpen> heldOpens = List.of();

    private record HeldOpen(
            FollowerCursor follower, int leaderEpoch, long fetchOffset, int lastFetchedEpoch) {}

    /// @param role supplies the replica's current role
    FollowerRequestDispatcher(
            ReplicaContext context, ReplicaLogHandle logHandle, Supplier<ReplicaRole> role) {
        this.context = context;
        this.logHandle = logHandle;
        this.role = role;
    }

    @Override
    public Shard shard() {
        return context.shard();
    }

    @Override
    public void onOpened(
            FollowerCursor follower, int leaderEpoch, long fetchOffset, int lastFetchedEpoch) {
        if (logHandle.isBusy()) {
            logHandle.whenIdle(
                    () -> onOpened(follower, leaderEpoch, fetchOffset, lastFetchedEpoch));
            return;
        }
        removeHeld(open -> open.follower().nodeId() == follower.nodeId());
        if (leaderEpoch > role.get().leaderEpoch()) {
            if (heldOpens.isEmpty()) {
                heldOpens = new ArrayList<>(2);
            }
            heldOpens.add(new HeldOpen(follower, leaderEpoch, fetchOffset, lastFetchedEpoch));
            return;
        }
        if (role.get() instanceof LeaderRole leader) {
            logHandle.runGuarded(
                    () -> leader.onOpened(follower, leaderEpoch, fetchOffset, lastFetchedEpoch));
        } else {
            follower.reject(Errors.NOT_LEADER_OR_FOLLOWER, role.get().leaderEpoch());
        }
    }

    private void removeHeld(Predicate<HeldOpen> filter) {
        if (!heldOpens.isEmpty()) {
            heldOpens.removeIf(filter);
        }
    }

    /// Retries the held open requests after the role or the leader epoch has changed.
    void onRoleChanged() {
        if (!heldOpens.isEmpty()) {
            var waiting = heldOpens;
            heldOpens = List.of();
            waiting.forEach(open ->
                    onOpened(
                            open.follower(),
                            open.leaderEpoch(),
                            open.fetchOffset(),
                            open.lastFetchedEpoch()));
        }
    }

    @Override
    public void onAcknowledged(FollowerCursor follower, long logEndOffset) {
        if (logHandle.isBusy()) {
            logHandle.whenIdle(() -> onAcknowledged(follower, logEndOffset));
            return;
        }
        if (role.get() instanceof LeaderRole leader) {
            logHandle.runGuarded(() -> leader.onAcknowledged(follower, logEndOffset));
        }
    }

    @Override
    public void onInvalidRecordsReported(FollowerCursor follower, long offset) {
        if (logHandle.isBusy()) {
            logHandle.whenIdle(() -> onInvalidRecordsReported(follower, offset));
            return;
        }
        if (role.get() instanceof LeaderRole leader) {
            logHandle.runGuarded(() -> leader.onInvalidRecordsReported(follower, offset));
        }
    }

    @Override
    public void onDisconnected(FollowerCursor follower) {
        if (logHandle.isBusy()) {
            logHandle.whenIdle(() -> onDisconnected(follower));
            return;
        }
        removeHeld(open -> open.follower().equals(follower));
        if (role.get() instanceof LeaderRole leader) {
            logHandle.runGuarded(() -> leader.onDisconnected(follower));
        }
    }

    @Override
    @SuppressWarnings("CatchingUnchecked") // A failure must not affect other partitions.
    public void fill(FollowerCursor follower, FrameBuilder frame) {
        if (logHandle.isDetached()) {
            logHandle.whenIdle(follower::scheduleSend);
            return;
        }
        if (!(role.get() instanceof LeaderRole leader)) {
            sendPendingResponse(follower, frame);
            return;
        }
        try {
            leader.fill(follower, frame);
        } catch (KafkaStorageException _) {
            follower.reject(Errors.KAFKA_STORAGE_ERROR, leader.leaderEpoch());
        } catch (UncheckedIOException e) {
            follower.reject(Errors.KAFKA_STORAGE_ERROR, leader.leaderEpoch());
            logHandle.handleQueryFailure(e);
        } catch (RuntimeException | Error e) {
            RepetitionLimiter.atError(
                            LOGGER, "failed to send records to a follower", e.getClass().getName())
                    .addKeyValue("partition", context)
                    .setCause(e)
                    .log();
            follower.reject(Errors.UNKNOWN_SERVER_ERROR, leader.leaderEpoch());
        }
    }

    /// Sends the pending rejection, if any, when this replica is not the leader.
    private void sendPendingResponse(FollowerCursor follower, FrameBuilder frame) {
        if (follower.hasPendingResponse()) {
            frame.add(follower.nextUpdate(role.get().leaderEpoch(), -1, -1, -1));
        }
    }
}
