package io.moldau.broker.replica;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.Room;
import io.moldau.env.DiskTrouble;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Where the logs of a node's replicas lie. Any thread.
public interface LogProvider {
    /// Opens a log, and recovers or makes it where that is needed.
    ///
    /// @throws UncheckedIOException the disk refused, or the directory is offline
    PartitionLog open(TopicPartition name, Uuid topicId, LogConfig config);

    /// Has the same done beside the shards, so that [#open] need not wait for the disk. What the
    /// disk refuses is for [#open] to tell.
    ///
    /// @param isWanted asked at the last moment: whether the log is still this node's
    /// @param done runs afterwards, beside the shards
    void openAhead(
            TopicPartition name,
            Uuid topicId,
            LogConfig config,
            BooleanSupplier isWanted,
            Runnable done);

    /// The directory that holds the log; null before its first use.
    @Nullable DataDir directoryOf(TopicPartition name);

    /// How much room the log's disk has for more of it.
    Room room(TopicPartition name);

    /// Runs what waits for the log's disk, beside the shards.
    Executor flusher(TopicPartition name);

    /// Has the disk keep where the log starts. One write serves all logs that ask meanwhile.
    ///
    /// @param done runs afterwards, beside the shards: [PartitionLog#durableStartOffset()] says
    ///   what came of it
    void storeLogStart(TopicPartition name, Runnable done);

    /// Some of the log has become durable.
    void onFlushed(TopicPartition name);

    /// What the log's disk meant when it refused. If it is broken or full, that is looked into.
    DiskTrouble onRefused(TopicPartition name, Throwable refusal);

    /// Damage was found in a log.
    void onDamage();

    /// A damaged log was cut, to be fetched again.
    void onRepaired();

    /// Forgets a log whose disk failed; the next [#open] recovers it.
    void abandon(TopicPartition name, PartitionLog log);

    /// Closes a log and keeps its files for an operator; the next [#open] creates an empty log.
    void setAside(TopicPartition name, PartitionLog log, String reason);

    /// Removes a log's files.
    void delete(TopicPartition name, PartitionLog log);

    /// The log is none of this node's any more, whether its files could be removed or not.
    void forget(TopicPartition name);
}
