package io.moldau.broker.storage;

import io.moldau.broker.shard.Shard;
import io.moldau.log.PartitionLog;
import io.moldau.log.segment.LogCorruption;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A partition's log as seen by the node-wide background tasks. Any thread may read the name, topic
/// id and shard; unless noted, all other methods must run on that shard.
public interface ManagedLog {
    TopicPartition name();

    Uuid topicId();

    Shard shard();

    /// Returns the log, or null if it is not open.
    @Nullable PartitionLog openLog();

    /// Applies a function to the log, opening it if necessary. Returns `fallback` if the log cannot
    /// be read.
    <T extends @Nullable Object> T query(Function<PartitionLog, T> function, T fallback);

    /// Returns the high watermark. Valid only while the log is open.
    long highWatermark();

    /// Returns the offset from which compaction must retain tombstones and transaction markers,
    /// because another replica may still have to copy them from this log.
    long replicatedEndOffset();

    /// Returns the offset from which a rewind may remove the records, so that they must not replace
    /// earlier ones, be deleted or be uploaded.
    default long rewindLimit() {
        return Long.MAX_VALUE;
    }

    /// Returns the offset below which the records and the outcomes of their transactions are final.
    default long finalEndOffset(PartitionLog log) {
        return Math.min(log.lastStableOffset(highWatermark()), rewindLimit());
    }

    /// Rolls, flushes and deletes segments that are due. Returns true if segments were deleted.
    boolean maintain();

    /// Reports corruption in the log.
    void onCorruption(LogCorruption corruption);

    /// Reports a disk error during an operation. The log is closed and recovered later.
    void fail(RuntimeException cause);

    /// Called after the log was recovered from an unclean shutdown. Thread-safe.
    void onRecovered();

    /// Starts to open the log on another thread. Returns false if that is not needed, and otherwise
    /// later calls `onOpened` on the shard, also if the open has failed.
    default boolean openAsync(Runnable onOpened) {
        return false;
    }
}
