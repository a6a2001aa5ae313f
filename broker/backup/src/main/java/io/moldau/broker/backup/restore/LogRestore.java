package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.broker.tiering.format.LostAborts;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.producer.ProducerView;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.CommittedTransaction;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.OffsetRange;
import io.moldau.proto.backup.RestoredPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Downloads one replica from a backup, and ends the transactions that were open at the cut. Every
/// replica gets the same batches. Blocks. One thread at a time may use it, and may repeat a step
/// that has failed because of the store.
final class LogRestore {
    /// The most offsets that one empty batch covers.
    private static final long EMPTY_OFFSETS_MAX = 1 << 30;

    /// @param plan the tiered records become local ones unless it has a tier
    /// @param untilMs see `Restore.until_ms`
    /// @param markerTimeMs the timestamp of the added markers
    record Options(
            RestoredPartition plan,
            long untilMs,
            boolean endsTransactions,
            long markerTimeMs,
            boolean isFirstReplica) {
        boolean downloadsTier() {
            return !plan.hasTier();
        }

        /// One replica reads the tiered records that stay in the store, so that a corrupt one fails
        /// the restore.
        boolean readsTier() {
            return downloadsTier() || (isFirstReplica && !plan.getSkipsTieredCheck());
        }
    }

    private final LogObjects objects;
    private final ChunkBuffers buffers;
    private final LogBackup source;
    private final Options options;
    private final long startOffset;
    private final Deque<LogObjects.Part> parts = new ArrayDeque<>();
    private final Deque<OffsetRange> skipped;
    private final Set<Long> abortedOffsets;
    private @Nullable Deque<LogObjects.Extent> extents;
    private LostAborts lostAborts = LostAborts.NONE; // Those of the current parts.
    private boolean hasStarted;
    private boolean hasReachedTime;

    LogRestore(LogObjects objects, ChunkBuffers buffers, Options options) {
        this.objects = objects;
        this.buffers = buffers;
        this.source = objects.log();
        this.options = options;
        this.startOffset =
                options.downloadsTier() ? objects.startOffset() : source.getTier().getEndOffset();
        this.skipped = new ArrayDeque<>(objects.skipped());
        this.abortedOffsets = Set.copyOf(options.plan().getAbortedOffsetsList());
    }

    long sizeBytes() {
        return StoredBackup.sizeBytes(source)
                + (options.readsTier() ? TieredLogs.sizeBytes(source.getTier()) : 0);
    }

    /// Appends the next batches. Returns the bytes that it has downloaded, or -1 if none remain.
    int step(PartitionLog log) throws IOException {
        var part = nextPart(log);
        if (part == null) {
            return -1;
        }
        var bytes = buffers.acquire(part.sizeBytes());
        try {
            part.download().into(bytes);
            appendWithAborts(log, lostAborts.omitFrom(wanted(bytes, log)));
        } finally {
            buffers.release(bytes);
        }
        parts.removeFirst();
        return part.sizeBytes();
    }

    private LogObjects.@Nullable Part nextPart(PartitionLog log) throws IOException {
        if (extents == null) {
            extents = new ArrayDeque<>(options.readsTier() ? objects.all() : objects.pieces());
        }
        while (parts.isEmpty() && !extents.isEmpty() && !hasReachedTime) {
            skipUpTo(log, extents.getFirst().startOffset());
            if (options.downloadsTier()) {
                lostAborts = objects.lostAbortsOf(extents.getFirst(), extents);
            }
            parts.addAll(extents.getFirst().parts().read());
            extents.removeFirst();
        }
        return hasReachedTime ? null : parts.peekFirst();
    }

    /// Fills the skipped ranges below an offset. They may have the markers of the open
    /// transactions, so those are aborted: a later marker would otherwise commit aborted records.
    private void skipUpTo(PartitionLog log, long offset) throws BackupException {
        while (!skipped.isEmpty() && skipped.getFirst().getEndOffset() <= offset) {
            long end = skipped.removeFirst().getEndOffset();
            if (end > startOffset) {
                start(log, startOffset);
                var open = openTransactions(log);
                if (open.size() > end - log.logEndOffset()) {
                    throw new BackupException(
                            "The range of %s that ends at offset %s is too short for the markers of its %s open transactions. Give --skip-range a longer one."
                                    .formatted(log.partition(), end - 1, open.size()));
                }
                for (var producer : open) {
                    end(log, producer, null);
                }
                fillUpTo(log, end);
            }
        }
    }

    private void fillUpTo(PartitionLog log, long offset) throws BackupException {
        while (log.logEndOffset() < offset) {
            long end = Math.min(offset, log.logEndOffset() + EMPTY_OFFSETS_MAX);
            append(log, BatchLayout.withoutRecords(log.logEndOffset(), end - 1, epochOf(log)));
        }
    }

    private int epochOf(PartitionLog log) {
        return Math.max(log.latestEpoch(), options.plan().getTier().getNewest().getLastEpoch());
    }

