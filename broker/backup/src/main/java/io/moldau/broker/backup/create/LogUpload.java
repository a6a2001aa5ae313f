package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.broker.tiering.read.StoreCalls;
import io.moldau.log.LogCut;
import io.moldau.log.batch.BatchContinuityCheck;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.log.segment.LogCorruption;
import io.moldau.proto.backup.BatchMark;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.Piece;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Divides the batches of one partition into pieces, and uploads those that the store lacks.
/// Blocks. One thread at a time may use it.
///
/// Two logs that have the same batch at an offset are equal up to it, unless one was compacted. So
/// an unchanged prefix is recognized by one batch header, and any other piece by its checksum.
///
/// No piece has a record below the log's start offset, so deleted records leave the store with the
/// last backup that was made before their deletion.
final class LogUpload {
    /// So many small pieces at the end of a log are uploaded again as one.
    private static final int SMALL_PIECES_MAX = 8;

    /// How many batches without records may precede the one whose timestamp is recorded.
    private static final int EMPTY_BATCHES_MAX = 100;

    /// What all partitions of an attempt share.
    ///
    /// @param settledNumber the pieces of the attempts after this one may be reused
    record Shared(
            BackupStore store,
            ChunkBuffers buffers,
            long number,
            long settledNumber,
            Set<String> corruptKeys) {}

    /// The local records are unreadable or corrupt.
    static final class LocalFailure extends IOException {
        private static final long serialVersionUID = 1;
        final long offset;

        LocalFailure(long offset, String reason) {
            super("the local records at offset %s cannot be read: %s".formatted(offset, reason));
            this.offset = offset;
        }
    }

    private final Shared shared;
    private final LogCut cut;
    private final CutReader reader;
    private final LogBackup description;
    private final int smallBytes;
    private final List<Piece> pieces = new ArrayList<>();

    /// The stored pieces that may have the next batches, by start offset.
    private final Map<Long, List<Piece>> candidates = new HashMap<>();

    /// The largest timestamp of each piece that has a known one, by end offset.
    private final Map<Long, Long> maxTimestampsMs = new TreeMap<>();

    /// Likewise, the earliest decision of each piece's commit markers.
    private final Map<Long, Long> firstCommitsMs = new TreeMap<>();

    /// The pieces of an earlier backup that continue the log from a position on.
    private record Run(
            List<Piece> pieces, long position, long endPosition, long lastBatchPosition) {}

    private @Nullable Run run;
    private @Nullable LogBackup base;
    private boolean hasStarted;
    private boolean isAbandoned;
    private long position;
    private long lastBatchPosition = -1;

    /// @param base the partition in an earlier backup, or null
    LogUpload(Shared shared, LogCut cut, LogBackup description, @Nullable LogBackup base) {
        this.shared = shared;
        this.cut = cut;
        this.reader = new CutReader(cut);
        this.description = description;
        this.base = base;
        this.smallBytes = shared.buffers().chunkBytes() / 8;
    }

    /// Returns the bytes that are in pieces so far.
    long position() {
        return position;
    }

    boolean isDone() {
        return isAbandoned || (hasStarted && position == reader.sizeBytes());
    }

    /// Ends the upload without a result.
    void abandon() {
        isAbandoned = true;
    }

    /// Adds the next pieces, and returns the bytes that it has uploaded.
    int step() throws IOException {
        if (!hasStarted) {
            hasStarted = true;
            start();
            return 0;
        }
        if (run != null && position == run.position()) {
            pieces.addAll(run.pieces());
            position = run.endPosition();
            lastBatchPosition = run.lastBatchPosition();
            run = null;
            return 0;
        }
        var header = local(() -> reader.header(position));
        long firstBatchBytes =
                Math.clamp(BatchLayout.sizeBytes(header, 0), 0, Integer.MAX_VALUE - 8);
        if (position == 0 && BatchLayout.baseOffset(header, 0) < description.getStartOffset()) {
            return uploadTrimmed((int) Math.min(remaining(), firstBatchBytes));
        }
        for (var candidate :
                candidates.getOrDefault(BatchLayout.baseOffset(header, 0), List.of())) {
            if (candidate.getSizeBytes() <= remaining() && reuse(candidate)) {
                return 0;
            }
        }

        return upload(
                (int)
                        Math.min(
                                remaining(),
                                Math.max(firstBatchBytes, shared.buffers().chunkBytes())));
    }

