package io.moldau.broker.partition;

import io.moldau.log.EpochEnd;
import io.moldau.log.TimestampOffset;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/// Access to the records that are in the object store. No method blocks. A future fails with the
/// `ApiException` that a client is to receive. Thread-safe.
public interface RemoteLogs {
    /// Returns the chunk with the first batch that ends above `offset`, which must be below the
    /// log's end offset. The future is complete if the chunk is cached. Otherwise the caller should
    /// call again when it completes, which also reports a failure.
    ///
    /// @param localStartOffset the offset up to which later chunks are read ahead
    CompletableFuture<RemoteChunk> read(TieredLog log, long offset, long localStartOffset);

    /// Finds the first record below `endOffset` whose timestamp is at least `timestampMs`.
    CompletableFuture<Optional<TimestampOffset>> offsetForTimestamp(
            TieredLog log, long timestampMs, long endOffset);

    /// Finds the first record with the largest timestamp among those below `endOffset`, if that
    /// timestamp is at least `timestampMsMin`.
    CompletableFuture<Optional<TimestampOffset>> maxTimestamp(
            TieredLog log, long timestampMsMin, long endOffset);

    /// Returns the first timestamp of the chunk that contains `offset`, without reading records.
    CompletableFuture<Long> timestampNear(TieredLog log, long offset);

    /// Returns the end of a leader epoch that is older than the last one of the log's segments.
    CompletableFuture<EpochEnd> endOffsetFor(TieredLog log, int epoch);

    /// Returns the last segment that ends at or below `offset`, which must be within the log.
    CompletableFuture<Optional<RemoteSegment>> segmentBefore(TieredLog log, long offset);

    /// Deletes the records below `offset`. Completes when the quorum has committed that.
    CompletableFuture<?> moveStart(TieredLog log, int leaderEpoch, long offset);

    /// Looks for the objects with the records from `from` up to `to` in this node's store, and
    /// returns the offset up to which it has found them. After a failure, the next call waits.
    CompletableFuture<Long> confirm(TopicPartition name, TieredLog log, long from, long to);

    /// Counts a fetch that returned remote records.
    void onFetched(String topic, int bytes);

    void onFetchFailed(String topic);
}