    /// Omits the batches that are deleted or already appended, and those after the time limit.
    private ByteBuffer wanted(ByteBuffer bytes, PartitionLog log) {
        long from = hasStarted ? log.logEndOffset() : startOffset;
        int at = 0;
        while (at < bytes.limit() && BatchLayout.lastOffset(bytes, at) < from) {
            at += (int) BatchLayout.sizeBytes(bytes, at);
        }
        int end = options.untilMs() > 0 ? at : bytes.limit();
        while (end < bytes.limit() && isWanted(bytes, end)) {
            end += (int) BatchLayout.sizeBytes(bytes, end);
        }
        hasReachedTime = end < bytes.limit();
        return bytes.slice(at, end - at);
    }

    private boolean isWanted(ByteBuffer bytes, int at) {
        return options.plan().hasEndOffset()
                ? BatchLayout.baseOffset(bytes, at) < options.plan().getEndOffset()
                : BatchLayout.maxTimestamp(bytes, at) <= options.untilMs();
    }

    /// Replaces the commit markers of the transactions that other partitions lack.
    private void appendWithAborts(PartitionLog log, ByteBuffer batches) throws BackupException {
        int from = 0;
        for (int at = 0;
                !abortedOffsets.isEmpty() && at < batches.limit();
                at += (int) BatchLayout.sizeBytes(batches, at)) {
            long offset = BatchLayout.baseOffset(batches, at);
            if (abortedOffsets.contains(offset)) {
                var commit = TxnEndMarker.read(batches, at).orElseThrow();
                var abort =
                        new TxnEndMarker(
                                        commit.producerId(),
                                        commit.producerEpoch(),
                                        commit.coordinatorEpoch(),
                                        false)
                                .toBatch(BatchLayout.maxTimestamp(batches, at));
                BatchLayout.putOffsetAndEpoch(
                        abort, 0, offset, BatchLayout.leaderEpoch(batches, at));
                append(log, batches.slice(from, at - from));
                append(log, abort);
                from = at + (int) BatchLayout.sizeBytes(batches, at);
            }
        }
        append(log, batches.slice(from, batches.limit() - from));
    }

    private void append(PartitionLog log, ByteBuffer batches) throws BackupException {
        if (batches.hasRemaining()) {
            start(log, Math.min(startOffset, BatchLayout.baseOffset(batches, 0)));
            require(
                    log,
                    log.append(
                            batches,
                            AppendMode.REPLICA,
                            Integer.MAX_VALUE,
                            options.markerTimeMs()));
        }
    }

    private void start(PartitionLog log, long offset) {
        if (!hasStarted && offset > 0) {
            log.truncateFullyAndStartAt(offset);
            if (!source.getProducers().isEmpty()
                    && !(source.hasTier() && options.downloadsTier())) {
                new LogTiering(log)
                        .installProducerState(
                                offset,
                                List.of(source.getProducers().asReadOnlyByteBuffer()),
                                options.markerTimeMs());
            }
        }
        hasStarted = true;
    }

    /// Must be called after the last step.
    void finish(PartitionLog log) throws BackupException {
        start(log, startOffset);
        if (!hasReachedTime) {
            skipUpTo(log, source.getEndOffset());
            fillUpTo(log, source.getEndOffset()); // Compaction has removed the last batches.
        }
        if (options.endsTransactions()) {
            endTransactions(log);
        }
        log.advanceLogStart(startOffset);
        if (source.getExpiredOffset() > 0) {
            log.cleaning()
                    .storeExpiredUpTo(Math.min(source.getExpiredOffset(), log.logEndOffset()));
        }
    }

    private static List<ProducerView> openTransactions(PartitionLog log) {
        return log.activeProducers().stream()
                .filter(producer -> producer.currentTxnStartOffset() >= 0)
                .sorted(Comparator.comparingLong(ProducerView::producerId))
                .toList();
    }

    private void endTransactions(PartitionLog log) throws BackupException {
        for (var producer : openTransactions(log)) {
            var committed =
                    source.getCommittedList().stream()
                            .filter(each ->
                                    each.getProducerId() == producer.producerId()
                                            && each.getProducerEpoch() == producer.producerEpoch())
                            .filter(_ ->
                                    !hasReachedTime
                                            && (options.untilMs() <= 0
                                                    || options.untilMs() >= options.markerTimeMs()))
                            .findFirst();
            end(log, producer, committed.orElse(null));
        }
    }

    /// @param committed null to abort
    private void end(
            PartitionLog log, ProducerView producer, @Nullable CommittedTransaction committed)
            throws BackupException {
        var marker =
                new TxnEndMarker(
                        producer.producerId(),
                        committed == null
                                ? producer.producerEpoch()
                                : (short) committed.getMarkerEpoch(),
                        Math.max(0, producer.coordinatorEpoch()),
                        committed != null,
                        committed == null ? 0 : committed.getDecidedMs());
        require(log, log.appendMarker(marker, epochOf(log), options.markerTimeMs()));
    }

    private static void require(PartitionLog log, AppendResult result) throws BackupException {
        if (result instanceof AppendResult.Rejected rejected) {
            throw new BackupException(
                    "The records of %s in the backup are invalid: %s. Use another backup."
                            .formatted(log.partition(), rejected.message()));
        }
    }
}