    /// Returns the bytes up to the end, or up to the pieces that are known to follow.
    private long remaining() {
        return (run == null ? reader.sizeBytes() : run.position()) - position;
    }

    private long nextOffset() {
        return pieces.isEmpty() ? cut.startOffset() : pieces.getLast().getEndOffset();
    }

    /// In a log with gaps, only the segments' checksums show a moved offset or missing batches.
    private void verifyHeaders() throws LocalFailure {
        for (var part : cut.parts()) {
            LogCorruption corruption;
            try {
                corruption =
                        part.headers()
                                .verify(part.position(), (long) part.position() + part.sizeBytes());
            } catch (UncheckedIOException e) {
                throw new LocalFailure(nextOffset(), e.getMessage());
            }
            if (corruption != null) {
                throw new LocalFailure(
                        Math.max(corruption.fromOffset(), cut.startOffset()), corruption.reason());
            }
        }
    }

    private void start() throws IOException {
        verifyHeaders();
        if (base != null) {
            var earlier =
                    base.getPiecesList().stream()
                            .filter(piece -> piece.getEndOffset() > cut.startOffset())
                            .toList();
            var kept = withoutSmallTail(earlier);
            var mark = base.getLastBatch();
            if (!cut.gapless()
                    || !base.hasLastBatch()
                    || kept.isEmpty()
                    || !local(() -> reusePrefix(earlier, kept, mark))) {
                kept.forEach(this::addCandidate);
            } else {
                addCandidate(kept.getFirst());
            }
            for (var piece : run == null ? List.<Piece>of() : run.pieces()) {
                var timeMs = base.getMaxTimestampsMsMap().get(piece.getEndOffset());
                if (timeMs != null) {
                    maxTimestampsMs.put(piece.getEndOffset(), timeMs);
                }
                var commitMs = base.getFirstCommitsMsMap().get(piece.getEndOffset());
                if (commitMs != null) {
                    firstCommitsMs.put(piece.getEndOffset(), commitMs);
                }
            }
            base = null;
        }
        if (shared.number() > shared.settledNumber() + 1
                && reader.sizeBytes() - (run == null ? 0 : run.endPosition() - run.position())
                        >= shared.buffers().chunkBytes()) {
            var store = shared.store();
            store.list(
                    store.keys().pieces(description),
                    object ->
                            BackupKeys.parsePiece(object)
                                    .filter(piece -> piece.getNumber() > shared.settledNumber())
                                    .filter(_ -> !shared.corruptKeys().contains(object.key()))
                                    .ifPresent(this::addCandidate));
        }
    }

    private void addCandidate(Piece piece) {
        candidates.computeIfAbsent(piece.getStartOffset(), _ -> new ArrayList<>()).add(piece);
    }

    private List<Piece> withoutSmallTail(List<Piece> all) {
        int count = all.size();
        long bytes = 0;
        while (count > 0 && bytes + all.get(count - 1).getSizeBytes() <= smallBytes) {
            bytes += all.get(--count).getSizeBytes();
        }
        return all.size() - count >= SMALL_PIECES_MAX ? all.subList(0, count) : all;
    }

