package io.moldau.broker.tiering.offline;

import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.tiering.format.SegmentKey;
import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;

/// The segments of a damaged log whose own indexes are intact.
///
/// They are found from the newest to the oldest. An index names the committed segment before it.
/// Where that index is lost, the keys decide, and the upload of the latest leader epoch is used.
///
/// @param log only the identity and the offsets
/// @param segments in order, without overlaps
record ReadableSegments(TieredLog log, List<RemoteSegment> segments) {
    static ReadableSegments find(SegmentReader reader, TieredLog id) throws IOException {
        var objects = new HashMap<SegmentKey, StoredObject>();
        var byEndOffset = new TreeMap<Long, SegmentKey>();
        reader.list(
                id,
                (key, object) -> {
                    objects.put(key, object);
                    byEndOffset.merge(
                            key.endOffset(),
                            key,
                            (a, b) -> SegmentKey.BY_EPOCH.compare(a, b) > 0 ? a : b);
                    return false;
                });
        var key = objects.keySet().stream().max(SegmentKey.BY_EPOCH).orElse(null);
        long endOffset = key == null ? 0 : key.endOffset();
        long startOffset =
                objects.keySet().stream().mapToLong(SegmentKey::startOffset).min().orElse(0);
        var segments = new ArrayDeque<RemoteSegment>();
        while (key != null && key.endOffset() > startOffset) {
            var segment =
                    objects.containsKey(key) ? reader.describeIfIntact(objects.get(key)) : null;
            if (segment != null) {
                segments.addFirst(segment);
                var index = reader.index(id, segment);
                startOffset = Math.max(startOffset, index.getLogStartOffset());
                if (reader.hasPredecessors(id, segment, objects::containsKey)) {
                    for (var range : index.getEarlierList()) {
                        byEndOffset.put(
                                range.getLast().getEndOffset(), SegmentKey.of(range.getLast()));
                    }
                }
            }
            var previous = byEndOffset.floorEntry(Math.min(key.startOffset(), key.endOffset() - 1));
            key = previous == null ? null : previous.getValue();
        }
        return new ReadableSegments(
                id.toBuilder().setStartOffset(startOffset).setEndOffset(endOffset).build(),
                List.copyOf(segments));
    }
}
