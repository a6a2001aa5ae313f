package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupStore;
import io.moldau.broker.tiering.format.LostAborts;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.backup.OffsetRange;
import io.moldau.proto.backup.Piece;
import io.moldau.proto.tiering.AbortedRange;
import io.moldau.proto.tiering.Chunk;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The objects that have the records of one partition of a backup, except those that are left out.
/// Blocks. One thread at a time may use it.
final class LogObjects {
    /// The largest timestamp of a piece for which the backup has recorded none.
    static final long UNKNOWN_TIME = Long.MAX_VALUE;

    interface Download {
        void into(ByteBuffer target) throws IOException;
    }

    /// Whole batches that are read and verified together.
    ///
    /// @param id differs unless the bytes are the same
    record Part(String id, long endOffset, int sizeBytes, long maxTimestampMs, Download download) {}

    interface Parts {
        List<Part> read() throws IOException;
    }

    /// A piece or a tiered segment.
    ///
    /// @param startOffset not below that of the log
    /// @param segment null for a piece
    record Extent(
            long startOffset,
            long endOffset,
            long sizeBytes,
            long maxTimestampMs,
            Parts parts,
            @Nullable RemoteSegment segment) {

        /// Returns the size of the parts that have offsets below this one.
        long sizeBytesBelow(long offset) throws IOException {
            if (offset <= startOffset || offset >= endOffset) {
                return offset <= startOffset ? 0 : sizeBytes;
            }
            long bytes = 0;
            for (var part : parts.read()) {
                bytes += part.sizeBytes();
                if (part.endOffset() >= offset) {
                    break;
                }
            }
            return bytes;
        }
    }

    private final BackupStore store;
    private final SegmentReader segments;
    private final String topic;
    private final LogBackup log;
    private final List<OffsetRange> skipped;
    private @Nullable List<Extent> tiered;

    /// @param skipped in order, and neither overlapping nor adjacent
    LogObjects(
            BackupStore store,
            SegmentReader segments,
            String topic,
            LogBackup log,
            List<OffsetRange> skipped) {
        this.store = store;
        this.segments = segments;
        this.topic = topic;
        this.log = log;
        this.skipped = skipped;
    }

    static OffsetRange range(long startOffset, long endOffset) {
        return OffsetRange.newBuilder().setStartOffset(startOffset).setEndOffset(endOffset).build();
    }

    LogBackup log() {
        return log;
    }

    List<OffsetRange> skipped() {
        return skipped;
    }

    /// Returns the first offset that is restored.
    long startOffset() {
        return firstKept(log.getStartOffset());
    }

    /// Returns `offset`, or the end of the skipped range that contains it.
    private long firstKept(long offset) {
        return skipped.stream()
                .filter(each -> each.getStartOffset() <= offset && offset < each.getEndOffset())
                .mapToLong(OffsetRange::getEndOffset)
                .findFirst()
                .orElse(offset);
    }

    /// Returns true if tiered records from this offset on are left out.
    private boolean skipsTierFrom(long offset) {
        return skipped.stream()
                .anyMatch(each ->
                        Math.max(offset, each.getStartOffset())
                                < Math.min(each.getEndOffset(), log.getTier().getEndOffset()));
    }

    /// Returns the tiered records as a topic can serve them, or null if there are none, or if they
    /// have a gap and must be downloaded.
    @Nullable TieredLog servableTier() throws IOException {
        var tier = log.getTier();
        long start = startOffset();
        if (!log.hasTier() || !skipsTierFrom(log.getStartOffset())) {
            return log.hasTier() ? tier : null;
        }
        if (start >= tier.getEndOffset() || skipsTierFrom(start)) {
            return null;
        }
        var oldest = segments.segmentAt(tier, start);
        if (oldest.getStartOffset() != start) {
            throw splitsObject(oldest.getStartOffset(), oldest.getEndOffset());
        }
        var rest = tier.toBuilder().setStartOffset(start).setOldest(oldest);
        for (var epoch : segments.index(tier, oldest).getEpochsList()) {
            if (epoch.getStartOffset() <= start) {
                rest.setStartEpoch(epoch.getEpoch());
            }
        }
        return rest.build();
    }

    /// Returns the tiered segments and the pieces, in order.
    List<Extent> all() throws IOException {
        if (tiered == null) {
            var extents = new ArrayList<Extent>();
            segments.visit(
                    log.getTier(),
                    _ -> true,
                    segment -> {
                        long start = Math.max(log.getStartOffset(), segment.getStartOffset());
                        if (isKept(start, segment.getEndOffset())) {
                            extents.add(extentOf(segment, start));
                        }
                        return false;
                    });
            tiered = extents;
        }
        var all = new ArrayList<>(tiered);
        all.addAll(pieces());
        return all;
    }

