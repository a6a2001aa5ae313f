package io.moldau.broker.tiering.read;

import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.log.segment.AbortedTransaction;
import io.moldau.proto.tiering.Chunk;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.List;

/// A chunk of a committed segment, with everything that its readers need from the index.
///
/// @param startOffset the end offset of the previous chunk
/// @param aborted the aborted transactions that overlap the chunk
public record ChunkLocation(
        TieredLog log,
        RemoteSegment segment,
        Chunk chunk,
        long startOffset,
        List<AbortedTransaction> aborted) {
    /// Finds the chunk for an offset within the log. Blocks.
    public static ChunkLocation find(SegmentReader reader, TieredLog log, long offset)
            throws IOException {
        var segment = reader.segmentAt(log, offset);
        var index = reader.index(log, segment);
        int number = 0;
        while (index.getChunks(number).getEndOffset() <= offset) {
            number++;
        }
        var chunk = index.getChunks(number);
        long start =
                number == 0 ? segment.getStartOffset() : index.getChunks(number - 1).getEndOffset();
        var aborted =
                index.getAbortedList().stream()
                        .filter(range ->
                                range.getFirstOffset() < chunk.getEndOffset()
                                        && range.getLastOffset() >= start)
                        .map(range ->
                                new AbortedTransaction(
                                        range.getProducerId(),
                                        range.getFirstOffset(),
                                        range.getLastOffset(),
                                        range.getLastStableOffset()))
                        .toList();
        return new ChunkLocation(log, segment, chunk, start, aborted);
    }

    long endOffset() {
        return chunk.getEndOffset();
    }
}
