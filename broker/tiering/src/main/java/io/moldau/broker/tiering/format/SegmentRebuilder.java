package io.moldau.broker.tiering.format;

import io.moldau.log.UploadSource;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the index of a lost object again from local records. Other indexes and the metadata have
/// its checksum, so only the very same bytes will do. Blocks.
///
/// An index also has the log's start offset and the number of pending uploads at its time. Those
/// are found by trying the values that are still known.
public record SegmentRebuilder(SegmentWriter writer) {
    /// Returns null if the index cannot be reproduced.
    ///
    /// @param pendingMax the most predecessors that can have been pending
    public @Nullable PreparedSegment rebuild(
            TieredLog log, RemoteSegment lost, String topic, int pendingMax, UploadSource source)
            throws IOException {
        var header = new PreparedSegment.Header(topic, lost.getUploadEpoch(), lost.getNonce(), 0);
        for (var before : statesBefore(log, lost)) {
            var prepared = writer.prepare(before, null, header, source);
            for (int pending = 0; pending <= pendingMax; pending++) {
                var candidate =
                        SegmentWriter.seal(
                                prepared.index().toBuilder()
                                        .setPendingPredecessors(pending)
                                        .build());
                if (candidate.segment().equals(lost)) {
                    return candidate;
                }
            }
        }
        return null;
    }

    /// Returns false if the index before `lost` is lost too. A rebuild may succeed once it is back.
    public boolean hasPredecessor(TieredLog log, RemoteSegment lost) throws IOException {
        var reader = writer.reader();
        return lost.getStartOffset() <= log.getStartOffset()
                || reader.indexIfIntact(log, reader.segmentAt(log, lost.getStartOffset() - 1))
                        != null;
    }

    /// Returns what the log may have been when the upload began.
    private List<TieredLog> statesBefore(TieredLog log, RemoteSegment lost) throws IOException {
        var reader = writer.reader();
        var before =
                log.toBuilder()
                        .setNextNumber(lost.getNumber())
                        .setEndOffset(lost.getStartOffset())
                        .setEndPosition(lost.getEndPosition() - lost.getRecordsBytes());
        if (lost.getStartOffset() <= log.getStartOffset()) {
            return List.of(before.clearOldest().clearNewest().build());
        }
        var previous = reader.segmentAt(log, lost.getStartOffset() - 1);
        var starts = new LinkedHashSet<>(List.of(log.getStartOffset()));
        var next = reader.segmentAt(log, Math.min(lost.getEndOffset(), log.getEndOffset() - 1));
        for (var neighbor : List.of(previous, next)) {
            var index = reader.indexIfIntact(log, neighbor);
            if (index != null) {
                starts.add(index.getLogStartOffset());
            }
        }
        return starts.stream()
                .map(start -> before.setNewest(previous).setStartOffset(start).build())
                .toList();
    }
}
