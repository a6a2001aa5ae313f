package io.moldau.broker.partition;

import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.append.AppendsAwaitingLeadership;
import io.moldau.broker.partition.append.LeaderAppender;
import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.log.AppendResult;
import io.moldau.metadata.DecidedTransaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// The appends, fetches and record deletions that wait for one replica. Completes them when records
/// are committed, and fails them when the replica loses its leadership or its log. Confined to the
/// partition's shard thread.
@NullMarked
final class PartitionRequests {
    private final ReplicaContext context;
    private final Replica replica;
    private final LeaderAppender appender;
    private final RecordDeleter recordDeleter;
    private final DelayedFetches delayedFetches;
    private final AppendsAwaitingLeadership awaitingLeadership;
    private List<Runnable> observers = List.of();

    PartitionRequests(
            ReplicaContext context,
            Replica replica,
            LeaderAppender appender,
            RecordDeleter recordDeleter) {
        this.context = context;
        this.replica = replica;
        this.appender = appender;
        this.recordDeleter = recordDeleter;
        this.delayedFetches = new DelayedFetches(context.shard());
        this.awaitingLeadership = new AppendsAwaitingLeadership(context, replica, this::notLeader);
    }

    /// The caller must have waited for the log.
    void append(ByteBuffer records, AppendOptions options, Consumer<AppendResult> callback) {
        if (replica.isLeader()) {
            appender.append(records, options, callback);
        } else if (!awaitingLeadership.tryHold(records, options, callback)) {
            callback.accept(notLeader());
        }
    }

    /// The caller must have waited for the log.
    void writeMarker(
            DecidedTransaction decided, int coordinatorEpoch, Consumer<AppendResult> callback) {
        if (replica.isLeader()) {
            appender.writeMarker(decided, coordinatorEpoch, callback);
        } else {
            callback.accept(notLeader());
        }
    }

    void addWaiter(FetchWaiter waiter) {
        delayedFetches.add(waiter);
    }

    void addObserver(Runnable observer) {
        observers = Stream.concat(observers.stream(), Stream.of(observer)).toList();
    }

    void removeObserver(Runnable observer) {
        observers = observers.stream().filter(other -> !other.equals(observer)).toList();
    }

    void onRoleChanged(boolean wasLeader) {
        observers.forEach(Runnable::run);
        if (wasLeader && !replica.isLeader()) {
            awaitingLeadership.onLeadershipLost();
            failAsNotLeader(Errors.NOT_LEADER_OR_FOLLOWER);
        } else if (!wasLeader) {
            delayedFetches.wakeAll(); // They were sent under different leadership.
        } else {
            recordDeleter.onFollowersChanged();
        }
    }

    /// Passes on the appends that have waited for this node to become the leader.
    void onLeaderStarted(AppendsAwaitingLeadership.Target target) {
        awaitingLeadership.appendAll(target);
    }

    void onCommitted(long previousOffset, long offset) {
        long bytes = appender.commitBytes(previousOffset, offset);
        delayedFetches.notifyReadable(
                Math.clamp(bytes, 1, Integer.MAX_VALUE),
                delayedFetches.anyReadCommitted()
                        ? replica.logHandle().log().lastStableOffset(offset)
                        : offset);
        appender.onCommitted(offset);
        observers.forEach(Runnable::run);
    }

    void onLogFailed(String reason) {
        appender.onLogFailed();
        failAll(LeaderAppender.storageFailure(reason), Errors.KAFKA_STORAGE_ERROR);
    }

    /// Fails the appends with a retriable error, and makes the fetches read again.
    ///
    /// @param deletionError the error of the record deletions
    void failAsNotLeader(Errors deletionError) {
        failAll(notLeader(), deletionError);
    }

    private void failAll(AppendResult appendError, Errors deletionError) {
        appender.failAll(appendError);
        awaitingLeadership.failAll(appendError);
        observers.forEach(Runnable::run);
        delayedFetches.wakeAll();
        recordDeleter.failAll(deletionError);
    }

    /// Returns `NOT_LEADER_OR_FOLLOWER`, or a storage error if this node is the elected leader but
    /// its log is unusable.
    private AppendResult notLeader() {
        return replica.isOfflineLeader()
                ? LeaderAppender.storageFailure(
                        "the log of %s is currently unavailable".formatted(context.name()))
                : AppendResult.Rejected.of(
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        "node %s is not the leader of %s"
                                .formatted(context.nodeId(), context.name()));
    }
}
