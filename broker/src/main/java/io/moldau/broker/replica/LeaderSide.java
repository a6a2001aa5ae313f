package io.moldau.broker.replica;

import io.moldau.broker.replication.stream.Cursor;
import io.moldau.broker.replication.stream.FrameDraft;
import io.moldau.broker.replication.stream.LedPartition;
import io.moldau.broker.shard.Shard;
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
final class LeaderSide implements LedPartition {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderSide.class);

    private final ReplicaContext context;
    private final LogKeeper keeper;
    private final Supplier<Role> role;
    private List<EarlyOpen> early = List.of();

    private record EarlyOpen(
            Cursor follower, int leaderEpoch, long fetchOffset, int lastFetchedEpoch) {}

    /// @param role supplies the replica's current role
    LeaderSide(ReplicaContext context, LogKeeper keeper, Supplier<Role> role) {
        this.context = context;
        this.keeper = keeper;
        this.role = role;
    }

    @Override
    public Shard shard() {
        return context.shard();
    }

    @Override
    public void onOpened(Cursor follower, int leaderEpoch, long fetchOffset, int lastFetchedEpoch) {
        forget(open -> open.follower().nodeId() == follower.nodeId());
        if (leaderEpoch > role.get().leaderEpoch()) {
            if (early.isEmpty()) {
                early = new ArrayList<>(2);
            }
            early.add(new EarlyOpen(follower, leaderEpoch, fetchOffset, lastFetchedEpoch));
            return;
        }
        if (role.get() instanceof LeaderRole leader) {
            keeper.guarded(
                    () -> leader.onOpened(follower, leaderEpoch, fetchOffset, lastFetchedEpoch));
        } else {
            follower.refuse(Errors.NOT_LEADER_OR_FOLLOWER, role.get().leaderEpoch());
        }
    }

    private void forget(Predicate<EarlyOpen> which) {
        if (!early.isEmpty()) {
            early.removeIf(which);
        }
    }

    /// Retries the held open requests after the role or the leader epoch has changed.
    void onRole() {
        if (!early.isEmpty()) {
            var waiting = early;
            early = List.of();
            waiting.forEach(open ->
                    onOpened(
                            open.follower(),
                            open.leaderEpoch(),
                            open.fetchOffset(),
                            open.lastFetchedEpoch()));
        }
    }

    @Override
    public void onAcknowledged(Cursor follower, long logEndOffset) {
        if (role.get() instanceof LeaderRole leader) {
            keeper.guarded(() -> leader.onAcknowledged(follower, logEndOffset));
        }
    }

    @Override
    public void onDoubted(Cursor follower, long offset) {
        if (role.get() instanceof LeaderRole leader) {
            keeper.guarded(() -> leader.onDoubted(follower, offset));
        }
    }

    @Override
    public void onLost(Cursor follower) {
        forget(open -> open.follower().equals(follower));
        if (role.get() instanceof LeaderRole leader) {
            keeper.guarded(() -> leader.onLost(follower));
        }
    }

    @Override
    @SuppressWarnings("CatchingUnchecked") // A failure must not affect other partitions.
    public void fill(Cursor follower, FrameDraft frame) {
        if (!(role.get() instanceof LeaderRole leader)) {
            tell(follower, frame);
            return;
        }
        try {
            leader.fill(follower, frame);
        } catch (KafkaStorageException _) {
            follower.refuse(Errors.KAFKA_STORAGE_ERROR, leader.leaderEpoch());
        } catch (UncheckedIOException e) {
            follower.refuse(Errors.KAFKA_STORAGE_ERROR, leader.leaderEpoch());
            keeper.survivesQuestion(e);
        } catch (RuntimeException | Error e) {
            LOGGER.atError().addKeyValue("partition", context).setCause(e).log("failed to send records to a follower");
            follower.refuse(Errors.UNKNOWN_SERVER_ERROR, leader.leaderEpoch());
        }
    }

    /// Sends the pending rejection, if any, when this replica is not the leader.
    private void tell(Cursor follower, FrameDraft frame) {
        if (follower.isAnswerDue()) {
            frame.add(follower.news(role.get().leaderEpoch(), -1, -1, -1));
        }
    }
}
