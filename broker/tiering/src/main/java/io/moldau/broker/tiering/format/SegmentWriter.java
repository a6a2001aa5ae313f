package io.moldau.broker.tiering.format;

import io.moldau.log.UploadSource;
import io.moldau.proto.tiering.AbortedRange;
import io.moldau.proto.tiering.CommitSegment;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Uploads local records as the next segment of a remote log. Blocks. Thread-safe.
///
/// @param objectBytes the most record bytes in an object, unless its only chunk is larger
public record SegmentWriter(SegmentReader reader, ChunkBuffers buffers, int objectBytes) {
    /// Uploads as much of `source` as fits into an object, and returns the command that commits it.
    ///
    /// @throws InvalidRecordsException if the local records are corrupt
    public CommitSegment upload(
            TieredLog log, String topic, int leaderEpoch, long nonce, UploadSource source)
            throws IOException {
        long startOffset = log.hasNewest() ? log.getEndOffset() : source.startOffset();
        var index =
                SegmentIndex.newBuilder()
                        .setTopic(topic)
                        .setLogStartOffset(log.hasNewest() ? log.getStartOffset() : startOffset);
        if (log.hasNewest()) {
            addHistory(index, log);
        }
        var scan = new ChunkScanner(source, buffers, index);
        scan.run(objectBytes);
        index.setSegment(
                RemoteSegment.newBuilder()
                        .setNumber(log.getNextNumber())
                        .setStartOffset(startOffset)
                        .setEndOffset(scan.endOffset())
                        .setUploadEpoch(leaderEpoch)
                        .setNonce(nonce)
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
        var complete = index.build();
        return CommitSegment.newBuilder()
                .setSegment(put(log, complete, source))
                .setFirstEpoch(SegmentHistory.epochAt(complete, startOffset))
                .build();
    }

    /// If the newest object is lost, it remains the way to the earlier ones: readers list the
    /// objects before it, or use its index if it was restored.
    private void addHistory(SegmentIndex.Builder index, TieredLog log) throws IOException {
        var previous = reader.indexIfIntact(log, log.getNewest());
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

    private RemoteSegment put(TieredLog log, SegmentIndex index, UploadSource source)
            throws IOException {
        byte[] indexBytes = index.toByteArray();
        var trailer =
                new Trailer(indexBytes.length, ChunkBuffers.crcOf(ByteBuffer.wrap(indexBytes)));
        var segment = trailer.addTo(index.getSegment());
        var tail = ByteBuffer.allocate(indexBytes.length + Trailer.BYTES).put(indexBytes);
        trailer.writeTo(tail);
        var key = reader.keyOf(log, segment);
        try (var content = new UploadContent(source, index, tail.flip(), buffers)) {
            reader.store().put(key, content);
        }
        reader.remember(key, index);
        return segment;
    }
}
