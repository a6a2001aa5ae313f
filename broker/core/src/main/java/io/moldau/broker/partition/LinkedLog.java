package io.moldau.broker.partition;

import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.partition.append.LeaderAppender;
import io.moldau.broker.replica.Replica;
import io.moldau.log.AppendResult;
import io.moldau.log.EpochEnd;
import io.moldau.log.LogRead;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.proto.tiering.TieredLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The operations of a cluster link on a partition that this node leads.
///
/// An instance is valid for one leader epoch. A promotion starts a new epoch, so no copied batch
/// can follow a client's. Methods must run on the partition's shard thread, except where noted.
public final class LinkedLog {
    private static final int PREFETCH_TIMEOUT_S = 10;

    /// @param stableOffset the last stable offset
    /// @param lastEpoch the leader epoch of the last batch, or -1 if the log is empty
    public record Position(
            long startOffset,
            long endOffset,
            long highWatermark,
            long stableOffset,
            int lastEpoch) {}

    /// Records below the last stable offset. The caller must release the slice.
    public record StableRead(Position position, LogRead read, List<AbortedTransaction> aborted) {}

    private final Partition partition;
    private final Replica replica;
    private final int leaderEpoch;
    private volatile @Nullable PartitionLog lastLog;

    public LinkedLog(Partition partition, int leaderEpoch) {
        this.partition = partition;
        this.replica = partition.replica();
        this.leaderEpoch = leaderEpoch;
    }

    private boolean isLeader() {
        return replica.isLeader()
                && replica.leaderEpoch() == leaderEpoch
                && !partition.awaitsRecovery();
    }

    /// Returns null if this node does not lead in the epoch or the log is unavailable.
    public @Nullable Position position() {
        return isLeader() ? partition.query(this::positionIn, null) : null;
    }

    private Position positionIn(PartitionLog log) {
        lastLog = log;
        var tier = partition.tier().state();
        long end = log.logEndOffset();
        long highWatermark = replica.highWatermark();
        return new Position(
                partition.tier().startOffset(log),
                end,
                highWatermark,
                log.lastStableOffset(highWatermark),
                end > log.logStartOffset()
                        ? log.epochOf(end - 1).orElse(-1)
                        : lastEpochIn(tier, end));
    }

    private static int lastEpochIn(@Nullable TieredLog tier, long endOffset) {
        return tier != null && tier.hasNewest() && tier.getEndOffset() == endOffset
                ? tier.getNewest().getLastEpoch()
                : -1;
    }

    /// See [Replica#haveSuccessorsTruncated].
    public boolean haveSuccessorsTruncated() {
        return isLeader() && replica.haveSuccessorsTruncated();
    }

    /// Returns where the largest epoch up to `epoch` ends, or null like [#position()]. May be
    /// called from any thread.
    public CompletableFuture<@Nullable EpochEnd> endOfEpoch(int epoch) {
        return CompletableFuture.supplyAsync(
                () -> isLeader() ? partition.query(log -> log.endOffsetFor(epoch), null) : null,
                partition.shard());
    }

    /// Returns the end offset of the log that was last open, or -1. May be called from any thread.
    public long endOffsetHint() {
        var log = lastLog;
        return log == null ? -1 : log.logEndOffset();
    }

    /// Appends the source's batches unchanged.
    ///
    /// @param endOffset the log end offset for which the batches were fetched
    public AppendResult append(long endOffset, ByteBuffer batches) {
        var position = position();
        if (position == null || position.endOffset() != endOffset) {
            return AppendResult.Rejected.of(
                    Errors.NOT_LEADER_OR_FOLLOWER, "the local log is unavailable or has changed");
        }
        var logHandle = replica.logHandle();
        if (logHandle.diskSpaceLevel() != DiskSpaceLevel.ENOUGH) {
            return LeaderAppender.storageFailure(logHandle.diskFullMessage());
        }
        try {
            return replica.appendCopies(batches);
        } catch (RuntimeException e) {
            logHandle.handleAppendFailure(e);
            return LeaderAppender.storageFailure("the write to disk failed: " + e.getMessage());
        }
    }

