package io.moldau.broker.partition;

import io.moldau.broker.replica.BackgroundReads;
import io.moldau.broker.replica.Replica;
import io.moldau.log.EpochEnd;
import io.moldau.log.PartitionLog;
import io.moldau.log.TimestampOffset;
import io.moldau.log.TimestampSearch;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Presents a partition's local log and its records in the object store as one log. For a topic
/// that is not tiered, that is the local log. Confined to the partition's shard thread.
///
/// ```
/// start offset        local start offset     tiered end offset     log end offset
///      |--- in the store only ---|--- in both ---|--- local only ---|
/// ```
///
/// [PartitionLog#logStartOffset()] is the local start offset. Clients see [#startOffset].
public final class PartitionTier {
    private final Replica replica;
    private final Supplier<@Nullable RemoteLogs> remoteLogs;
    private @Nullable Map<String, CompletableFuture<Long>> searches;

    /// @param remoteLogs supplies null if this node has no object store
    PartitionTier(Replica replica, Supplier<@Nullable RemoteLogs> remoteLogs) {
        this.replica = replica;
        this.remoteLogs = remoteLogs;
    }

    /// Returns null unless the topic is tiered.
    public @Nullable TieredLog state() {
        return replica.tier();
    }

    /// Returns true while the store may have records beyond the local log, after `moldau recover`.
    public boolean isAdopting() {
        var state = state();
        return state != null && state.getAdopting();
    }

    /// Returns the first offset that clients can read.
    public long startOffset(PartitionLog log) {
        return TieredLogs.startOffset(state(), log.logStartOffset());
    }

    /// Returns true if clients must not learn yet that the records below [#startOffset] are
    /// deleted. When tiered storage is disabled, the leader's local start becomes the start offset,
    /// and a replica that still has earlier records would bring them back as the next leader.
    public boolean isStartPending(PartitionLog log) {
        var state = state();
        long start = startOffset(log);
        return replica.hasTieringJustEnded()
                && start > (state == null ? 0 : state.getStartOffset())
                && replica.followersLowWatermark() < start;
    }

    /// Returns the leader epoch of the record at [#startOffset], or `orElse` if there is none.
    public int startEpoch(PartitionLog log, int orElse) {
        var state = state();
        return state != null && state.hasOldest()
                ? state.getStartEpoch()
                : log.epochOf(startOffset(log)).orElse(orElse);
    }

    /// Returns the state if the record at `offset` must be read from the store, otherwise null. The
    /// offset must not be below [#startOffset].
    public @Nullable TieredLog remoteAt(PartitionLog log, long offset) {
        var state = state();
        return state != null
                        && offset < log.logStartOffset()
                        && offset >= state.getStartOffset()
                        && (offset < state.getEndOffset() || state.getAdopting())
                ? state
                : null;
    }

    /// See [RemoteLogs#read].
    ///
    /// @param state the result of [#remoteAt]
    public CompletableFuture<RemoteChunk> read(TieredLog state, PartitionLog log, long offset) {
        return remote(state, logs -> logs.read(state, offset, log.logStartOffset()));
    }

    /// Applies `reader` to the chunk that has `offset`. Returns null if it is not cached or cannot
    /// be read, which says nothing about the local log.
    public <T> @Nullable T withChunk(
            TieredLog state, PartitionLog log, long offset, Function<RemoteChunk, T> reader) {
        var load = read(state, log, offset);
        return load.state() == Future.State.SUCCESS ? load.resultNow().tryRead(reader) : null;
    }

    /// Returns the offset that [#offsetForTimestamp] finds, or [Long#MAX_VALUE] if it finds none.
    /// Returns null while the store is searched; a later call with the same `key` has that result.
    public @Nullable Long pollOffsetForTimestamp(PartitionLog log, String key, long timestampMs) {
        return poll(
                "time " + key,
                () ->
                        withStore(log, timestampMs, log.offsetForTimestamp(timestampMs))
                                .thenApply(found ->
                                        found.map(TimestampOffset::offset).orElse(Long.MAX_VALUE)));
    }

    /// Returns the offset from which this log may differ from the log of an earlier leader epoch.
    /// Returns null while the store is searched; a later call has that result.
    public @Nullable Long pollEndOfEpoch(PartitionLog log, int epoch) {
        if (endsInStore(log, epoch)) {
            var state = state();
            return poll(
                    "epoch " + epoch,
                    () ->
                            remote(state, logs -> logs.endOffsetFor(state, epoch))
                                    .thenApply(EpochEnd::endOffset));
        }
        long endOffset = log.endOffsetFor(epoch).endOffset();
        return Math.max(log.logStartOffset(), endOffset < 0 ? log.logEndOffset() : endOffset);
    }

