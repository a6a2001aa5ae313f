package io.moldau.broker.tiering;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.tiering.format.PreparedSegment;
import io.moldau.env.FailureCauses;
import io.moldau.log.PartitionLog;
import io.moldau.log.UploadSource;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.CommitSegment;
import io.moldau.proto.tiering.LogChange;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/// The uploads of a partition in one leader epoch. Confined to the partition's shard thread.
///
/// Segments are verified one after the other, because each index has the checksum of the previous
/// one. Their objects are then written in parallel, and committed in order. The last one that is
/// due waits for the others, so that the newest object of an idle partition has no pending
/// predecessor, and a reader without the metadata can tell a lost object from an unfinished upload.
final class UploadPipeline {
    static final int PARALLEL_UPLOADS = 4;

    /// Runs on the shard after each upload.
    interface Listener {
        void onUploaded(TieredLog log, long nonce, boolean isCommitted);

        void onFailed(TieredLog log, long nonce, Throwable failure);
    }

    private final Partition partition;
    private final TieringContext context;
    private final UploadSources sources;
    private final Listener listener;
    private final Leadership leadership;
    private final FirstCommit firstCommit;

    /// The log as it will be when all prepared segments are committed, and its newest index.
    private TieredLog tail;

    private @Nullable SegmentIndex tailIndex;
    private CompletableFuture<?> lastCommit = CompletableFuture.completedFuture(null);
    private @Nullable CompletableFuture<Void> attempt;
    private @Nullable Throwable failure;
    private int inFlight;
    private int inFlightMax;
    private boolean isPreparing;

    UploadPipeline(
            Partition partition, TieringContext context, Leadership leadership, Listener listener) {
        this.partition = partition;
        this.context = context;
        this.leadership = leadership;
        this.listener = listener;
        this.sources = new UploadSources(partition, context);
        this.firstCommit = new FirstCommit();
        this.tail = leadership.log();
    }

    UploadSources sources() {
        return sources;
    }

    boolean isOf(@Nullable Leadership current) {
        return current != null
                && current.epoch() == leadership.epoch()
                && current.log().getGeneration() == leadership.log().getGeneration();
    }

    /// Returns true while objects are being uploaded that a new start offset would make useless.
    boolean isUploadingFirstCommit() {
        return attempt != null && firstCommit.endOffset() > 0;
    }

    /// Returns true if an attempt would have records to upload, and prepares the log for it. None
    /// may be running.
    boolean prepare(TieredLog committed, PartitionLog local) {
        if (!isDueAfter(firstCommit.resume(committed), local)) {
            return false;
        }
        firstCommit.plan(
                new Leadership(committed, leadership.epoch()),
                local,
                partition.replica().mayHaveCompactedCopy(),
                context.commands().metadata().image());
        return true;
    }

    private boolean isDueAfter(TieredLog log, PartitionLog local) {
        return context.access().mayWrite() && sources.isDue(log, local, firstCommit.endOffset());
    }

    /// Uploads until nothing is due or an upload fails, and completes when none is in flight.
    ///
    /// @param isRetry true to begin with one upload at a time
    CompletableFuture<Void> start(TieredLog committed, boolean isRetry) {
        tail = firstCommit.resume(committed);
        tailIndex = null;
        lastCommit = CompletableFuture.completedFuture(null);
        failure = null;
        inFlightMax = isRetry ? 1 : PARALLEL_UPLOADS;
        var started = new CompletableFuture<Void>();
        attempt = started;
        advance();
        return started;
    }

    /// Starts the next upload of the running attempt if it is due, or ends the attempt.
    void advance() {
        if (attempt == null || isPreparing) {
            return;
        }
        if (failure == null
                && inFlight < inFlightMax
                && followsMetadata()
                && partition.query(this::mayStartNext, false)) {
            isPreparing = true;
            inFlight++;
            var _ =
                    context.slots()
                            .acquire(partition.name())
                            .thenAcceptAsync(this::onSlot, partition.shard());
        } else if (inFlight == 0) {
            var ended = attempt;
            attempt = null;
            var _ = failure == null ? ended.complete(null) : ended.completeExceptionally(failure);
        }
    }

    private boolean mayStartNext(PartitionLog local) {
        return isDueAfter(tail, local)
                && (inFlight == 0 || sources.areSeveralDue(tail, local, firstCommit.endOffset()));
    }

    /// Takes over a new start offset. Returns false if no segment after [#tail] can be committed.
    private boolean followsMetadata() {
        var current = Leadership.of(partition);
        if (!isOf(current)) {
            return false;
        }
        long start = current.log().getStartOffset();
        if (start > tail.getStartOffset()) {
            if (start >= tail.getEndOffset() || firstCommit.endOffset() > 0) {
                return false;
            }
            tail = tail.toBuilder().setStartOffset(start).build();
        }
        return true;
    }

