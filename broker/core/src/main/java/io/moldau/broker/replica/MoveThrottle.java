package io.moldau.broker.replica;

import io.moldau.broker.replication.stream.FollowerCursor;

/// Limits the rate at which a leader copies its log to one replica that the balancer is adding.
///
/// The replica may always receive as many bytes as producers have appended since it connected, so
/// that it catches up at any limit. Only the rest counts against the node's throttle.
final class MoveThrottle {
    /// Live replication waits for at most this much to be read and sent.
    private static final int CHUNK_BYTES_MAX = 256 * 1024;

    private final ReplicaContext context;
    private final ReplicaLogHandle logHandle;
    private final FollowerCursor follower;

    /// The part of the log's appended bytes whose allowance is used.
    private long usedAllowance;

    private boolean isWaiting;

    MoveThrottle(ReplicaContext context, ReplicaLogHandle logHandle, FollowerCursor follower) {
        this.context = context;
        this.logHandle = logHandle;
        this.follower = follower;
        this.usedAllowance = logHandle.appendedBytes();
    }

    private long allowance() {
        return logHandle.appendedBytes() - usedAllowance;
    }

    /// Returns true if records may be sent now. Otherwise schedules another attempt.
    boolean check() {
        long delayMs =
                allowance() > 0 ? 0 : context.peers().moveThrottle().delayMs(context.nowNanos());
        if (delayMs > 0 && !isWaiting) {
            isWaiting = true;
            context.shard().schedule(delayMs, this::onDelayExpired);
        }
        return delayMs == 0;
    }

    private void onDelayExpired() {
        isWaiting = false;
        follower.scheduleSend();
    }

    int chunkBytes() {
        long bytes = allowance() > 0 ? allowance() : context.peers().moveThrottle().chunkBytes();
        return (int) Math.min(bytes, CHUNK_BYTES_MAX);
    }

    /// A batch is never split, so the allowance may become negative.
    void onSent(int bytes) {
        if (allowance() > 0) {
            usedAllowance += bytes;
        } else {
            context.peers().moveThrottle().consume(bytes, context.nowNanos());
        }
    }
}