    /// @param kept a prefix of `earlier`, whose last batch has the mark
    private boolean reusePrefix(List<Piece> earlier, List<Piece> kept, BatchMark mark)
            throws IOException {
        long last = reader.find(earlier.getLast().getEndOffset(), mark);
        // The first piece has deleted records, or is not equal to the local batch that has some.
        boolean replacesFirst =
                last >= 0
                        && Math.min(
                                        kept.getFirst().getStartOffset(),
                                        BatchLayout.baseOffset(reader.header(0), 0))
                                < description.getStartOffset();
        var whole = kept.subList(replacesFirst ? 1 : 0, kept.size());
        if (last < 0 || whole.isEmpty()) {
            return false;
        }
        long end = last + BatchLayout.sizeBytes(reader.header(last), 0);
        long keptEnd = end - sizeOf(earlier.subList(kept.size(), earlier.size()));
        long from = keptEnd - sizeOf(whole);
        long fromOffset = whole.getFirst().getStartOffset();
        if (end > reader.sizeBytes()
                || keptEnd < 0
                || (keptEnd < end && !startsAt(keptEnd, kept.getLast().getEndOffset()))
                || (from < 0 ? fromOffset >= cut.startOffset() : !startsAt(from, fromOffset))) {
            return false;
        }
        run = new Run(whole, Math.max(0, from), keptEnd, last);
        return true;
    }

    private static long sizeOf(List<Piece> some) {
        return some.stream().mapToLong(Piece::getSizeBytes).sum();
    }

    private boolean startsAt(long at, long offset) throws IOException {
        return BatchLayout.baseOffset(reader.header(at), 0) == offset;
    }

    /// Stores the first batch by itself, without its records below the start offset.
    private int uploadTrimmed(int batchBytes) throws IOException {
        var batch = local(() -> reader.read(0, ByteBuffer.allocate(batchBytes)));
        long endOffset = verify(batch, false);
        var bytes = local(() -> TrimmedBatch.of(batch, description.getStartOffset()));
        var piece = pieceOf(bytes, description.getStartOffset(), endOffset);
        var stored =
                candidates.getOrDefault(piece.getStartOffset(), List.of()).stream()
                        .filter(each ->
                                each.toBuilder().setNumber(shared.number()).build().equals(piece))
                        .findFirst();
        if (stored.isEmpty()) {
            shared.store().write(shared.store().keys().piece(description, piece), bytes);
        }
        pieces.add(stored.orElse(piece));
        position = batchBytes;
        return stored.isEmpty() ? piece.getSizeBytes() : 0;
    }

    private Piece pieceOf(ByteBuffer bytes, long startOffset, long endOffset) {
        return Piece.newBuilder()
                .setStartOffset(startOffset)
                .setEndOffset(endOffset)
                .setNumber(shared.number())
                .setSizeBytes(bytes.limit())
                .setCrc(ChunkBuffers.crcOf(bytes))
                .build();
    }

    private boolean reuse(Piece candidate) throws IOException {
        var bytes = shared.buffers().acquire(candidate.getSizeBytes());
        try {
            if (ChunkBuffers.crcOf(local(() -> reader.read(position, bytes)))
                    != candidate.getCrc()) {
                return false;
            }
            var _ = verify(bytes, false);
            add(candidate);
            return true;
        } finally {
            shared.buffers().release(bytes);
        }
    }

    private int upload(int readBytes) throws IOException {
        var bytes = shared.buffers().acquire(readBytes);
        try {
            long endOffset = verify(local(() -> reader.read(position, bytes)), true);
            var piece = pieceOf(bytes, BatchLayout.baseOffset(bytes, 0), endOffset);
            shared.store().write(shared.store().keys().piece(description, piece), bytes);
            add(piece);
            return piece.getSizeBytes();
        } finally {
            shared.buffers().release(bytes);
        }
    }

    private void add(Piece piece) {
        pieces.add(piece);
        position += piece.getSizeBytes();
    }