    private void onSlot(UploadSlots.Slot slot) {
        Optional<UploadSources.Next> next = Optional.empty();
        if (failure == null && followsMetadata() && context.access().mayWrite()) {
            next =
                    partition.query(
                            local ->
                                    Optional.ofNullable(
                                            sources.next(tail, local, firstCommit.endOffset())),
                            null);
        }
        if (next != null && next.isPresent()) {
            upload(next.get(), slot);
            return;
        }
        if (next == null) {
            failure = new IOException("The local log cannot be read. The node's log has the cause");
        }
        slot.release();
        isPreparing = false;
        inFlight--;
        advance();
    }

    private void upload(UploadSources.Next next, UploadSlots.Slot slot) {
        var log = tail;
        var previous = tailIndex;
        long highWatermark = partition.highWatermark();
        var topic = partition.name().topic();
        long nonce = context.workers().random().getAsLong();
        var header = new PreparedSegment.Header(topic, leadership.epoch(), nonce, inFlight - 1);
        var prepared = new CompletableFuture<PreparedSegment>();
        context.stats().of(topic).uploads().increment();
        var stored =
                Activity.call(
                                context.workers().uploads(),
                                () -> {
                                    checkOffsets(next.source(), log, highWatermark);
                                    var segment =
                                            context.writer()
                                                    .prepare(log, previous, header, next.source());
                                    context.slots().onUpload(segment.segment().getRecordsBytes());
                                    prepared.complete(segment);
                                    context.writer().put(log, segment, next.source());
                                    return segment;
                                })
                        .whenComplete((_, cause) -> {
                            slot.release();
                            next.source().records().release();
                            if (cause != null) {
                                prepared.completeExceptionally(cause);
                            }
                        });
        var shard = partition.shard();
        var onPrepared = prepared.whenCompleteAsync(this::onPrepared, shard);
        var predecessor = lastCommit;
        lastCommit =
                CompletableFuture.allOf(predecessor, onPrepared, stored)
                        .thenComposeAsync(_ -> commit(stored.resultNow(), next), shard)
                        .whenCompleteAsync(
                                (isCommitted, cause) -> {
                                    if (cause == null) {
                                        onUploaded(log, nonce, isCommitted, stored.resultNow());
                                    } else {
                                        onFailed(log, nonce, FailureCauses.unwrap(cause));
                                    }
                                    inFlight--;
                                    advance();
                                },
                                shard);
    }

    /// The offsets of salvaged records come from a corrupt file, so a violation does not stop the
    /// node.
    private static void checkOffsets(UploadSource source, TieredLog log, long highWatermark)
            throws IOException {
        if (source.startOffset() < log.getEndOffset()
                || source.endOffset() <= source.startOffset()
                || source.endOffset() > highWatermark) {
            throw new IOException(
                    "The offsets %s to %s were not uploaded: they are not between the end of the remote log, %s, and the high watermark, %s. Report this as a bug"
                            .formatted(
                                    source.startOffset(),
                                    source.endOffset(),
                                    log.getEndOffset(),
                                    highWatermark));
        }
    }

    private void onPrepared(@Nullable PreparedSegment segment, @Nullable Throwable cause) {
        isPreparing = false;
        if (segment == null) {
            inFlightMax = 0; // The failure is reported after the uploads before it have ended.
        } else {
            tail = TieredLogs.append(tail, segment.commit());
            tailIndex = segment.index();
            advance();
        }
    }

    /// Completes with false if the segment waits for the rest of the first commit.
    private CompletableFuture<Boolean> commit(PreparedSegment segment, UploadSources.Next next) {
        CommitSegment.Builder command = segment.commit().toBuilder();
        if (next.skipped() != null) {
            command.setSkipped(next.skipped());
        }
        // Compaction can leave offsets without records at the end of a local segment.
        boolean isWhole = segment.segment().getRecordsBytes() == next.source().records().length();
        var due =
                firstCommit.add(
                        command.build(),
                        isWhole ? next.source().endOffset() : segment.segment().getEndOffset());
        return due == null
                ? CompletableFuture.completedFuture(false)
                : context.commands()
                        .submit(
                                leadership.log(),
                                leadership.epoch(),
                                LogChange.newBuilder().setCommit(due))
                        .thenApply(_ -> true);
    }

    private void onUploaded(
            TieredLog log, long nonce, boolean isCommitted, PreparedSegment segment) {
        if (isCommitted) {
            firstCommit.onCommitted();
        }
        inFlightMax = inFlightMax == 0 ? 0 : PARALLEL_UPLOADS;
        context.stats()
                .of(partition.name().topic())
                .uploadedBytes()
                .add(segment.segment().getRecordsBytes());
        listener.onUploaded(log, nonce, isCommitted);
    }

    private void onFailed(TieredLog log, long nonce, Throwable cause) {
        if (cause instanceof ApiException) {
            firstCommit.discard();
        }
        failure = failure == null ? cause : failure;
        context.stats().of(partition.name().topic()).uploadErrors().increment();
        listener.onFailed(log, nonce, cause);
    }
}
