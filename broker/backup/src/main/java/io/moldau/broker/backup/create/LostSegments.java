package io.moldau.broker.backup.create;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.proto.backup.Gap;
import io.moldau.proto.backup.LogBackup;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which tiered records a backup takes from the local disk, because their objects are lost.
/// Blocks.
final class LostSegments {
    private LostSegments() {}

    /// Returns the log with its tiered records ending before the first lost one that is still
    /// local, or null if there is none.
    ///
    /// @param lost the gaps of the tiered records, in order
    static @Nullable LogBackup shorten(
            LogBackup log, List<Gap> lost, long localStartOffset, SegmentReader reader)
            throws IOException {
        for (var gap : lost) {
            if (gap.getEndOffset() <= localStartOffset) {
                continue;
            }
            boolean isFirst = gap.getStartOffset() <= log.getStartOffset();
            boolean isLocal = gap.getStartOffset() >= localStartOffset;
            if (isFirst && isLocal) {
                return log.toBuilder().clearTier().build();
            }
            if (isFirst) {
                return log.toBuilder()
                        .clearTier()
                        .setStartOffset(localStartOffset)
                        .addGaps(gap.toBuilder().setEndOffset(localStartOffset))
                        .build();
            }
            var last = isLocal ? segmentBefore(gap.getStartOffset(), log.getTier(), reader) : null;
            if (last != null) {
                var tier =
                        log.getTier().toBuilder()
                                .setNewest(last)
                                .setEndOffset(last.getEndOffset())
                                .setNextNumber(last.getNumber() + 1)
                                .setEndPosition(last.getEndPosition());
                return log.toBuilder().setTier(tier).build();
            }
        }
        return null;
    }

    /// Returns null if it is lost too.
    private static @Nullable RemoteSegment segmentBefore(
            long offset, TieredLog tier, SegmentReader reader) throws IOException {
        if (offset == tier.getOldest().getEndOffset()) {
            return tier.getOldest();
        }
        var found = new ArrayList<StoredObject>();
        reader.list(
                tier,
                (key, object) -> {
                    if (key.endOffset() == offset) {
                        found.add(object);
                    }
                    return key.startOffset() >= offset;
                });
        try {
            // Of several, only the index of a later segment tells which one was committed.
            return found.size() == 1
                    ? reader.describe(found.getFirst())
                    : reader.segmentAt(tier, offset - 1);
        } catch (IOException e) {
            if (!BackupException.isPermanent(e)) {
                throw e;
            }
            return null;
        }
    }
}
