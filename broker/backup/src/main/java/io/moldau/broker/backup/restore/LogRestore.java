package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.LogTiering;
import io.moldau.log.PartitionLog;
import io.moldau.log.ProducerView;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.Piece;
import io.moldau.proto.tiering.RemoteSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Downloads one replica from a backup, and ends the transactions that were open at the cut. Every
/// replica gets the same batches. Blocks. One thread at a time may use it, and may repeat a step
/// that has failed because of the store.
final class LogRestore {
    /// @param downloadsTier true if the tiered records become local ones
    /// @param untilMs see `Restore.until_ms`
    /// @param markerTimeMs the timestamp of the added markers
    record Options(
            boolean downloadsTier, long untilMs, boolean endsTransactions, long markerTimeMs) {}

    private interface Download {
        void into(ByteBuffer target) throws IOException;
    }

    private record Part(int sizeBytes, Download download) {}

    private final BackupStore store;
    private final SegmentReader segments;
    private final ChunkBuffers buffers;
    private final LogBackup source;
    private final Options options;
    private final long startOffset;
    private final Deque<Part> parts = new ArrayDeque<>();
    private final Deque<RemoteSegment> tiered = new ArrayDeque<>();
    private final Iterator<Piece> pieces;
    private boolean hasListedTier;
    private boolean hasStarted;
    private boolean hasReachedTime;

    LogRestore(
            BackupStore store,
            SegmentReader segments,
            ChunkBuffers buffers,
            LogBackup source,
            Options options) {
        this.store = store;
        this.segments = segments;
        this.buffers = buffers;
        this.source = source;
        this.options = options;
        this.startOffset =
                source.hasTier() && !options.downloadsTier()
                        ? source.getTier().getEndOffset()
                        : source.getStartOffset();
        this.hasListedTier = !source.hasTier() || !options.downloadsTier();
        this.pieces = source.getPiecesList().iterator();
    }

    long sizeBytes() {
        return StoredBackup.sizeBytes(source)
                + (options.downloadsTier() ? TieredLogs.sizeBytes(source.getTier()) : 0);
    }

    /// Appends the next batches. Returns the bytes that it has downloaded, or -1 if none remain.
    int step(PartitionLog log) throws IOException {
        var part = nextPart();
        if (part == null) {
            return -1;
        }
        var bytes = buffers.acquire(part.sizeBytes());
        try {
            part.download().into(bytes);
            append(log, wanted(bytes, log));
        } finally {
            buffers.release(bytes);
        }
        parts.removeFirst();
        return part.sizeBytes();
    }

    private @Nullable Part nextPart() throws IOException {
        var tier = source.getTier();
        if (!hasListedTier) {
            tiered.clear();
            segments.visit(tier, _ -> true, segment -> !tiered.add(segment));
            hasListedTier = true;
        }
        while (parts.isEmpty() && !tiered.isEmpty() && !hasReachedTime) {
            var segment = tiered.getFirst();
            for (var chunk : segments.index(tier, segment).getChunksList()) {
                parts.add(
                        new Part(
                                chunk.getSizeBytes(),
                                target -> segments.readChunk(tier, segment, chunk, target)));
            }
            tiered.removeFirst();
        }
        if (parts.isEmpty() && pieces.hasNext()) {
            var piece = pieces.next();
            parts.add(new Part(piece.getSizeBytes(), target -> store.read(source, piece, target)));
        }
        return hasReachedTime ? null : parts.peekFirst();
    }

    /// Omits the batches that are deleted or already appended, and those after the time limit.
    private ByteBuffer wanted(ByteBuffer bytes, PartitionLog log) {
        long from = hasStarted ? log.logEndOffset() : startOffset;
        int at = 0;
        while (at < bytes.limit() && BatchLayout.lastOffset(bytes, at) < from) {
            at += (int) BatchLayout.sizeBytes(bytes, at);
        }
        int end = options.untilMs() > 0 ? at : bytes.limit();
        while (end < bytes.limit() && BatchLayout.maxTimestamp(bytes, end) <= options.untilMs()) {
            end += (int) BatchLayout.sizeBytes(bytes, end);
        }
        hasReachedTime = end < bytes.limit();
        return bytes.slice(at, end - at);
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
        if (!hasReachedTime
                && log.logEndOffset()
                        < source.getEndOffset()) { // Compaction has removed the last batches.
            append(
                    log,
                    BatchLayout.withoutRecords(
                            log.logEndOffset(),
                            source.getEndOffset() - 1,
                            Math.max(0, log.latestEpoch())));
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

    private void endTransactions(PartitionLog log) throws BackupException {
        var open =
                log.activeProducers().stream()
                        .filter(producer -> producer.currentTxnStartOffset() >= 0)
                        .sorted(Comparator.comparingLong(ProducerView::producerId))
                        .toList();
        for (var producer : open) {
            var committed =
                    source.getCommittedList().stream()
                            .filter(
                                    each ->
                                            each.getProducerId() == producer.producerId()
                                                    && each.getProducerEpoch()
                                                            == producer.producerEpoch())
                            .filter(
                                    _ ->
                                            !hasReachedTime
                                                    && (options.untilMs() <= 0
                                                            || options.untilMs()
                                                                    >= options.markerTimeMs()))
                            .findFirst();
            short epoch =
                    committed
                            .map(each -> (short) each.getMarkerEpoch())
                            .orElse(producer.producerEpoch());
            var marker =
                    new TxnEndMarker(
                            producer.producerId(),
                            epoch,
                            Math.max(0, producer.coordinatorEpoch()),
                            committed.isPresent());
            require(
                    log,
                    log.appendMarker(
                            marker, Math.max(0, log.latestEpoch()), options.markerTimeMs()));
        }
    }

    private static void require(PartitionLog log, AppendResult result) throws BackupException {
        if (result instanceof AppendResult.Rejected rejected) {
            throw new BackupException(
                    "The records of %s in the backup are invalid: %s. Use another backup."
                            .formatted(log.partition(), rejected.message()));
        }
    }
}
