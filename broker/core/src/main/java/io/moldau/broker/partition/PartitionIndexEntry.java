package io.moldau.broker.partition;

import io.moldau.broker.shard.Shard;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// Keeps one partition in the subsets of the [PartitionIndex] to which it belongs. Confined to the
/// partition's shard thread.
@NullMarked
final class PartitionIndexEntry {
    /// The groups of partitions that the periodic tasks of a node visit.
    enum Subset {
        COMPACTED,
        WITH_UNCHECKED_TRANSACTIONS,
        EVER_CORRUPT
    }

    /// Adds the partition to a subset, or removes it.
    interface Writer {
        void set(Subset subset, boolean isMember);
    }

    private final Writer index;
    private final Shard shard;
    private final Supplier<LogConfig> config;
    private boolean hasUncheckedTransactions;
    private boolean isRemoved;

    PartitionIndexEntry(Writer index, Shard shard, Supplier<LogConfig> config) {
        this.index = index;
        this.shard = shard;
        this.config = config;
    }

    /// Must be called for each instance of the log that the partition uses.
    void onLogOpened(PartitionLog log, boolean isCorrupt) {
        if (!isRemoved) {
            onReconfigured();
            index.set(Subset.EVER_CORRUPT, isCorrupt);
            log.transactions().setLoadListener(this::onProducersLoaded);
            hasUncheckedTransactions = true;
            index.set(Subset.WITH_UNCHECKED_TRANSACTIONS, true);
        }
    }

    /// Another thread has the log while it is truncated or moved.
    private void onProducersLoaded() {
        var _ = shard.offer(() -> setUncheckedTransactions(true));
    }

    void onReconfigured() {
        if (!isRemoved) {
            index.set(Subset.COMPACTED, config.get().compacts());
        }
    }

    void onCorrupted() {
        index.set(Subset.EVER_CORRUPT, !isRemoved);
    }

    void setUncheckedTransactions(boolean mayHaveAny) {
        if (mayHaveAny != hasUncheckedTransactions && !isRemoved) {
            hasUncheckedTransactions = mayHaveAny;
            index.set(Subset.WITH_UNCHECKED_TRANSACTIONS, mayHaveAny);
        }
    }

    /// Removes the partition from all subsets for good.
    void remove() {
        isRemoved = true;
        for (var subset : Subset.values()) {
            index.set(subset, false);
        }
    }
}
