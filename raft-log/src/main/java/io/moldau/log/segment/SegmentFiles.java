package io.moldau.log.segment;

import java.util.List;

/// Syncs, renames and deletes the files of one segment together.
///
/// A segment exists if and only if its `.log` file does. Must be used on the partition's shard
/// thread.
public final class SegmentFiles {
    private final PooledFile log;
    private final PooledFile offsets;
    private final PooledFile times;
    private TransactionIndex transactions;

    SegmentFiles(PooledFile log, PooledFile offsets, PooledFile times) {
        this.log = log;
        this.offsets = offsets;
        this.times = times;
    }

    /// Returns the offset and time index files. Recovery rebuilds them for the last segment and
    /// trusts them for earlier ones.
    public List<PooledFile> indexes() {
        return List.of(offsets, times);
    }

    /// Returns the index of the transactions whose abort marker is in this segment.
    public TransactionIndex transactions() {
        if (transactions == null) {
            transactions = new TransactionIndex(transactionFile());
        }
        return transactions;
    }

    PooledFile transactionFile() {
        return log.sibling(SegmentNames.TRANSACTION_INDEX);
    }

    /// Returns true if the transaction index file is not empty, even if it is corrupt.
    public boolean mayHaveAborted() {
        return transactions().file().sizeOnDisk() > 0;
    }

    /// Returns the files that a flush must sync.
    public List<PooledFile> toFlush() {
        boolean aborted = transactions != null && transactions.file().isUnsynced();
        return aborted ? List.of(log, transactions.file()) : List.of(log);
    }

    /// Syncs the log file and the offset and time indexes, but not their directory entries.
    public void force() {
        log.force();
        offsets.force();
        times.force();
    }

    /// Renames the files. The `.log` file is renamed last, so its new name implies that the indexes
    /// have theirs.
    ///
    /// @param aside a suffix from [SegmentNames]; empty for a segment in use
    public void rename(String aside) {
        offsets.rename(aside);
        times.rename(aside);
        log.rename(aside);
    }

    /// Deletes the files immediately.
    public void remove() {
        log.remove();
        offsets.remove();
        times.remove();
        transactions().file().remove();
    }

    /// Renames all files except the transaction index for deletion, and returns them. Slices in use
    /// stay readable.
    public List<PooledFile> renameForDeletion() {
        transactions(); // Resolve its path now, before the log file's suffix changes.
        return List.of(aside(log), aside(offsets), aside(times));
    }

    /// Renames the transaction index for deletion. A crash must not restore the log file without
    /// this index.
    public PooledFile renameTransactionsForDeletion() {
        return aside(transactions().file());
    }

    private static PooledFile aside(PooledFile file) {
        file.renameForDeletion();
        return file;
    }

    /// Marks the files as deleted along with their directory. Returns the log file, which may still
    /// have readers.
    public PooledFile abandon() {
        log.abandon();
        offsets.abandon();
        times.abandon();
        if (transactions != null) {
            transactions.file().abandon();
        }
        return log;
    }
}
