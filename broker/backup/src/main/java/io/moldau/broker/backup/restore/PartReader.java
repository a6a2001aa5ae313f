package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.work.BackupOptions;
import io.moldau.broker.tiering.format.ChunkBuffers;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// Reads the parts that the plan of one restore depends on, each only once although backups share
/// them. Blocks. One thread at a time may use it.
final class PartReader {
    private record Key(String id, long startOffset) {}

    private final long untilMs;
    private final ChunkBuffers buffers = new ChunkBuffers(BackupOptions.PIECE_BYTES);
    private final Map<Key, PartSummary> summaries = new HashMap<>();

    /// @param untilMs 0 for no limit
    PartReader(long untilMs) {
        this.untilMs = untilMs > 0 ? untilMs : Long.MAX_VALUE;
    }

    long untilMs() {
        return untilMs;
    }

    PartSummary read(LogObjects.Extent extent, LogObjects.Part part) throws IOException {
        var key = new Key(part.id(), extent.startOffset());
        var summary = summaries.get(key);
        if (summary == null) {
            var bytes = buffers.acquire(part.sizeBytes());
            try {
                part.download().into(bytes);
                summary = PartSummary.of(bytes, extent.startOffset(), untilMs);
            } finally {
                buffers.release(bytes);
            }
            summaries.put(key, summary);
        }
        return summary;
    }
}
