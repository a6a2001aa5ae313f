package io.moldau.broker.storage;

import io.moldau.broker.shard.Shard;
import io.moldau.log.PartitionLog;
import io.moldau.log.segment.LogDamage;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A partition's log, as those see it who look after all logs of a node. Its names and its shard
/// may be asked for by any thread, all else on that shard only.
public interface ManagedLog {
    TopicPartition name();

    Uuid topicId();

    Shard shard();

    /// Null while it is not open.
    @Nullable PartitionLog openLog();

    /// Asks the log something, opened if it was not; `onFailure` is the answer when it cannot be
    /// read.
    <T extends @Nullable Object> T ask(Function<PartitionLog, T> question, T onFailure);

    /// Records below it are committed; only while the log is open.
    long highWatermark();

    /// Rolls, flushes and deletes what time has come for. Returns whether segments went.
    boolean maintain();

    /// Some of its bytes are not what was written.
    void onDamage(LogDamage damage);

    /// The disk refused in the middle of something: the log is given up, and recovered later.
    void fail(RuntimeException cause);

    /// It was recovered after an unclean stop. Any thread.
    void onRecovered();
}
