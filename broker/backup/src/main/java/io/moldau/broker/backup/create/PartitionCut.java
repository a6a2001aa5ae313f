package io.moldau.broker.backup.create;

import com.google.protobuf.ByteString;
import io.moldau.broker.backup.format.Gaps;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.partition.Partition;
import io.moldau.log.LogCut;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.log.segment.LogCorruption;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.CommittedTransaction;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Notes the end of a partition that this node leads at the beginning of a backup, and waits until
/// the records up to there are committed. From then on they never change, whoever leads.
final class PartitionCut {
    private static final int VERIFY_BYTES = 8 << 20;

    private final Partition partition;
    private final ClusterImage image;
    private final BackupContext context;
    private final int leaderEpoch;
    private final CompletableFuture<PartitionCut> committed = new CompletableFuture<>();
    private final Runnable observer;
    private volatile @Nullable LogCut records;
    private volatile LogBackup description = LogBackup.getDefaultInstance();
    private volatile long localStartOffset;
    private boolean isReleased;

    /// Must be called by the thread that applies metadata, before it applies the entry after
    /// `image`.
    PartitionCut(Partition partition, ClusterImage image, BackupContext context) {
        this.partition = partition;
        this.image = image;
        this.context = context;
        this.leaderEpoch = partition.leadership().leaderEpoch();
        this.observer = () -> partition.shard().offer(this::check);
        partition.cut(this::note);
    }

    TopicPartition name() {
        return partition.name();
    }

    CompletableFuture<PartitionCut> committed() {
        return committed;
    }

    /// Valid once the records are committed.
    LogCut records() {
        return Objects.requireNonNull(records);
    }

    /// Returns everything except the pieces.
    LogBackup description() {
        return description;
    }

    private void note() {
        if (committed.isDone()) {
            return;
        }
        if (partition.awaitsRecovery()
                || !partition.replica().isLeader()
                || !partition.replica().hasLedSince(leaderEpoch)) {
            fail("is changing its leader");
        } else if (partition.tier().isAdopting()) {
            fail("has not been compared with the object store since the recovery");
        } else if (partition.query(this::hasLaterTier, false)) {
            fail("has changed its tiered records since the backup began");
        } else if (!partition.query(this::describe, false)) {
            fail("has a log that cannot be read");
        } else {
            partition.addObserver(observer);
            var _ =
                    committed.whenComplete((_, _) ->
                            partition.shard().offer(() -> partition.removeObserver(observer)));
            partition.shard().offer(this::check);
        }
    }

    /// The objects of this state are protected. The replica's own state may be older or newer.
    private @Nullable TieredLog tierAtCut() {
        return image.tieredLogs().log(partition.topicId(), name().partition());
    }

    /// Returns true if local records may have been deleted because of a later upload.
    private boolean hasLaterTier(PartitionLog log) {
        var tier = tierAtCut();
        return !Objects.equals(tier, partition.tier().state())
                && log.logStartOffset() > (tier == null ? 0 : tier.getEndOffset());
    }

    private boolean describe(PartitionLog log) {
        var tier = tierAtCut();
        var id = new PartitionId(partition.topicId(), name().partition());
        var described =
                LogBackup.newBuilder()
                        .setTopicId(id.topicId().toString())
                        .setPartition(id.partition())
                        .setStartOffset(TieredLogs.startOffset(tier, log.logStartOffset()))
                        .setEndOffset(log.logEndOffset());

        long from = described.getStartOffset();
        if (tier != null && tier.hasNewest()) {
            described.setTier(tier);
            from = tier.getEndOffset();
        }
        if (from < log.logStartOffset() || from > log.logEndOffset()) {
            return false;
        }
        if (from > 0) {
            described.setProducers(
                    ByteString.copyFrom(
                            new LogTiering(log)
                                    .producerStateBelow(from, context.clock().wallMs())));
        }
        for (var decided : image.transactions().decided()) {
            if (decided.isCommit() && decided.pendingMarkers().contains(id)) {
                described.addCommitted(
                        CommittedTransaction.newBuilder()
                                .setProducerId(decided.producer().producerId())
                                .setProducerEpoch(decided.producer().epoch())
                                .setMarkerEpoch(decided.markerEpoch())
                                .setDecidedMs(decided.decidedMs()));
            }
        }
        localStartOffset = log.logStartOffset();
        var cut = LogCut.of(log, from);
        description = described.setExpiredOffset(cut.expiredUpTo()).build();
        synchronized (this) {
            records = cut;
            if (isReleased) {
                cut.release();
            }
        }
        return true;
    }

