package io.moldau.broker.replication;

/// The leader's view of one follower's replication progress.
final class FollowerProgress {
    static final long NO_SESSION = -1;
    static final long UNKNOWN = -1;

    final int node;
    private long nodeEpoch = UNKNOWN;
    private long session = NO_SESSION;
    private boolean accepted;
    private long logEndOffset = UNKNOWN;
    private long logStartOffset = UNKNOWN;
    private long openOffset = UNKNOWN;
    private boolean inIsr;
    private boolean maybeInIsr;

    private long lastCaughtUpMs;
    private long markOffset;
    private long markMs;

    /// @param lastCaughtUpMs the time at which the follower is assumed to have last been caught up
    FollowerProgress(int node, long lastCaughtUpMs) {
        this.node = node;
        this.lastCaughtUpMs = lastCaughtUpMs;
        this.markOffset = Long.MAX_VALUE;
    }

    long nodeEpoch() {
        return nodeEpoch;
    }

    long session() {
        return session;
    }

    /// Returns the log end offset that the follower has acknowledged in this leader epoch, or
    /// [#UNKNOWN].
    long logEndOffset() {
        return logEndOffset;
    }

    /// Returns the log start offset that the follower has reported in this leader epoch, or
    /// [#UNKNOWN].
    long logStartOffset() {
        return logStartOffset;
    }

    /// Returns true if the follower is in the ISR according to the latest metadata.
    boolean inIsr() {
        return inIsr;
    }

    /// Returns true if the follower is in the ISR or in a proposed ISR that may have been
    /// committed. Kafka calls this the maximal ISR.
    boolean maybeInIsr() {
        return maybeInIsr;
    }

    /// Returns true if the follower's log ends below `committed`. For an ISR member, this means
    /// that its disk has lost records that it had acknowledged.
    boolean isMissingCommitted(long committed) {
        return accepted && Math.max(openOffset, logEndOffset) < committed;
    }

    void onMembership(boolean isMember) {
        inIsr = isMember;
        maybeInIsr = isMember;
    }

    void onProposed() {
        maybeInIsr = true;
    }

    /// Resets the progress for a new open request. The fetch offset is the follower's log end
    /// offset, which may not be durable, so it is not an acknowledgement. That follows separately.
    void onOpened(long newNodeEpoch, long newSession) {
        nodeEpoch = newNodeEpoch;
        session = newSession;
        accepted = false;
        logEndOffset = UNKNOWN;
        logStartOffset = UNKNOWN;
    }

    void onAccepted(long fetchOffset) {
        accepted = true;
        openOffset = fetchOffset;
    }

    void onDisconnected() {
        session = NO_SESSION;
        accepted = false;
    }

    boolean isAccepted(long inSession) {
        return accepted && session == inSession;
    }

    boolean isAccepted() {
        return accepted;
    }

    /// @param leaderEnd the leader's current log end offset
    void onAcknowledged(long offset, long leaderEnd, long nowMs) {
        logEndOffset = Math.max(logEndOffset, offset);
        if (logEndOffset >= leaderEnd) {
            lastCaughtUpMs = nowMs;
            markOffset = Long.MAX_VALUE;
        } else if (logEndOffset >= markOffset) {
            // The follower has reached what was the leader's log end offset at the time of the
            // mark. Under steady load, it never reaches the current one.
            lastCaughtUpMs = Math.max(lastCaughtUpMs, markMs);
            mark(leaderEnd, nowMs);
        } else if (markOffset == Long.MAX_VALUE) {
            mark(leaderEnd, nowMs);
        }
    }

    void updateLogStartOffset(long offset) {
        logStartOffset = offset;
    }

    /// Called when the leader's log has grown. `endBefore` is its previous log end offset.
    void onLeaderAppended(long endBefore, long nowMs) {
        if (accepted && logEndOffset >= endBefore) {
            lastCaughtUpMs = nowMs;
        }
    }

    /// Returns true if the passing of time cannot change the follower's membership in the ISR: it
    /// is a member that has the whole log, or is neither a member nor connected.
    boolean isSettled(long leaderEnd) {
        return inIsr ? accepted && logEndOffset >= leaderEnd : !accepted;
    }

    void onCaughtUp(long nowMs) {
        lastCaughtUpMs = nowMs;
    }

    void excludeFromLag(long ms, long nowMs) {
        lastCaughtUpMs = Math.min(nowMs, lastCaughtUpMs + ms);
        markMs = Math.min(nowMs, markMs + ms);
    }

    private void mark(long leaderEnd, long nowMs) {
        markOffset = leaderEnd;
        markMs = nowMs;
    }

    boolean isLagging(long leaderEnd, long lagTimeMaxMs, long nowMs) {
        if (accepted && logEndOffset >= leaderEnd) {
            lastCaughtUpMs = nowMs;
            return false;
        }
        return nowMs - lastCaughtUpMs > lagTimeMaxMs;
    }
}
