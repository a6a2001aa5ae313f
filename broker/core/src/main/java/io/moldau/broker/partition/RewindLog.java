package io.moldau.broker.partition;

import io.moldau.broker.disk.DataDir;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.log.WholeBatches;
import io.moldau.proto.link.RewindTask;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The operations of a rewind on a replica, in any role. No method blocks. Thread-safe.
@NullMarked
public record RewindLog(Partition partition) {
    private static final int READ_BYTES = 1 << 20;

    /// @param startOffset includes the records that only the object store has
    /// @param lastEpoch the leader epoch of the last local batch, or -1
    /// @param compactedEnd no compaction has used a record from this offset on
    /// @param tier null unless the topic is tiered
    public record State(
            long startOffset,
            long localStartOffset,
            long endOffset,
            int lastEpoch,
            long compactedEnd,
            @Nullable TieredLog tier,
            DataDir directory) {}

    public CompletableFuture<State> state() {
        return onShard(log -> {
            var directory = partition.directory();
            if (directory == null || partition.tier().isAdopting()) {
                return CompletableFuture.failedFuture(unavailable());
            }
            var tier = partition.tier().state();
            long end = log.logEndOffset();
            return CompletableFuture.completedFuture(
                    new State(
                            partition.tier().startOffset(log),
                            log.logStartOffset(),
                            tier == null || partition.replica().view().truncation() != null
                                    ? end
                                    : Math.max(end, tier.getEndOffset()),
                            log.epochOf(end - 1).orElse(-1),
                            compactedEnd(log),
                            tier,
                            directory));
        });
    }

    /// A compaction that was interrupted or is still running has recorded nothing, so every closed
    /// segment counts.
    private static long compactedEnd(PartitionLog log) {
        long cleaned = log.cleaning().cleanedUpTo();
        return log.config().compacts() && log.segmentCount() > 1
                ? Math.max(cleaned, new LogTiering(log).activeStartOffset())
                : cleaned;
    }

    /// Reads whole batches from the one that contains `offset`; empty at the end of the log.
    public CompletableFuture<Optional<WholeBatches>> read(long offset) {
        return onShard(log -> {
            var tier = partition.tier().state();
            boolean isLocal = offset >= log.logStartOffset() && offset < log.logEndOffset();
            if (tier != null
                    && !isLocal
                    && offset >= tier.getStartOffset()
                    && offset < tier.getEndOffset()) {
                return partition
                        .tier()
                        .read(tier, log, offset)
                        .thenApply(chunk -> Optional.of(restOf(chunk, offset)));
            }
            return isLocal
                    ? CompletableFuture.completedFuture(
                            Optional.ofNullable(log.readWhole(offset, READ_BYTES)))
                    : CompletableFuture.failedFuture(
                            new IOException("the log has changed during the read"));
        });
    }

    private static WholeBatches restOf(RemoteChunk chunk, long offset) {
        var file = chunk.file();
        int position = file.positionOf(offset);
        var rest =
                new WholeBatches(
                        file.slice(position, file.sizeBytes() - position), chunk.endOffset());
        chunk.onReadToEnd();
        return rest;
    }

    /// See [RemoteLogs#segmentBefore].
    public CompletableFuture<Optional<RemoteSegment>> segmentBefore(TieredLog tier, long offset) {
        return partition.tier().segmentBefore(tier, offset);
    }

    /// Durably removes the records from `offset` on, if `task` is what the replica waits for.
    public CompletableFuture<Boolean> truncate(RewindTask task, long offset) {
        return onShard(_ -> {
            var truncated = new CompletableFuture<Boolean>();
            partition.replica().rewind(task, offset, truncated::complete);
            return truncated.thenCompose(
                    isDone -> isDone ? truncated : CompletableFuture.failedFuture(unavailable()));
        });
    }

    private <T> CompletableFuture<T> onShard(
            Function<PartitionLog, CompletableFuture<T>> operation) {
        var started = new CompletableFuture<CompletableFuture<T>>();
        partition.execute(() -> {
            var failed = CompletableFuture.<T>failedFuture(unavailable());
            started.complete(
                    partition.awaitsRecovery() ? failed : partition.query(operation, failed));
        });
        return started.thenCompose(result -> result);
    }

    private IOException unavailable() {
        return new IOException(
                partition.isCorrupt()
                        ? "the log is corrupt"
                        : "the log is unavailable; it is being recovered, or its disk has failed");
    }
}
