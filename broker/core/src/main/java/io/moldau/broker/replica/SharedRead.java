package io.moldau.broker.replica;

import io.moldau.broker.replication.stream.ReadRecords;
import io.moldau.broker.shard.Shard;
import org.jspecify.annotations.Nullable;

/// A leader's latest read for a follower, which the other followers at that offset get too.
///
/// It is kept only until the shard has run the tasks that were queued at the time of the read.
/// These include the frames of all followers that have credit, so a stalled follower holds no
/// memory here. Confined to the partition's shard thread.
final class SharedRead {
    private final Shard shard;
    private final Runnable discard = this::discard;
    private @Nullable ReadRecords records;
    private long fromOffset;

    SharedRead(Shard shard) {
        this.shard = shard;
    }

    /// Returns the records that start at `offset` if they fit in `bytesMax`, and otherwise null.
    @Nullable ReadRecords find(long offset, int bytesMax) {
        return records != null && fromOffset == offset && records.sizeBytes() <= bytesMax
                ? records
                : null;
    }

    /// Takes ownership of `read`, which starts at `offset`.
    void keep(long offset, ReadRecords read) {
        boolean isDiscardQueued = records != null;
        discard();
        records = read;
        fromOffset = offset;
        if (!isDiscardQueued && !shard.offer(discard)) {
            discard();
        }
    }

    private void discard() {
        if (records != null) {
            records.close();
            records = null;
        }
    }
}