    private @Nullable Long poll(String key, Supplier<CompletableFuture<Long>> start) {
        if (searches == null) {
            searches = new HashMap<>();
        }
        var search = searches.computeIfAbsent(key, _ -> start.get());
        if (search.isDone()) {
            searches.remove(key);
        }
        return search.state() == Future.State.SUCCESS ? search.resultNow() : null;
    }

    /// Returns the first record whose timestamp is at least `timestampMs`.
    public CompletableFuture<Optional<TimestampOffset>> offsetForTimestamp(
            PartitionLog log, long timestampMs) {
        return BackgroundReads.search(
                        replica.logHandle(), TimestampSearch.atOrAfter(log, timestampMs))
                .thenCompose(local -> withStore(log, timestampMs, local));
    }

    private CompletableFuture<Optional<TimestampOffset>> withStore(
            PartitionLog log, long timestampMs, Optional<TimestampOffset> local) {
        return search(
                log,
                timestampMs,
                local,
                (logs, state, end) -> logs.offsetForTimestamp(state, timestampMs, end));
    }

    /// Returns the first record with the largest timestamp.
    public CompletableFuture<Optional<TimestampOffset>> maxTimestamp(PartitionLog log) {
        return BackgroundReads.search(replica.logHandle(), TimestampSearch.largest(log))
                .thenCompose(local -> largestWithStore(log, local));
    }

    private CompletableFuture<Optional<TimestampOffset>> largestWithStore(
            PartitionLog log, Optional<TimestampOffset> local) {
        long localMs = local.map(TimestampOffset::timestampMs).orElse(0L);
        return search(
                log, localMs, local, (logs, state, end) -> logs.maxTimestamp(state, localMs, end));
    }

    private interface Search {
        CompletableFuture<Optional<TimestampOffset>> run(
                RemoteLogs logs, TieredLog state, long endOffset);
    }

    /// The local log is searched first, so that no record is missed when its start offset advances.
    private CompletableFuture<Optional<TimestampOffset>> search(
            PartitionLog log, long timestampMsMin, Optional<TimestampOffset> local, Search search) {
        var state = remoteAt(log, startOffset(log));
        if (state == null || (!state.getAdopting() && state.getMaxTimestampMs() < timestampMsMin)) {
            return CompletableFuture.completedFuture(local);
        }
        long end = log.logStartOffset();
        return remote(state, logs -> search.run(logs, state, end))
                .thenApply(found -> found.or(() -> local));
    }

    /// Runs `counter` unless this node has no object store. May be called from any thread.
    public void count(Consumer<RemoteLogs> counter) {
        var logs = remoteLogs.get();
        if (logs != null) {
            counter.accept(logs);
        }
    }

    /// See [RemoteLogs#timestampNear].
    CompletableFuture<Long> timestampNear(TieredLog state, long offset) {
        return remote(state, logs -> logs.timestampNear(state, offset));
    }

    /// See [RemoteLogs#segmentBefore].
    CompletableFuture<Optional<RemoteSegment>> segmentBefore(TieredLog state, long offset) {
        return remote(state, logs -> logs.segmentBefore(state, offset));
    }

    /// See [PartitionLog#visibleEndFor].
    public CompletableFuture<EpochEnd> visibleEndFor(
            PartitionLog log, int epoch, int currentEpoch) {
        var state = state();
        return endsInStore(log, epoch)
                ? remote(state, logs -> logs.endOffsetFor(state, epoch))
                : CompletableFuture.completedFuture(log.visibleEndFor(epoch, currentEpoch));
    }

    private boolean endsInStore(PartitionLog log, int epoch) {
        var state = remoteAt(log, startOffset(log));
        return isAdopting()
                || (state != null
                        && epoch >= 0
                        && epoch < state.getNewest().getLastEpoch()
                        && epoch < log.epochOf(log.logStartOffset()).orElse(Integer.MAX_VALUE));
    }

    /// See [RemoteLogs#moveStart]. This node must be the leader.
    CompletableFuture<?> moveStart(TieredLog state, long offset) {
        int leaderEpoch = replica.leaderEpoch();
        return offset <= state.getStartOffset()
                ? CompletableFuture.completedFuture(null)
                : remote(
                        state,
                        logs -> logs.moveStart(state, leaderEpoch, offset).thenApply(_ -> true));
    }

    private <T> CompletableFuture<T> remote(
            TieredLog state, Function<RemoteLogs, CompletableFuture<T>> operation) {
        var logs = remoteLogs.get();
        if (logs == null || state.getAdopting()) {
            return CompletableFuture.failedFuture(
                    new KafkaStorageException(
                            logs == null
                                    ? "this node has no remote.storage.url"
                                    : "the partition has not been compared with the object store since the recovery"));
        }
        return operation.apply(logs);
    }

    /// Returns the error with which a request reports the failure of one of these futures.
    public static Errors errorOf(Throwable failure) {
        var error = Errors.forException(failure);
        return error == Errors.UNKNOWN_SERVER_ERROR ? Errors.KAFKA_STORAGE_ERROR : error;
    }
}
