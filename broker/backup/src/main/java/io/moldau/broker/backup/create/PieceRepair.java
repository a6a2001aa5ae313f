package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.Lanes;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.UploadSlots;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.log.LogCut;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.backup.Gap;
import io.moldau.proto.backup.Piece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the missing and corrupt pieces of the partitions that this node leads again, under their
/// old keys, if the local log still has the same bytes. That mends every backup that shares them.
/// Thread-safe.
public final class PieceRepair {
    private static final Logger LOGGER = LoggerFactory.getLogger(PieceRepair.class);

    private record Job(String key, Piece piece, Partition partition) {}

    private final BackupContext context;
    private final UploadSlots slots;
    private final Activity repairing;

    /// The keys that were tried since the verification began to report them.
    private final Set<String> tried = ConcurrentHashMap.newKeySet();

    public PieceRepair(BackupContext context, UploadSlots slots) {
        this.context = context;
        this.slots = slots;
        this.repairing =
                new Activity(
                        "upload a damaged object of a backup again", "backup", context.clock());
    }

    public void tick(ClusterImage image) {
        if (context.store() == null || !context.access().mayWrite() || !repairing.isReady()) {
            return;
        }
        var jobs = new ArrayDeque<Job>();
        var damaged = new HashSet<String>();
        for (var damage : image.backups().state().getVerification().getDamageList()) {
            var key = damage.getGap().getKey();
            damaged.add(key);
            if (damage.getLastNumber() > 0 && !tried.contains(key)) {
                BackupKeys.parsePiece(new StoredObject(key, 0, 0))
                        .flatMap(piece ->
                                ledPartition(damage.getGap(), image)
                                        .map(led -> new Job(key, piece, led)))
                        .ifPresent(jobs::add);
            }
        }
        tried.retainAll(damaged);
        if (jobs.isEmpty()) {
            repairing.clearFailure();
            return;
        }
        var hasRepaired = new AtomicBoolean();
        repairing.start(
                () ->
                        Lanes.run(jobs, 1, job -> repairInTurn(job, hasRepaired))
                                .whenComplete((_, _) -> {
                                    if (hasRepaired.get()) {
                                        context.requestRecheck();
                                    }
                                }),
                () -> {});
    }

    private Optional<Partition> ledPartition(Gap gap, ClusterImage image) {
        return Optional.ofNullable(image.topic(Uuid.fromString(gap.getTopicId())))
                .filter(topic ->
                        topic.partitions().get(gap.getPartition()).leader() == context.nodeId())
                .map(topic ->
                        context.replicas()
                                .partition(new TopicPartition(topic.name(), gap.getPartition())));
    }

    private CompletableFuture<Boolean> repairInTurn(Job job, AtomicBoolean hasRepaired) {
        return cutOf(job)
                .thenCompose(cut ->
                        cut == null
                                ? CompletableFuture.completedFuture(0)
                                : slots.acquire()
                                        .thenCompose(_ ->
                                                Activity.call(
                                                        context.transfers(),
                                                        () -> upload(job, cut)))
                                        .whenComplete((bytes, _) ->
                                                slots.release(bytes == null ? 0 : bytes)))
                .thenApply(bytes -> {
                    hasRepaired.compareAndSet(false, bytes > 0);
                    tried.add(job.key());
                    return true;
                });
    }

    /// Completes with null if the log no longer has the piece's records.
    private static CompletableFuture<@Nullable LogCut> cutOf(Job job) {
        var cut = new CompletableFuture<@Nullable LogCut>();
        long start = job.piece().getStartOffset();
        Function<PartitionLog, @Nullable LogCut> query =
                log ->
                        start >= log.logStartOffset()
                                        && job.piece().getEndOffset() <= log.logEndOffset()
                                ? LogCut.of(log, start)
                                : null;
        if (!job.partition()
                .shard()
                .offer(() -> cut.complete(job.partition().query(query, null)))) {
            cut.complete(null);
        }
        return cut;
    }

    /// Returns the bytes that it has written, and releases the cut.
    private int upload(Job job, LogCut cut) throws IOException {
        ByteBuffer bytes;
        try {
            bytes = read(new CutReader(cut), job.piece());
        } catch (IOException _) {
            return 0; // The log's own checks report local damage.
        } finally {
            cut.release();
        }
        if (!bytes.hasRemaining() || ChunkBuffers.crcOf(bytes) != job.piece().getCrc()) {
            return 0;
        }
        context.ownBackups().write(job.key(), bytes);
        LOGGER.atInfo()
                .addKeyValue("key", job.key())
                .log("uploaded a damaged object of a backup again");
        return bytes.limit();
    }

    /// Returns the whole batches below the piece's end that would fit into it.
    private ByteBuffer read(CutReader reader, Piece piece) throws IOException {
        long sizeMax =
                Math.max(
                        BatchLayout.sizeBytes(reader.header(0), 0), context.options().pieceBytes());
        var bytes =
                reader.read(
                        0,
                        ByteBuffer.allocate(
                                Math.clamp(
                                        Math.min(sizeMax, reader.sizeBytes()),
                                        0,
                                        Integer.MAX_VALUE - 8)));
        int at = 0;
        while (bytes.limit() - at >= BatchLayout.HEADER_BYTES
                && BatchLayout.lastOffset(bytes, at) < piece.getEndOffset()) {
            long size = BatchLayout.sizeBytes(bytes, at);
            if (size < BatchLayout.HEADER_BYTES || size > bytes.limit() - at) {
                break;
            }
            at += (int) size;
        }
        return at > 0 && BatchLayout.baseOffset(bytes, 0) < piece.getStartOffset()
                ? TrimmedBatch.of(bytes, piece.getStartOffset())
                : bytes.limit(at);
    }

    public Activity activity() {
        return repairing;
    }
}
