package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.tiering.format.ChunkBuffers;
import io.moldau.broker.tiering.read.StoreCalls;
import io.moldau.log.LogCut;
import io.moldau.log.batch.BatchContinuityCheck;
import io.moldau.log.batch.BatchLayout;
import io.moldau.proto.backup.BatchMark;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.Piece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Divides the batches of one partition into pieces, and uploads those that the store lacks.
/// Blocks. One thread at a time may use it.
///
/// Two logs that have the same batch at an offset are equal up to it, unless one was compacted. So
/// an unchanged prefix is recognized by one batch header, and any other piece by its checksum.
final class LogUpload {
    /// So many small pieces at the end of a log are uploaded again as one.
    private static final int SMALL_PIECES_MAX = 8;

    /// How many batches without records may precede the one whose timestamp is recorded.
    private static final int EMPTY_BATCHES_MAX = 100;

    /// What all partitions of an attempt share.
    ///
    /// @param settledNumber the pieces of the attempts after this one may be reused
    record Shared(BackupStore store, ChunkBuffers buffers, long number, long settledNumber) {}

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

    private @Nullable LogBackup base;
    private boolean hasStarted;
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
        return hasStarted && position == reader.sizeBytes();
    }

    /// Adds the next pieces, and returns the bytes that it has uploaded.
    int step() throws IOException {
        if (!hasStarted) {
            hasStarted = true;
            start();
            return 0;
        }
        var header = local(() -> reader.header(position));
        for (var candidate :
                candidates.getOrDefault(BatchLayout.baseOffset(header, 0), List.of())) {
            if (candidate.getSizeBytes() <= remaining() && reuse(candidate)) {
                return 0;
            }
        }
        long firstBatchBytes = Math.min(BatchLayout.sizeBytes(header, 0), Integer.MAX_VALUE - 8);
        return upload(
                (int)
                        Math.min(
                                remaining(),
                                Math.max(firstBatchBytes, shared.buffers().chunkBytes())));
    }

    private long remaining() {
        return reader.sizeBytes() - position;
    }

    private long nextOffset() {
        return pieces.isEmpty() ? cut.startOffset() : pieces.getLast().getEndOffset();
    }

    private void start() throws IOException {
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
            }
            for (var piece : pieces) {
                var timeMs = base.getMaxTimestampsMsMap().get(piece.getEndOffset());
                if (timeMs != null) {
                    maxTimestampsMs.put(piece.getEndOffset(), timeMs);
                }
            }
            base = null;
        }
        if (shared.number() > shared.settledNumber() + 1
                && remaining() >= shared.buffers().chunkBytes()) {
            var store = shared.store();
            store.list(
                    store.keys().pieces(description),
                    object ->
                            BackupKeys.parsePiece(object)
                                    .filter(piece -> piece.getNumber() > shared.settledNumber())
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
        long last =
                earlier.getFirst().getStartOffset() <= cut.startOffset()
                        ? reader.find(earlier.getLast().getEndOffset(), mark)
                        : -1;
        if (last < 0) {
            return false;
        }
        long end = last + BatchLayout.sizeBytes(reader.header(last), 0);
        long keptEnd =
                end - earlier.stream().skip(kept.size()).mapToLong(Piece::getSizeBytes).sum();
        if (end > reader.sizeBytes()
                || keptEnd < 0
                || (keptEnd < end
                        && BatchLayout.baseOffset(reader.header(keptEnd), 0)
                                != kept.getLast().getEndOffset())) {
            return false;
        }
        pieces.addAll(kept);
        position = keptEnd;
        lastBatchPosition = last;
        return true;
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
            var piece =
                    Piece.newBuilder()
                            .setStartOffset(BatchLayout.baseOffset(bytes, 0))
                            .setEndOffset(endOffset)
                            .setNumber(shared.number())
                            .setSizeBytes(bytes.limit())
                            .setCrc(ChunkBuffers.crcOf(bytes))
                            .build();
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
            at += (int) size;
        }
        if (at == 0 || (!pieces.isEmpty() && BatchLayout.baseOffset(bytes, 0) < nextOffset())) {
            throw new LocalFailure(nextOffset(), "invalid batch header");
        }
        bytes.limit(at);
        maxTimestampsMs.put(continuity.nextOffset(), maxTimestampMs);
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
                description.toBuilder().addAllPieces(pieces).putAllMaxTimestampsMs(maxTimestampsMs);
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
