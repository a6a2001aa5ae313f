package io.moldau.broker.partition;

import io.moldau.broker.replica.ReplicaContext;
import io.moldau.log.PartitionLog;
import io.moldau.proto.tiering.TieredLog;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides up to which offset a replica may delete its local records. In a tiered topic, those are
/// the deleted records, and the ones whose objects this node has seen in its own store. Confined to
/// the partition's shard thread.
final class DeletionLimit {
    private final ReplicaContext context;
    private final Supplier<@Nullable RemoteLogs> remoteLogs;
    private final Runnable onSearched;
    private long generation;
    private int rewoundEpoch;
    private long confirmedEnd;
    private boolean isSearching;

    /// @param onSearched runs on the shard when the limit may have risen
    DeletionLimit(
            ReplicaContext context,
            Supplier<@Nullable RemoteLogs> remoteLogs,
            Runnable onSearched) {
        this.context = context;
        this.remoteLogs = remoteLogs;
        this.onSearched = onSearched;
    }

    /// @param state null unless the topic is tiered
    long offset(@Nullable TieredLog state, PartitionLog log) {
        if (state == null) {
            // The settings may have arrived before the state.
            return log.config().tiered().enabled() ? 0 : Long.MAX_VALUE;
        }
        boolean isSameLog =
                generation == state.getGeneration() && rewoundEpoch == state.getRewoundEpoch();
        return Math.max(state.getStartOffset(), isSameLog ? confirmedEnd : 0);
    }

    /// Begins to look for the objects that would raise the limit to `wanted`.
    void raiseTo(long wanted, @Nullable TieredLog state, PartitionLog log) {
        var logs = remoteLogs.get();
        if (state == null || state.getAdopting() || logs == null || isSearching) {
            return;
        }
        long from = Math.max(offset(state, log), log.logStartOffset());
        long to = Math.min(wanted, state.getEndOffset());
        if (from < to) {
            isSearching = true;
            var _ =
                    logs.confirm(context.name(), state, from, to)
                            .thenAccept(
                                    end -> context.shard().offer(() -> onConfirmed(state, end)));
        }
    }

    private void onConfirmed(TieredLog state, long end) {
        isSearching = false;
        generation = state.getGeneration();
        rewoundEpoch = state.getRewoundEpoch();
        confirmedEnd = end;
        onSearched.run();
    }
}
