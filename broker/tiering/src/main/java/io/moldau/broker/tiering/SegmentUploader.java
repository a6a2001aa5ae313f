package io.moldau.broker.tiering;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.tiering.format.InvalidRecordsException;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.tier.KeyPrefixes;
import io.moldau.proto.tiering.StoreChange;
import io.moldau.proto.tiering.TieredLog;
import io.moldau.proto.tiering.TieringChange;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Runs and retries the uploads of a partition that this node leads. Confined to the partition's
/// shard thread.
final class SegmentUploader implements UploadPipeline.Listener {
    private final Partition partition;
    private final TieringContext context;
    private final Activity upload;
    private final Runnable onCommitted;
    private final Runnable onAbandoned;
    private @Nullable UploadPipeline pipeline;

    /// @param onAbandoned runs after an upload that may have left an object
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
        if (local.flushDue()) {
            partition.replica().logHandle().startFlush();
        }
        if (!upload.isReady()) {
            pipeline.advance();
            return;
        }
        if (pipeline == null || !pipeline.isOf(leadership)) {
            pipeline = new UploadPipeline(partition, context, leadership, this);
        }
        var corruption = pipeline.sources().blockingCorruption(leadership.log(), local);
        if (corruption != null) {
            var reason =
                    "The local log is corrupt at offset %s, and no other replica has taken over. Start another replica, restore the file, or delete the records up to the end of its segment with DeleteRecords. With one replica, unclean.leader.election.enable=true on the topic accepts the loss of only the corrupt records"
                            .formatted(corruption.fromOffset());
            upload.start(() -> CompletableFuture.failedFuture(new IOException(reason)), () -> {});
        } else if (pipeline.prepare(leadership.log(), local)) {
            upload.start(
                    () -> pipeline.start(leadership.log(), upload.failure() != null), () -> {});
        } else {
            upload.clearFailure();
        }
    }

    /// Returns true if retention must wait, because it would make the uploads begin again.
    boolean delaysRetention() {
        return pipeline != null && pipeline.isUploadingFirstCommit() && upload.failure() == null;
    }

    @Override
    public void onUploaded(TieredLog log, long nonce, boolean isCommitted) {
        upload.clearFailure();
        if (isCommitted) {
            onCommitted.run();
        } else {
            deleteIfDropped(log, nonce);
        }
    }

    @Override
    public void onFailed(TieredLog log, long nonce, Throwable failure) {
        deleteIfDropped(log, nonce);
        onAbandoned.run();
        if (failure instanceof InvalidRecordsException invalid) {
            pipeline.sources().onInvalidRecords(invalid.offset());
            partition.shard().offer(() -> verifyLog(invalid.offset()));
        }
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
                                    })
                            // The cluster may have released the store. It claims it again for a
                            // dropped prefix.
                            .exceptionallyCompose(_ ->
                                    context.commands()
                                            .submit(
                                                    TieringChange.newBuilder()
                                                            .setStore(
                                                                    StoreChange.newBuilder()
                                                                            .setDropPrefix(
                                                                                    KeyPrefixes
                                                                                            .ofTopic(
                                                                                                    image
                                                                                                            .clusterId(),
                                                                                                    log
                                                                                                            .getTopicId(),
                                                                                                    log
                                                                                                            .getGeneration()))))
                                            .thenApply(_ -> true));
        }
    }

    /// If the log confirms the corruption, another replica becomes the leader and uploads its copy.
    private void verifyLog(long offset) {
        if (Leadership.of(partition) != null) {
            var corruption =
                    partition.query(
                            local -> local.findCorruptionNear(offset, UploadSources.VERIFY_BYTES),
                            null);
            if (corruption != null) {
                partition.onCorruption(corruption);
            }
        }
    }

    @Nullable TieringFailure failure() {
        return upload.failure();
    }
}
