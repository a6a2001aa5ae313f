package io.moldau.broker.tiering.format;

import io.moldau.proto.tiering.SegmentIndex;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// The most recently used indexes by key, up to an estimate of their size on the heap. Thread-safe.
final class IndexCache {
    private final long bytesMax;
    private final LinkedHashMap<String, SegmentIndex> indexes =
            new LinkedHashMap<>(16, 0.75f, true);
    private long usedBytes;

    IndexCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    synchronized @Nullable SegmentIndex get(String key) {
        return indexes.get(key);
    }

    synchronized void put(String key, SegmentIndex index) {
        var replaced = indexes.put(key, index);
        usedBytes += heapBytes(index) - (replaced == null ? 0 : heapBytes(replaced));
        while (usedBytes > bytesMax && indexes.size() > 1) {
            usedBytes -= heapBytes(indexes.pollFirstEntry().getValue());
        }
    }

    private static long heapBytes(SegmentIndex index) {
        return 600 + 4L * index.getSerializedSize();
    }
}
