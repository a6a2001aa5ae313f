package io.moldau.log;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.log.journal.Journal;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.log.segment.AsyncFileDeleter;
import io.moldau.log.segment.FilePool;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/// The resources shared by the logs of one log directory.
///
/// @param syncRoot fsyncs the log directory if partition directories were created in it
/// @param checkpoint writes the directory's checkpoints; called when a recovery point decreases
/// @param checkpointIfAbove writes them unless no stored offset of the partition exceeds the given
///   one
/// @param backgroundExecutor runs tasks that may block on the disk, which a shard thread should not
/// @param scanExecutor runs reads of up to a whole segment, for which no request waits
/// @param flushedBytes the bytes flushed since the last checkpoint
/// @param pageCacheInput all bytes that were flushed or prefetched, which displace cached ones
/// @param onRecovered receives the number of segment bytes that recovery has processed
/// @param producerMemory read when a log is opened
public record LogContext(
        Disk disk,
        FilePool files,
        AsyncFileDeleter fileDeleter,
        Journal journal,
        Clock clock,
        Runnable checkpoint,
        ObjLongConsumer<TopicPartition> checkpointIfAbove,
        Runnable syncRoot,
        Executor backgroundExecutor,
        Executor scanExecutor,
        AtomicLong flushedBytes,
        AtomicLong pageCacheInput,
        OffsetChanges offsetChanges,
        LongConsumer onRecovered,
        Supplier<ProducerMemory> producerMemory) {}
