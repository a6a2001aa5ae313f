package io.moldau.broker.replica;

import org.jspecify.annotations.NullMarked;

/// Delays the restart of a follower's log at the leader's local start offset, until the follower
/// has found the objects of its records in its own store, as before any other deletion. A log
/// cannot have a gap, so after a limited wait it restarts anyway, and keeps a copy. Confined to the
/// partition's shard thread.
@NullMarked
final class TieredDiscard {
    /// Limits how long the partition lacks this replica, so it does not grow with the intervals of
    /// tiered storage. A search that takes longer only costs a copy.
    private static final long WAIT_MS_MAX = 30_000;

    private static final long NOT_WAITING = Long.MIN_VALUE;

    private final ReplicaContext context;
    private final ReplicaLogHandle logHandle;
    private final RoleOwner owner;
    private final ReplicaListener listener;
    private long waitingSinceMs = NOT_WAITING;

    TieredDiscard(
            ReplicaContext context,
            ReplicaLogHandle logHandle,
            RoleOwner owner,
            ReplicaListener listener) {
        this.context = context;
        this.logHandle = logHandle;
        this.owner = owner;
        this.listener = listener;
    }

    /// Returns false if the follower must ask its leader again later.
    boolean mayProceed() {
        if (waitingSinceMs == NOT_WAITING) {
            waitingSinceMs = context.nowMs();
        }
        boolean mayProceed = isConfirmed() || context.nowMs() - waitingSinceMs >= WAIT_MS_MAX;
        waitingSinceMs = mayProceed ? NOT_WAITING : waitingSinceMs;
        return mayProceed;
    }

    /// Returns true unless the log has uploaded records that this node has not found in its store.
    /// Otherwise begins to look for them.
    boolean isConfirmed() {
        var tier = owner.view().tier();
        var log = logHandle.log();
        long end = tier == null ? 0 : Math.min(log.logEndOffset(), tier.getEndOffset());
        return end <= log.logStartOffset() || listener.onLeaderStartAdvanced(end) >= end;
    }
}
