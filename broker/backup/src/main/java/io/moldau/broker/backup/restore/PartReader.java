package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.work.BackupOptions;
import io.moldau.broker.tiering.format.ChunkBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// Reads the parts that the plan of one restore depends on. It summarizes each only once, although
/// backups share them. Blocks. One thread at a time may use it.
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
            summary = parse(part, bytes -> PartSummary.of(bytes, extent.startOffset(), untilMs));
            summaries.put(key, summary);
        }
        return summary;
    }

    /// Downloads the part at each call, because the markers of all parts would not fit in memory.
    PartMarkers readMarkers(LogObjects.Extent extent, LogObjects.Part part) throws IOException {
        return parse(part, bytes -> PartMarkers.of(bytes, extent.startOffset()));
    }

    private <T> T parse(LogObjects.Part part, Function<ByteBuffer, T> parser) throws IOException {
        var bytes = buffers.acquire(part.sizeBytes());
        try {
            part.download().into(bytes);
            return parser.apply(bytes);
        } finally {
            buffers.release(bytes);
        }
    }
}
