package io.moldau.broker.tiering.owner;

import io.moldau.metadata.StoreClaims;

/// Decides when this node writes the next claim: after a broker has registered, and at most once a
/// period after objects were committed or deleted. The other brokers wait for the oldest one.
/// Thread-safe.
final class ClaimSchedule {
    private static final int TURNS = 10;

    private final OwnerContext context;
    private long lastSequence = -1;
    private long proposedAtMs;
    private long notDueAtMs;

    ClaimSchedule(OwnerContext context) {
        this.context = context;
        this.notDueAtMs = context.nowMs();
    }

    /// Must be called in every task interval.
    synchronized boolean isDue(StoreClaims claims) {
        long nowMs = context.nowMs();
        if (claims.lastSequence() != lastSequence) {
            lastSequence = claims.lastSequence();
            proposedAtMs = nowMs;
        }
        var state = claims.state();
        boolean isPending =
                lastSequence > claims.writtenSequence() && lastSequence >= state.getFirstSequence();
        boolean coversBrokers = claims.coversLiveBrokers();
        if (!claims.isStoreInUse()
                || state.getMove().getPaused()
                || (coversBrokers && !isPending && !state.getChanged() && !state.getRecovered())) {
            notDueAtMs = nowMs;
            return false;
        }
        if (claims.oldestBroker() == context.nodeId()) {
            return (!coversBrokers && !isPending) || nowMs - proposedAtMs >= context.periodMs();
        }
        return nowMs - Math.max(proposedAtMs, notDueAtMs)
                >= context.periodMs() * (2 * TURNS + context.nodeId() % TURNS) / TURNS;
    }
}
