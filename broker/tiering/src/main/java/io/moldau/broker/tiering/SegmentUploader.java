package io.moldau.broker.tiering;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.tiering.format.InvalidRecordsException;
import io.moldau.env.FailureCauses;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.log.UploadSource;
import io.moldau.log.segment.LogCorruption;
import io.moldau.proto.tiering.LogChange;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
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
        var corruption = blockingCorruption(leadership, local);
        if (corruption != null) {
            var reason =
                    "The local log is corrupt at offset %s, and no other replica has taken over. Restore the file, or delete the records up to the end of its segment with DeleteRecords"
                            .formatted(corruption.fromOffset());
            upload.start(
                    () -> CompletableFuture.failedFuture(new IOException(reason)), onCommitted);
        } else if (isDue(leadership, local)) {
            upload.start(this::uploadInTurn, onCommitted);
        } else {
            upload.clearFailure();
        }
    }

    /// The transactions that corrupt records have aborted may be unknown, so nothing is uploaded
    /// until those records are repaired or deleted.
    private @Nullable LogCorruption blockingCorruption(Leadership leadership, PartitionLog local) {
        var corruption = partition.replica().logHandle().corruption();
        long from = Math.max(leadership.log().getEndOffset(), local.logStartOffset());
        return corruption != null && corruption.fromOffset() >= from ? corruption : null;
    }

    private boolean isDue(Leadership leadership, PartitionLog local) {
        if (local.config().tiered().copyDisabled()
                || leadership.log().getAdopting()
                || blockingCorruption(leadership, local) != null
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
                        deleteIfDropped(leadership.log(), nonce);
                        onFailed(FailureCauses.unwrap(failure));
                    }
                });
    }

    /// An upload can outlast the deletion of its topic's objects, after which nothing would list
    /// them. A commit that timed out may have taken effect, so a backup may need the object.
    private void deleteIfDropped(TieredLog log, long nonce) {
        var image = context.commands().metadata().image();
        var logs = image.tieredLogs();
        var current = logs.log(partition.topicId(), log.getPartition());
        if (logs.state().getLastGeneration() >= log.getGeneration()
                && !image.backups().pins(log.getGeneration())
                && (current == null || current.getGeneration() != log.getGeneration())) {
            var reader = context.reader();
            var _ =
                    Activity.call(
                            context.workers().maintenance(),
                            () -> {
                                reader.list(
                                        log,
                                        (key, object) -> {
                                            if (key.nonce() == nonce) {
                                                reader.store().delete(object.key());
                                            }
                                            return false;
                                        });
                                return true;
                            });
        }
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
