package io.moldau.broker.tiering.owner;

import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.LogCommands;
import io.moldau.broker.tiering.TieringOptions;
import io.moldau.broker.tiering.TieringWorkers;
import io.moldau.broker.tiering.read.StoreCalls;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.StoreClaims;
import io.moldau.proto.tiering.MoveChange;
import io.moldau.proto.tiering.StoreChange;
import io.moldau.proto.tiering.TieringChange;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// What the checks of ownership use on one node. The metadata must have the cluster ID.
///
/// @param first the store of `remote.storage.url`
/// @param next that of `remote.storage.next.url`
public record OwnerContext(
        int nodeId,
        MetadataStore metadata,
        NamedStore first,
        @Nullable NamedStore next,
        TieringOptions options,
        TieringWorkers workers) {
    private static final int PERIOD_INTERVALS = 10;

    /// Returns the time within which a running cluster notices a foreign claim. It is also the
    /// shortest time between two claims.
    public long periodMs() {
        return periodMs(options.taskIntervalMs());
    }

    static long periodMs(long taskIntervalMs) {
        return PERIOD_INTERVALS * taskIntervalMs;
    }

    long nowMs() {
        return workers.clock().monotonicMs();
    }

    StoreClaims claims() {
        return new StoreClaims(metadata.image());
    }

    ClaimKeys keys() {
        return new ClaimKeys(metadata.image().clusterId());
    }

    /// Runs a short blocking call on threads that no upload or sweep occupies.
    <T> CompletableFuture<T> call(StoreCalls.Call<T> call) {
        return Activity.call(workers.reads(), call);
    }

    /// A rejection fails the future with an `ApiException`.
    CompletableFuture<Outcome> submit(StoreChange.Builder change) {
        return LogCommands.submit(metadata, Role.NONE, TieringChange.newBuilder().setStore(change));
    }

    CompletableFuture<Outcome> submit(MoveChange.Builder change) {
        return submit(StoreChange.newBuilder().setMove(change));
    }
}
