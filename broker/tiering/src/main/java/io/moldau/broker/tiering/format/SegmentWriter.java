package io.moldau.broker.tiering.format;

import io.moldau.log.UploadSource;
import io.moldau.proto.tiering.AbortedRange;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Uploads local records as the next segment of a remote log. Blocks. Thread-safe.
///
/// @param objectBytes the most record bytes in an object, unless its only chunk is larger
public record SegmentWriter(SegmentReader reader, ChunkBuffers buffers, int objectBytes) {
    /// Returns the size of the largest source that becomes one object.
    public long sourceBytesMax() {
        return (long) objectBytes + buffers.chunkBytes();
    }

    /// Verifies as much of `source` as fits into an object, and creates its index.
    ///
    /// @param previous the index of the log's newest segment, or null if the store has it
    /// @throws InvalidRecordsException if the local records are corrupt
    public PreparedSegment prepare(
            TieredLog log,
            @Nullable SegmentIndex previous,
            PreparedSegment.Header header,
            UploadSource source)
            throws IOException {
        long startOffset = log.hasNewest() ? log.getEndOffset() : source.startOffset();
        var index =
                SegmentIndex.newBuilder()
                        .setTopic(header.topic())
                        .setPendingPredecessors(header.pendingPredecessors())
                        .setLogStartOffset(log.hasNewest() ? log.getStartOffset() : startOffset);
        if (log.hasNewest()) {
            addHistory(
                    index,
                    log,
                    previous != null ? previous : reader.indexIfIntact(log, log.getNewest()));
        }
        var scan = new ChunkScanner(source, buffers, index);
        scan.run(objectBytes);
        index.setSegment(
                RemoteSegment.newBuilder()
                        .setNumber(log.getNextNumber())
                        .setStartOffset(startOffset)
                        .setEndOffset(scan.endOffset())
                        .setUploadEpoch(header.leaderEpoch())
                        .setNonce(header.nonce())
                        .setRecordsBytes(scan.sizeBytes())
                        .setEndPosition(log.getEndPosition() + scan.sizeBytes())
                        .setMaxTimestampMs(
                                scan.maxTimestampMs() >= 0
                                        ? scan.maxTimestampMs()
                                        : source.largestTimestampMs())
                        .setLastEpoch(scan.lastEpoch()));
        for (var aborted : source.aborted()) {
            if (aborted.firstOffset() < scan.endOffset()) {
                index.addAborted(
                        AbortedRange.newBuilder()
                                .setProducerId(aborted.producerId())
                                .setFirstOffset(aborted.firstOffset())
                                .setLastOffset(aborted.lastOffset())
                                .setLastStableOffset(aborted.lastStableOffset()));
            }
        }
        return seal(index.build());
    }

    static PreparedSegment seal(SegmentIndex complete) {
        byte[] indexBytes = complete.toByteArray();
        var trailer =
                new Trailer(indexBytes.length, ChunkBuffers.crcOf(ByteBuffer.wrap(indexBytes)));
        return new PreparedSegment(trailer.addTo(complete.getSegment()), complete);
    }

    /// If the newest object is lost, it remains the way to the earlier ones: readers list the
    /// objects before it, or use its index if it was restored.
    private void addHistory(
            SegmentIndex.Builder index, TieredLog log, @Nullable SegmentIndex previous)
            throws IOException {
        index.addAllEarlier(
                        previous == null
                                ? List.of(SegmentHistory.rangeOf(log))
                                : SegmentHistory.after(
                                        log.getNewest(), previous, log.getStartOffset()))
                .addAllEpochs(
                        SegmentHistory.epochsFrom(
                                previous == null ? reader.epochs(log) : previous,
                                log.getStartOffset()));
    }

    /// Writes the object.
    ///
    /// @throws InvalidRecordsException if the local records have changed since [#prepare]
    public void put(TieredLog log, PreparedSegment prepared, UploadSource source)
            throws IOException {
        var segment = prepared.segment();
        var tail =
                ByteBuffer.allocate(segment.getIndexBytes() + Trailer.BYTES)
                        .put(prepared.index().toByteArray());
        new Trailer(segment.getIndexBytes(), segment.getIndexCrc()).writeTo(tail);
        var key = reader.keyOf(log, segment);
        try (var content = new UploadContent(source, prepared.index(), tail.flip(), buffers)) {
            reader.store().put(key, content);
        }
        reader.remember(key, prepared.index());
    }
}
