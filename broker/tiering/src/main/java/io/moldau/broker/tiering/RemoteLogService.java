package io.moldau.broker.tiering;

import io.moldau.broker.partition.RemoteChunk;
import io.moldau.broker.partition.RemoteLogs;
import io.moldau.broker.tiering.format.SegmentHistory;
import io.moldau.broker.tiering.format.TimestampSearch;
import io.moldau.broker.tiering.read.ChunkLocation;
import io.moldau.broker.tiering.read.ChunkReader;
import io.moldau.broker.tiering.read.StoreCalls;
import io.moldau.env.FailureCauses;
import io.moldau.log.EpochEnd;
import io.moldau.log.TimestampOffset;
import io.moldau.metadata.Outcome;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.TimeoutException;

/// Serves the requests of clients that need the object store. Thread-safe.
final class RemoteLogService implements RemoteLogs {
    private record Deadline(CompletableFuture<?> lookup, long atMs) {}

    private final TieringContext context;
    private final ChunkReader chunks;
    private final StoreCalls calls;
    private final SegmentConfirmations confirmations;
    private final Queue<Deadline> deadlines = new ConcurrentLinkedQueue<>();

    RemoteLogService(
            TieringContext context, ChunkReader chunks, StoreCalls calls, SegmentRepair repair) {
        this.context = context;
        this.chunks = chunks;
        this.calls = calls;
        this.confirmations = new SegmentConfirmations(context, repair);
    }

    @Override
    public CompletableFuture<RemoteChunk> read(TieredLog log, long offset, long localStartOffset) {
        return chunks.read(log, offset, localStartOffset);
    }

    @Override
    public CompletableFuture<Optional<TimestampOffset>> offsetForTimestamp(
            TieredLog log, long timestampMs, long endOffset) {
        return lookUp(() -> search(log, endOffset).firstAtOrAfter(timestampMs));
    }

    @Override
    public CompletableFuture<Optional<TimestampOffset>> maxTimestamp(
            TieredLog log, long timestampMsMin, long endOffset) {
        return lookUp(() -> search(log, endOffset).largest(timestampMsMin));
    }

    @Override
    public CompletableFuture<Long> confirm(TopicPartition name, TieredLog log, long from, long to) {
        return confirmations.confirm(name, log, from, to);
    }

    List<TieringFailure> failures() {
        return confirmations.failures();
    }

    @Override
    public void onFetched(String topic, int bytes) {
        var stats = context.stats().of(topic);
        stats.fetches().increment();
        stats.fetchedBytes().add(bytes);
    }

    @Override
    public void onFetchFailed(String topic) {
        var stats = context.stats().of(topic);
        stats.fetches().increment();
        stats.fetchErrors().increment();
    }

    private TimestampSearch search(TieredLog log, long endOffset) {
        return new TimestampSearch(context.reader(), context.writer().buffers(), log, endOffset);
    }

    @Override
    public CompletableFuture<Long> timestampNear(TieredLog log, long offset) {
        return calls.run(() ->
                ChunkLocation.find(context.reader(), log, offset).chunk().getFirstTimestampMs());
    }

    @Override
    public CompletableFuture<EpochEnd> endOffsetFor(TieredLog log, int epoch) {
        return lookUp(() -> {
            int found = epoch;
            for (var next :
                    SegmentHistory.epochsFrom(context.reader().epochs(log), log.getStartOffset())) {
                if (next.getEpoch() > epoch) {
                    return new EpochEnd(
                            found, Math.max(log.getStartOffset(), next.getStartOffset()));
                }
                found = next.getEpoch();
            }
            return new EpochEnd(found, log.getEndOffset());
        });
    }

    @Override
    public CompletableFuture<Optional<RemoteSegment>> segmentBefore(TieredLog log, long offset) {
        return lookUp(() -> {
            long end = context.reader().committedAt(log, offset).getStartOffset();
            return end <= log.getStartOffset()
                    ? Optional.empty()
                    : Optional.of(context.reader().committedAt(log, end - 1));
        });
    }

    @Override
    public CompletableFuture<Outcome> moveStart(TieredLog log, int leaderEpoch, long offset) {
        var commands = context.commands();
        var change =
                offset >= log.getEndOffset()
                        ? CompletableFuture.completedFuture(LogCommands.dropUpTo(offset))
                        : lookUp(() -> commands.moveStart(log, offset));
        return change.thenCompose(move -> commands.submit(log, leaderEpoch, move))
                .exceptionallyCompose(failure -> {
                    var cause = FailureCauses.unwrap(failure);
                    var current =
                            commands.metadata()
                                    .image()
                                    .tieredLogs()
                                    .log(Uuid.fromString(log.getTopicId()), log.getPartition());
                    boolean hasAdvanced =
                            current != null
                                    && current.getGeneration() == log.getGeneration()
                                    && current.getEndOffset() > log.getEndOffset();
                    if (cause instanceof InvalidUpdateVersionException && hasAdvanced) {
                        return moveStart(current, leaderEpoch, offset);
                    }
                    // Clients retry after these errors.
                    return CompletableFuture.failedFuture(
                            cause instanceof KafkaStorageException
                                            || cause instanceof TimeoutException
                                    ? cause
                                    : cause instanceof ApiException
                                            ? new NotLeaderOrFollowerException(cause.getMessage())
                                            : new TimeoutException(cause.getMessage()));
                });
    }

    private <T> CompletableFuture<T> lookUp(StoreCalls.Call<T> call) {
        var lookup = calls.run(call);
        deadlines.add(
                new Deadline(
                        lookup,
                        context.clock().monotonicMs()
                                + context.options().lookupTimeoutMs().getAsLong()));
        return lookup;
    }

    void tick() {
        long nowMs = context.clock().monotonicMs();
        for (var deadline : deadlines) {
            if (deadline.atMs() <= nowMs) {
                deadline.lookup()
                        .completeExceptionally(
                                new TimeoutException("the object store did not respond in time"));
            }
        }
        deadlines.removeIf(deadline -> deadline.lookup().isDone());
        chunks.tick();
        confirmations.tick();
    }
}
