package io.moldau.broker.partition.append;

import io.moldau.broker.shard.Shard;
import io.moldau.log.AppendResult;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchPolicy;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The partition that receives a [PendingAppend]. All methods but [#shard()] must run on that
/// shard.
@NullMarked
public interface AppendTarget {
    Shard shard();

    /// Returns null if the log is not open.
    @Nullable PartitionLog openLog();

    /// Returns the settings that [#append] would apply now, or null if it would not read the batch.
    /// Does not open the log.
    @Nullable BatchPolicy batchPolicy();

    /// Appends a producer's batch and passes the result to `callback`. The result is delayed until
    /// the flush that `flush.messages` requires and, if `acksAll` is set, until the records are
    /// committed.
    ///
    /// @param records one record batch; its base offset and leader epoch are overwritten in place
    void append(ByteBuffer records, AppendOptions options, Consumer<AppendResult> callback);
}
