package io.moldau.broker.partition;

import io.moldau.broker.replica.BackgroundReads;
import org.jspecify.annotations.NullMarked;

/// Loads records that are not in memory on another thread, so that their read does not block the
/// shard. Must run on the partition's shard thread.
@NullMarked
public final class PartitionPrefetcher {
    /// The delay before a download that has failed is tried again.
    private static final long REMOTE_RETRY_MS = 500;

    private PartitionPrefetcher() {}

    /// Starts to load the records at `offset` if they are in the object store and not cached, or on
    /// the disk and perhaps not in the page cache. Returns true in that case, and later calls
    /// `onLoaded` on the shard.
    ///
    /// @param reads how many consecutive reads of `readBytes` to load from the disk
    public static boolean prefetch(
            Partition partition, long offset, int readBytes, int reads, Runnable onLoaded) {
        return partition.query(
                log -> {
                    var remote = partition.tier().remoteAt(log, offset);
                    if (remote == null) {
                        return BackgroundReads.prefetch(
                                partition.replica().logHandle(),
                                offset,
                                readBytes,
                                reads,
                                onLoaded);
                    }
                    var load = partition.tier().read(remote, log, offset);
                    if (load.isCompletedExceptionally()) {
                        var _ = partition.shard().schedule(REMOTE_RETRY_MS, onLoaded);
                    } else if (load.isDone()) {
                        return false;
                    } else {
                        var _ = load.whenComplete((_, _) -> partition.shard().offer(onLoaded));
                    }
                    return true;
                },
                false);
    }
}