    /// Verifies the whole batches, limits the buffer to them, and returns their end offset.
    ///
    /// @param stopsAtCandidate true to end where a stored piece begins, unless both would be small
    private long verify(ByteBuffer bytes, boolean stopsAtCandidate) throws LocalFailure {
        var continuity =
                new BatchContinuityCheck(
                        nextOffset(), cut.endOffset(), cut.gapless(), cut.epochs());
        long maxTimestampMs = BatchLayout.NO_TIMESTAMP;
        long firstCommitMs = Long.MAX_VALUE;
        int at = 0;
        while (bytes.limit() - at >= BatchLayout.HEADER_BYTES) {
            long size = BatchLayout.sizeBytes(bytes, at);
            if (size < BatchLayout.HEADER_BYTES
                    || size > bytes.limit() - at
                    || (at > 0
                            && stopsAtCandidate
                            && isWorthReusing(BatchLayout.baseOffset(bytes, at), at))) {
                break;
            }
            var error =
                    BatchLayout.magic(bytes, at) == BatchLayout.MAGIC
                                    && BatchLayout.computeCrc(bytes, at, (int) size)
                                            == BatchLayout.crc(bytes, at)
                            ? continuity.validateNext(bytes, at)
                            : "CRC mismatch";
            if (error != null) {
                throw new LocalFailure(continuity.nextOffset(), error);
            }
            lastBatchPosition = position + at;
            maxTimestampMs = Math.max(maxTimestampMs, BatchLayout.maxTimestamp(bytes, at));
            if (BatchLayout.isControl(bytes, at)) {
                var commit = TxnEndMarker.read(bytes, at).filter(TxnEndMarker::isCommit);
                firstCommitMs =
                        Math.min(
                                firstCommitMs,
                                commit.map(TxnEndMarker::decidedMs).orElse(Long.MAX_VALUE));
            }
            at += (int) size;
        }
        if (at == 0 || (!pieces.isEmpty() && BatchLayout.baseOffset(bytes, 0) < nextOffset())) {
            throw new LocalFailure(nextOffset(), "invalid batch header");
        }
        bytes.limit(at);
        maxTimestampsMs.put(continuity.nextOffset(), maxTimestampMs);
        firstCommitsMs.put(continuity.nextOffset(), firstCommitMs);
        return continuity.nextOffset();
    }

    private boolean isWorthReusing(long offset, int precedingBytes) {
        var found = candidates.isEmpty() ? null : candidates.get(offset);
        return found != null
                && (precedingBytes >= smallBytes
                        || found.stream().anyMatch(piece -> piece.getSizeBytes() >= smallBytes));
    }

    /// Must be called when it [is done][#isDone()], before the cut is released.
    LogBackup result() throws IOException {
        if (cut.gapless() && nextOffset() != cut.endOffset()) {
            throw new LocalFailure(nextOffset(), "they are missing");
        }
        var result =
                description.toBuilder()
                        .addAllPieces(pieces)
                        .putAllMaxTimestampsMs(maxTimestampsMs)
                        .putAllFirstCommitsMs(firstCommitsMs);
        local(this::firstTimestampMs).ifPresent(result::setFirstTimestampMs);
        return pieces.isEmpty()
                ? result.build()
                : result.setLastBatch(local(() -> reader.markOf(lastBatchPosition))).build();
    }

    private OptionalLong firstTimestampMs() throws IOException {
        long at = 0;
        for (int i = 0; i <= EMPTY_BATCHES_MAX && at < reader.sizeBytes(); i++) {
            var header = reader.header(at);
            if (!BatchLayout.isControl(header, 0) && BatchLayout.recordCount(header, 0) > 0) {
                return OptionalLong.of(BatchLayout.maxTimestamp(header, 0));
            }
            at += Math.max(BatchLayout.HEADER_BYTES, BatchLayout.sizeBytes(header, 0));
        }
        return OptionalLong.empty();
    }

    private <T> T local(StoreCalls.Call<T> read) throws LocalFailure {
        try {
            return read.call();
        } catch (IOException e) {
            throw new LocalFailure(nextOffset(), e.getMessage());
        }
    }
}