    /// Returns the first offset that the local log had at the cut.
    long localStartOffset() {
        return localStartOffset;
    }

    /// Replaces tiered records by their local copies, if the log still has them. The records must
    /// be committed.
    ///
    /// @param shortened the description with fewer tiered records, or none
    CompletableFuture<?> takeFromDisk(LogBackup shortened) {
        var done = new CompletableFuture<Boolean>();
        if (!partition
                .shard()
                .offer(() ->
                        done.complete(partition.query(log -> prepend(log, shortened), false)))) {
            done.complete(false);
        }
        return done;
    }

    private synchronized boolean prepend(PartitionLog log, LogBackup shortened) {
        long from =
                shortened.hasTier()
                        ? shortened.getTier().getEndOffset()
                        : shortened.getStartOffset();
        var later = records();
        if (isReleased || from < log.logStartOffset() || log.logEndOffset() < later.endOffset()) {
            return false;
        }
        var tiering = new LogTiering(log);
        var producers = tiering.producerStateBelow(from, context.clock().wallMs());
        long bytes = tiering.bytesFrom(from) - tiering.bytesFrom(later.startOffset());
        var all = LogCut.of(log, from);
        var parts = new ArrayList<LogCut.Part>();
        for (var part : all.parts()) {
            int size = (int) Math.min(bytes, part.sizeBytes());
            bytes -= size;
            if (size == 0) {
                part.file().release();
            } else {
                parts.add(
                        new LogCut.Part(
                                part.file(),
                                Math.min(part.endOffset(), later.startOffset()),
                                part.position(),
                                size,
                                part.headers()));
            }
        }
        parts.addAll(later.parts());
        records =
                new LogCut(
                        from,
                        later.endOffset(),
                        List.copyOf(parts),
                        later.gapless(),
                        all.epochs(),
                        later.expiredUpTo());
        description =
                shortened.toBuilder()
                        .setProducers(from > 0 ? ByteString.copyFrom(producers) : ByteString.EMPTY)
                        .build();
        return true;
    }

    /// Returns the description of this partition as a gap.
    LogBackup omitted(String reason) {
        return Gaps.omitted(
                Objects.requireNonNull(image.topic(name().topic())), name().partition(), reason);
    }

    private void check() {
        if (committed.isDone()) {
            return;
        }
        if (!partition.replica().hasLedSince(leaderEpoch)) {
            fail("is changing its leader");
        } else if (partition.query(_ -> partition.highWatermark(), -1L)
                >= description.getEndOffset()) {
            committed.complete(this);
        }
    }

    /// Does nothing if the records are committed.
    void fail(String problem) {
        committed.completeExceptionally(new IOException("%s %s".formatted(name(), problem)));
    }

    /// If the log confirms the corruption, another replica leads in the next attempt.
    void onUnreadable(long offset) {
        partition
                .shard()
                .offer(() -> {
                    var corruption =
                            partition.replica().isLeader()
                                    ? partition.<@Nullable LogCorruption>query(
                                            log -> log.findCorruptionNear(offset, VERIFY_BYTES),
                                            null)
                                    : null;
                    if (corruption != null) {
                        partition.onCorruption(corruption);
                    }
                });
    }

    /// May block on the disk.
    void release() {
        fail("is no longer backed up");
        LogCut held;
        synchronized (this) {
            held = isReleased ? null : records;
            isReleased = true;
        }
        if (held != null) {
            held.release();
        }
    }
}
