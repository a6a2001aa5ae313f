package io.moldau.broker.replica;

import io.moldau.broker.replication.stream.FollowerCursor;
import java.util.HashMap;
import java.util.Map;

/// Applies a leader's rate limits to its out-of-sync followers: `leader.replication.throttled.rate`
/// if the partition is listed for it, and otherwise a [MoveThrottle] for a follower with low
/// priority.
final class FollowerThrottles {
    private final ReplicaContext context;
    private final ReplicaLogHandle logHandle;
    private final RoleOwner owner;
    private final Map<FollowerCursor, MoveThrottle> moves = new HashMap<>(0);
    private boolean isListed;

    FollowerThrottles(ReplicaContext context, ReplicaLogHandle logHandle, RoleOwner owner) {
        this.context = context;
        this.logHandle = logHandle;
        this.owner = owner;
    }

    void onMetadata() {
        var name = context.name();
        isListed =
                context.peers()
                        .quotas()
                        .isLeaderThrottled(name.topic(), name.partition(), context.nodeId());
    }

    void onDisconnected(FollowerCursor follower) {
        moves.remove(follower);
    }

    /// Returns true if records may be sent to the follower now. Otherwise schedules another attempt
    /// for when they may.
    boolean check(FollowerCursor follower) {
        if (!hasLeaderQuota(follower)) {
            return !follower.hasLowPriority() || moveOf(follower).check();
        }
        long delayMs = context.peers().leaderThrottle().delayMs(context.nowNanos());
        if (delayMs > 0) {
            context.shard().schedule(delayMs, follower::scheduleSend);
        }
        return delayMs == 0;
    }

    /// Returns the most bytes to send to the follower at once.
    int chunkBytes(FollowerCursor follower) {
        if (hasLeaderQuota(follower)) {
            return context.peers().leaderThrottle().chunkBytes();
        }
        return follower.hasLowPriority() ? moveOf(follower).chunkBytes() : Integer.MAX_VALUE;
    }

    void onSent(FollowerCursor follower, int bytes) {
        if (hasLeaderQuota(follower)) {
            context.peers().leaderThrottle().consume(bytes, context.nowNanos());
        } else if (follower.hasLowPriority()) {
            moveOf(follower).onSent(bytes);
        }
    }

    private boolean hasLeaderQuota(FollowerCursor follower) {
        return isListed && !owner.view().image().isr().contains(follower.nodeId());
    }

    private MoveThrottle moveOf(FollowerCursor follower) {
        return moves.computeIfAbsent(follower, _ -> new MoveThrottle(context, logHandle, follower));
    }
}
