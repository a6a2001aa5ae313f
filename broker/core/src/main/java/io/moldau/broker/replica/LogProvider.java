package io.moldau.broker.replica;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.shard.Shard;
import io.moldau.env.DiskErrorType;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Provides the logs of this node's replicas. Thread-safe.
public interface LogProvider {
    /// Opens a log, recovering or creating it if necessary.
    ///
    /// @throws UncheckedIOException on a disk error, or if the data directory is offline
    PartitionLog open(TopicPartition name, Uuid topicId, LogConfig config);

    /// Opens a log on a background thread, so that [#open] does not block on the disk. Disk errors
    /// are left for [#open] to report.
    ///
    /// @param isAwaited whether a request waits, so that the log does not queue behind others
    /// @param isAssigned checked just before opening: whether the replica is still assigned to this
    ///   node
    /// @param done runs afterwards, normally on the background thread
    void openAsync(
            TopicPartition name,
            Uuid topicId,
            LogConfig config,
            boolean isAwaited,
            BooleanSupplier isAssigned,
            Runnable done);

    /// Returns true if this node has had a log of the replica, and no data directory has it. The
    /// replica must not open it, which would create an empty one, before [#replaceMissing].
    boolean isMissing(TopicPartition name, Uuid topicId);

    /// Gives up a missing log.
    void replaceMissing(TopicPartition name, Uuid topicId);

    /// Returns true if the node's registration reports that the log may have lost records.
    boolean mayLackRecords(TopicPartition name);

    /// Returns the data directory of the log, or null before its first use.
    @Nullable DataDir directoryOf(TopicPartition name);

    /// Returns the free space level of the log's disk.
    DiskSpaceLevel diskSpaceLevel(TopicPartition name);

    /// Returns the executor for tasks that block on the log's disk, which must not run on a shard
    /// thread.
    Executor flusher(TopicPartition name);

    /// Returns the executor for flushes that an acknowledgement waits for. It has no other tasks.
    Executor syncer(TopicPartition name);

    /// Returns what submits the shard's appends to the journal of an open log's directory.
    JournalBatcher journalBatcher(TopicPartition name, Shard shard);

    /// Returns the executor that reads ahead from the log's disk. It does not wait for flushes.
    Executor prefetcher(TopicPartition name);

    /// Returns the executor for searches of the log's files. It leaves threads for reading ahead.
    Executor searcher(TopicPartition name);

    /// Returns the executor that removes the log. It leaves threads for flushes, and discards its
    /// tasks when the node stops.
    Executor remover(TopicPartition name, Uuid topicId);

    /// Like [#remover], for truncations. The directory counts as stalled while one hangs.
    Executor truncator(TopicPartition name, Uuid topicId);

    /// Checkpoints the log start offset. One write serves all logs that request it concurrently.
    ///
    /// @param done runs afterwards, on a background thread; [PartitionLog#durableStartOffset()]
    ///   shows whether the write succeeded
    void storeLogStart(TopicPartition name, Runnable done);

    /// Called after a flush of the log has completed.
    void onFlushed(TopicPartition name, long tookNanos);

    /// Classifies a disk error of the log. If the disk seems to have failed or to be full, triggers
    /// a check of the data directory.
    DiskErrorType onDiskError(TopicPartition name, Throwable error);

    /// Records that corruption was detected in a log.
    void onCorruption();

    /// Records that a corrupt log was truncated in order to be replicated again.
    void onRepaired();

    /// Discards the in-memory state of a log whose disk failed. The next [#open] recovers the log.
    void abandon(TopicPartition name, PartitionLog log);

    /// Closes a log and keeps its files for an operator; the next [#open] creates an empty log.
    void setAside(TopicPartition name, PartitionLog log, String reason);

    /// Like [#setAside], for a replica that continues without these records. They can be exported.
    void setAsideAsLost(TopicPartition name, PartitionLog log, String reason);

    /// Copies the records from `offset` on to a stray directory that expires. Blocks, and never
    /// fails.
    ///
    /// @param areReplaced whether other records will get their offsets
    void keepTruncated(TopicPartition name, PartitionLog log, long offset, boolean areReplaced);

    /// Deletes a log's files.
    void delete(TopicPartition name, PartitionLog log);

    /// Closes the log of a deleted topic and keeps its files, from which [#open] restores it.
    void moveToTrash(TopicPartition name, Uuid topicId);

    /// Unregisters a log that is no longer assigned to this node, whether or not its files could be
    /// deleted.
    void unregister(TopicPartition name, Uuid topicId);
}