    /// Ends the transactions that are open in a copy. The caller finds the result in [#position()].
    ///
    /// @param commits the markers by producer ID; the other transactions are aborted
    public void endTransactions(Map<Long, TxnEndMarker> commits) {
        if (position() == null) {
            return;
        }
        var logHandle = replica.logHandle();
        try {
            var transactions = logHandle.log().transactions();
            var _ = transactions.firstOpenOffset(); // Loads the producer state.
            for (var open : transactions.open()) {
                long id = open.producerId();
                var commit = commits.get(id);
                var _ =
                        replica.appendMarker(
                                new TxnEndMarker(
                                        id,
                                        commit == null
                                                ? open.producerEpoch()
                                                : commit.producerEpoch(),
                                        Math.max(0, transactions.coordinatorEpochOf(id)),
                                        commit != null,
                                        commit == null ? 0 : commit.decidedMs()));
            }
        } catch (RuntimeException e) {
            logHandle.handleAppendFailure(e);
        }
    }

    /// Deletes the committed records below the source's log start offset.
    public void followLogStart(long offset) {
        var position = position();
        if (position != null) {
            long target =
                    Math.min(Math.min(offset, position.highWatermark()), partition.rewindLimit());
            if (target > position.startOffset()) {
                partition.recordDeleter().followSourceStart(target);
            }
        }
    }

    /// Makes the log continue empty at `offset` when the next leader epoch begins on this node. The
    /// followers then do the same, because their logs end before the leader's starts.
    public void restartInNextEpoch(long offset) {
        if (isLeader()) {
            replica.restartInNextEpoch(offset);
        }
    }

    /// Reads from the batch that contains `offset`, or from the log start offset if that is higher.
    /// The result is null under the same conditions as [#position()]. May be called from any
    /// thread.
    public CompletableFuture<@Nullable StableRead> readStable(long offset, int maxBytes) {
        return read(offset, maxBytes, Position::stableOffset);
    }

    /// Like [#readStable], but up to the offset that `limit` selects.
    public CompletableFuture<@Nullable StableRead> read(
            long offset, int maxBytes, ToLongFunction<Position> limit) {
        return CompletableFuture.completedFuture(offset)
                .thenComposeAsync(from -> prefetch(from, maxBytes), partition.shard())
                .thenApplyAsync(
                        _ ->
                                isLeader()
                                        ? partition.query(
                                                log -> read(log, offset, maxBytes, limit), null)
                                        : null,
                        partition.shard());
    }

    /// Loads old records from the disk or the object store, so that the shard does not wait for
    /// them.
    private CompletableFuture<Boolean> prefetch(long offset, int maxBytes) {
        var loaded = new CompletableFuture<Boolean>();
        var position = position();
        Runnable onLoaded = () -> loaded.complete(true);
        boolean isLoading =
                position != null
                        && offset < position.endOffset()
                        && PartitionPrefetcher.prefetch(
                                partition,
                                Math.max(offset, position.startOffset()),
                                maxBytes,
                                1,
                                onLoaded);
        // The callback is dropped if the node stops.
        return isLoading
                ? loaded.completeOnTimeout(false, PREFETCH_TIMEOUT_S, TimeUnit.SECONDS)
                : CompletableFuture.completedFuture(false);
    }

    private @Nullable StableRead read(
            PartitionLog log, long offset, int maxBytes, ToLongFunction<Position> limit) {
        var position = positionIn(log);
        long end = limit.applyAsLong(position);
        long from = Math.clamp(offset, position.startOffset(), position.endOffset());
        var remote = partition.tier().remoteAt(log, from);
        if (remote != null) {
            return partition
                    .tier()
                    .withChunk(
                            remote,
                            log,
                            from,
                            chunk -> {
                                var file = chunk.file();
                                var slice =
                                        file.read(
                                                file.positionOf(from),
                                                file.positionOf(end),
                                                maxBytes);
                                return new StableRead(
                                        position,
                                        new LogRead(
                                                slice,
                                                from,
                                                position.startOffset(),
                                                position.endOffset()),
                                        chunk.abortedFrom(from));
                            });
        }
        var read = log.read(Math.max(from, log.logStartOffset()), end, maxBytes, true);
        return new StableRead(position, read, log.transactions().abortedIn(read, end));
    }
}