    /// Reads nothing.
    List<Extent> pieces() throws BackupException {
        var extents = new ArrayList<Extent>();
        long from = Math.max(log.getStartOffset(), log.getTier().getEndOffset());
        for (var piece : log.getPiecesList()) {
            long start = Math.max(from, piece.getStartOffset());
            if (isKept(start, piece.getEndOffset())) {
                extents.add(extentOf(piece, start));
            }
        }
        return extents;
    }

    /// @param extents in order; they include those after `extent`
    LostAborts lostAbortsOf(Extent extent, Iterable<Extent> extents) throws IOException {
        return extent.segment() == null
                ? LostAborts.NONE
                : LostAborts.of(
                        extent.segment(),
                        indexOf(extent.segment()),
                        aborted -> haveMarker(extents, aborted));
    }

    private boolean haveMarker(Iterable<Extent> extents, AbortedRange aborted) throws IOException {
        for (var extent : extents) {
            if (aborted.getLastOffset() < extent.endOffset()) {
                return extent.segment() == null
                        ? hasMarker(extent.parts().read().getFirst(), aborted)
                        : LostAborts.hasMarker(indexOf(extent.segment()), aborted);
            }
        }
        return false;
    }

    private static boolean hasMarker(Part piece, AbortedRange aborted) throws IOException {
        var bytes = ByteBuffer.allocate(piece.sizeBytes());
        piece.download().into(bytes);
        for (int at = 0; at < bytes.limit(); at += (int) BatchLayout.sizeBytes(bytes, at)) {
            if (BatchLayout.baseOffset(bytes, at) == aborted.getLastOffset()) {
                return BatchLayout.isControl(bytes, at)
                        && TxnEndMarker.read(bytes, at)
                                .filter(marker ->
                                        marker.producerId() == aborted.getProducerId()
                                                && !marker.isCommit())
                                .isPresent();
            }
        }
        return false;
    }

    private SegmentIndex indexOf(RemoteSegment segment) throws IOException {
        try {
            return segments.index(log.getTier(), segment);
        } catch (IOException e) {
            throw withRemedy(e, segment.getStartOffset(), segment.getEndOffset());
        }
    }

    /// @throws BackupException if only some offsets of the object are left out
    private boolean isKept(long start, long end) throws BackupException {
        if (firstKept(start) >= end) {
            return false;
        }
        if (skipped.stream()
                .anyMatch(each -> each.getStartOffset() < end && each.getEndOffset() > start)) {
            throw splitsObject(start, end);
        }
        return true;
    }

    private Extent extentOf(Piece piece, long start) {
        long end = piece.getEndOffset();
        long timeMs = log.getMaxTimestampsMsOrDefault(end, UNKNOWN_TIME);
        var part =
                new Part(
                        store.keys().piece(log, piece),
                        end,
                        piece.getSizeBytes(),
                        timeMs,
                        target -> naming(start, end, () -> store.read(log, piece, target)));
        return new Extent(start, end, piece.getSizeBytes(), timeMs, () -> List.of(part), null);
    }

    private Extent extentOf(RemoteSegment segment, long start) {
        long end = segment.getEndOffset();
        Parts parts =
                () -> {
                    var found = new ArrayList<Part>();
                    for (var chunk : indexOf(segment).getChunksList()) {
                        found.add(partOf(segment, chunk, start));
                    }
                    return found;
                };
        return new Extent(
                start, end, segment.getRecordsBytes(), segment.getMaxTimestampMs(), parts, segment);
    }

    private Part partOf(RemoteSegment segment, Chunk chunk, long start) {
        var tier = log.getTier();
        return new Part(
                segments.keyOf(tier, segment) + "@" + chunk.getPosition(),
                chunk.getEndOffset(),
                chunk.getSizeBytes(),
                chunk.getMaxTimestampMs(),
                target ->
                        naming(
                                start,
                                segment.getEndOffset(),
                                () -> segments.readChunk(tier, segment, chunk, target)));
    }

    private interface Read {
        void run() throws IOException;
    }

    private void naming(long start, long end, Read read) throws IOException {
        try {
            read.run();
        } catch (IOException e) {
            throw withRemedy(e, start, end);
        }
    }

    /// Adds the option that leaves out an object to the message about its damage.
    private IOException withRemedy(IOException failure, long start, long end) {
        return BackupException.isPermanent(failure)
                ? new BackupException(
                        "%s Add %s to restore the other records."
                                .formatted(
                                        BackupException.describe(failure),
                                        named(start, end).asOption()))
                : failure;
    }

    private SkippedRange named(long start, long end) {
        return new SkippedRange(
                topic, log.getPartition(), Math.max(start, log.getStartOffset()), end);
    }

    private BackupException splitsObject(long start, long end) {
        return new BackupException(
                "--skip-range leaves out only whole objects, and one has all of %s. Include or exclude all of its offsets."
                        .formatted(named(start, end)));
    }
}
