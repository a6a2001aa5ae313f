package io.moldau.broker.tiering;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What this node has proved about its store, and may therefore do there. No method blocks.
/// Thread-safe.
public interface StoreAccess {
    /// Returns true if the store is the one that has the cluster's objects.
    boolean isFound();

    /// Returns true if the store has the cluster's claim with this sequence number or a later one,
    /// and no other cluster has superseded it.
    boolean hasClaim(long sequence);

    boolean mayWrite();

    boolean mayDelete();

    /// Returns true while some broker may not write yet, and nothing has failed.
    boolean isPreparing();

    /// Returns why this node will not write until an operator acts, or null.
    @Nullable String obstacle();

    /// Starts the work that is due.
    void tick();

    Stream<TieringFailure> failures();
}
