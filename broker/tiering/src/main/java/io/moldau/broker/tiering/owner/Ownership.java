package io.moldau.broker.tiering.owner;

import io.moldau.metadata.StoreClaims;
import io.moldau.proto.tiering.StoreStatus;
import org.jspecify.annotations.Nullable;

/// Decides from the last listing and the current metadata what this node may do in its store. No
/// method blocks. Thread-safe.
final class Ownership {
    /// A finding that needs an operator.
    record Problem(StoreStatus.State state, String message) {}

    /// Since when this node has had its claim without a conflict.
    private record Tenure(long firstSequence, long sinceMs) {}

    private final OwnerContext context;
    private final StoreLocator locator;
    private volatile @Nullable Problem problem;
    private volatile @Nullable Tenure tenure;

    Ownership(OwnerContext context, StoreLocator locator) {
        this.context = context;
        this.locator = locator;
    }

    /// Records and returns the problem that a finding shows, or null. Unless the finding is free of
    /// doubt, the metadata must be at least as new as it.
    @Nullable Problem judge(Finding finding) {
        var claims = context.claims();
        var found = problemOf(finding, claims);
        long first = claims.state().getFirstSequence();
        var before = tenure;
        if (found != null || !claims.covers(finding.claim(), context.nodeId())) {
            tenure = null;
        } else if (before == null || before.firstSequence() != first) {
            tenure = new Tenure(first, context.nowMs());
        }
        problem = found;
        return found;
    }

    /// Records and returns the problem of a recovered cluster whose original has answered.
    Problem onOriginalRuns() {
        var found =
                new Problem(
                        StoreStatus.State.SUPERSEDED,
                        "This cluster was recovered from the disks of the cluster %s, which still runs and uses the store, so this one neither uploads nor deletes. Stop this cluster. Or stop the other for good, and run 'moldau remote take-over' on this one"
                                .formatted(context.claims().image().clusterId()));
        problem = found;
        return found;
    }

    private @Nullable Problem problemOf(Finding finding, StoreClaims claims) {
        if (!claims.isStoreInUse()) {
            return null;
        }
        if (finding.hasUnknown(claims)) {
            return new Problem(
                    StoreStatus.State.SUPERSEDED,
                    "Another cluster with the ID %s has written to the store, so this one neither uploads nor deletes. One of them was started from a copy of the other's disks, or was given the same ID. Stop one for good, and run 'moldau remote take-over' on the other"
                            .formatted(claims.image().clusterId()));
        }
        if (!finding.isOwn()) {
            return new Problem(StoreStatus.State.MISMATCH, mismatch(finding, claims));
        }
        return finding.hasObjection(context.keys())
                ? new Problem(
                        StoreStatus.State.CONTESTED,
                        "Another cluster with the ID %s has been started with this store, so no object is deleted. It was started from a copy of this cluster's disks, or was given the same ID. Stop it for good, and run 'moldau remote take-over' on this cluster"
                                .formatted(claims.image().clusterId()))
                : null;
    }

    String mismatch(Finding finding, StoreClaims claims) {
        return "The store %s lacks this cluster's %s, so this node neither uploads nor deletes. Give all nodes the same remote.storage.url, and share a directory between all of them. If the store is a copy, return to the original and use 'moldau remote move'. If the original is lost, run 'moldau remote take-over --accept-loss'"
                .formatted(
                        finding.store().url(),
                        claims.state().hasWritten()
                                ? "claim " + context.keys().of(claims.state().getWritten())
                                : "earlier objects");
    }

    @Nullable Problem problem() {
        return problem;
    }

    void clearProblem() {
        problem = null;
    }

    private boolean is(StoreStatus.State state) {
        var current = problem;
        return current != null && current.state() == state;
    }

    boolean isFound() {
        var claims = context.claims();
        var finding = locator.last();
        return finding != null
                && isCurrent(finding, claims)
                && (finding.hasClaim() || isSuperseded());
    }

    /// Returns false if the cluster has moved, or has taken a store over, since the listing.
    static boolean isCurrent(Finding finding, StoreClaims claims) {
        return finding.expectedSequence()
                >= Math.min(claims.writtenSequence(), claims.state().getFirstSequence());
    }

    boolean hasClaim(long sequence) {
        var claims = context.claims();
        var finding = locator.last();
        return finding != null
                && !isSuperseded()
                && claims.covers(finding.claim(), context.nodeId())
                && finding.claim().getSequence() >= sequence;
    }

    boolean isSuperseded() {
        return is(StoreStatus.State.SUPERSEDED);
    }

    boolean mayWrite() {
        return !context.claims().state().getMove().getPaused() && hasClaim(0);
    }

    boolean mayDelete() {
        var claims = context.claims();
        var finding = locator.last();
        if (finding == null || problem != null || claims.state().hasMove()) {
            return false;
        }
        return claims.covers(finding.claim(), context.nodeId())
                && context.nowMs() >= deletableFromMs();
    }

    /// Returns the time from which a listing would show the objection of another running cluster.
    long deletableFromMs() {
        var claims = context.claims();
        var current = tenure;
        return current == null || current.firstSequence() != claims.state().getFirstSequence()
                ? Long.MAX_VALUE
                : current.sinceMs() + 2 * context.periodMs();
    }
}
