package io.moldau.broker.tiering;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.tiering.format.SegmentHistory;
import io.moldau.broker.tiering.format.SegmentRebuilder;
import io.moldau.log.LogTiering;
import io.moldau.log.UploadSource;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Uploads a lost object again from a replica that still has its records. The object gets the same
/// key and bytes, so any replica may do that, and the metadata does not change. Thread-safe.
record SegmentRepair(TieringContext context, ReplicaManager replicas) {
    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentRepair.class);

    enum Result {
        UPLOADED,
        /// The replica cannot provide the records now, for example because it is catching up.
        NO_RECORDS,
        NOT_REPRODUCIBLE
    }

    CompletableFuture<Result> run(TopicPartition name, TieredLog log, RemoteSegment lost) {
        if (SegmentHistory.isGap(lost)) {
            return CompletableFuture.completedFuture(Result.NOT_REPRODUCIBLE);
        }
        var partition = replicas.partition(name);
        if (partition == null) {
            return CompletableFuture.completedFuture(Result.NO_RECORDS);
        }
        return context.slots()
                .acquire(name)
                .thenCompose(slot ->
                        Activity.call(partition.shard(), () -> sourceOf(partition, lost))
                                .thenCompose(source ->
                                        source.map(each -> upload(name, log, lost, each))
                                                .orElseGet(() ->
                                                        CompletableFuture.completedFuture(
                                                                Result.NO_RECORDS)))
                                .whenComplete((_, _) -> slot.release()));
    }

    private static Optional<UploadSource> sourceOf(Partition partition, RemoteSegment lost) {
        return partition.query(
                local ->
                        Optional.ofNullable(
                                new LogTiering(local)
                                        .nextUpload(
                                                lost.getStartOffset(),
                                                local.lastStableOffset(partition.highWatermark()),
                                                LogTiering.WITHOUT_LAG)),
                Optional.empty());
    }

    private CompletableFuture<Result> upload(
            TopicPartition name, TieredLog log, RemoteSegment lost, UploadSource source) {
        return Activity.call(
                        context.workers().uploads(),
                        () -> {
                            var rebuilt =
                                    new SegmentRebuilder(context.writer())
                                            .rebuild(
                                                    log,
                                                    lost,
                                                    name.topic(),
                                                    UploadPipeline.PARALLEL_UPLOADS - 1,
                                                    source);
                            if (rebuilt == null) {
                                return Result.NOT_REPRODUCIBLE;
                            }
                            context.slots().onUpload(lost.getRecordsBytes());
                            context.writer().put(log, rebuilt, source);
                            LOGGER.atWarn()
                                    .addKeyValue("partition", name)
                                    .addKeyValue("key", context.reader().keyOf(log, lost))
                                    .log(
                                            "uploaded an object again that the store had lost; check the bucket's lifecycle rules");
                            return Result.UPLOADED;
                        })
                .whenComplete((_, _) -> source.records().release());
    }
}
