package io.moldau.broker.tiering;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.tiering.format.InvalidRecordsException;
import io.moldau.env.FailureCauses;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.log.UploadSource;
import io.moldau.proto.tiering.LogChange;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Uploads and commits the closed segments of a partition that this node leads, one at a time.
/// Confined to the partition's shard thread.
final class SegmentUploader {
    private static final int VERIFY_BYTES = 8 << 20;

    private final Partition partition;
    private final TieringContext context;
    private final Activity upload;
    private final Runnable onCommitted;
    private final Runnable onAbandoned;

    /// @param onCommitted runs on any thread
    /// @param onAbandoned runs on any thread after an upload that may have left an object
    SegmentUploader(
            Partition partition,
            TieringContext context,
            Runnable onCommitted,
            Runnable onAbandoned) {
        this.partition = partition;
        this.context = context;
        this.upload = new Activity("upload a segment", partition.name(), context.clock());
        this.onCommitted = onCommitted;
        this.onAbandoned = onAbandoned;
    }

    void step(Leadership leadership, PartitionLog local) {
        if (!upload.isReady()) {
            return;
        }
        if (local.flushDue()) {
            partition.replica().logHandle().startFlush();
        }
        if (isDue(leadership, local)) {
            upload.start(this::uploadInTurn, onCommitted);
        } else {
            upload.clearFailure();
        }
    }

    /// The aborted transactions of a corrupt log may be incomplete, so it is repaired first.
    private boolean isDue(Leadership leadership, PartitionLog local) {
        if (local.config().tiered().copyDisabled()
                || leadership.log().getAdopting()
                || partition.replica().logHandle().corruption() != null
                || !context.marker().isFound()) {
            return false;
        }
        var tiering = new LogTiering(local);
        long from = leadership.log().getEndOffset();
        long nowMs = context.clock().wallMs();
        long highWatermark = partition.highWatermark();
        // The last stable offset needs the producer state, which an idle log has not loaded.
        return tiering.isUploadDue(from, highWatermark, nowMs)
                && tiering.isUploadDue(from, local.lastStableOffset(highWatermark), nowMs);
    }

    private CompletableFuture<?> uploadInTurn() {
        return context.slots()
                .acquire()
                .thenComposeAsync(
                        _ -> {
                            var leadership = Leadership.of(partition);
                            var source =
                                    leadership == null
                                            ? null
                                            : partition.<@Nullable UploadSource>query(
                                                    local -> nextUpload(leadership, local), null);
                            if (source == null) {
                                context.slots().release(0);
                                return CompletableFuture.completedFuture(null);
                            }
                            return upload(leadership, source);
                        },
                        partition.shard());
    }

    private @Nullable UploadSource nextUpload(Leadership leadership, PartitionLog local) {
        return isDue(leadership, local)
                ? new LogTiering(local)
                        .nextUpload(
                                leadership.log().getEndOffset(),
                                local.lastStableOffset(partition.highWatermark()),
                                context.clock().wallMs())
                : null;
    }

    private CompletableFuture<Integer> upload(Leadership leadership, UploadSource source) {
        var topic = partition.name().topic();
        var stats = context.stats().of(topic);
        long nonce = context.workers().random().getAsLong();
        stats.uploads().increment();
        return Activity.call(
                        context.workers().uploads(),
                        () ->
                                context.writer()
                                        .upload(
                                                leadership.log(),
                                                topic,
                                                leadership.epoch(),
                                                nonce,
                                                source))
                .whenComplete((commit, _) -> {
                    context.slots()
                            .release(commit == null ? 0 : commit.getSegment().getRecordsBytes());
                    source.records().release();
                })
                .thenCompose(commit ->
                        context.commands()
                                .submit(
                                        leadership.log(),
                                        leadership.epoch(),
                                        LogChange.newBuilder().setCommit(commit))
                                .thenApply(_ -> commit.getSegment().getRecordsBytes()))
                .whenComplete((bytes, failure) -> {
                    if (failure == null) {
                        stats.uploadedBytes().add(bytes);
                    } else {
                        stats.uploadErrors().increment();
                        onFailed(FailureCauses.unwrap(failure));
                    }
                });
    }

    private void onFailed(Throwable failure) {
        onAbandoned.run();
        if (failure instanceof InvalidRecordsException invalid) {
            partition.shard().offer(() -> verifyLog(invalid.offset()));
        }
    }

    /// If the log confirms the corruption, another replica becomes the leader and uploads its copy.
    private void verifyLog(long offset) {
        if (Leadership.of(partition) != null) {
            var corruption =
                    partition.query(local -> local.findCorruptionNear(offset, VERIFY_BYTES), null);
            if (corruption != null) {
                partition.onCorruption(corruption);
            }
        }
    }

    @Nullable TieringFailure failure() {
        return upload.failure();
    }
}
