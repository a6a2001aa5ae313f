package io.moldau.broker.tiering.format;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.log.UploadSource;
import io.moldau.proto.tiering.Chunk;
import io.moldau.proto.tiering.SegmentIndex;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The bytes of an object. Each chunk is compared with its checksum whenever it is read from the
/// disk, so the object has exactly the bytes that [ChunkScanner] has verified.
final class UploadContent implements ObjectContent, AutoCloseable {
    private final UploadSource source;
    private final SegmentIndex index;
    private final ByteBuffer tail;
    private final ChunkBuffers buffers;
    private @Nullable Chunk loaded;
    private @Nullable ByteBuffer bytes;

    /// @param tail the encoded index and the trailer
    UploadContent(UploadSource source, SegmentIndex index, ByteBuffer tail, ChunkBuffers buffers) {
        this.source = source;
        this.index = index;
        this.tail = tail;
        this.buffers = buffers;
    }

    @Override
    public long sizeBytes() {
        return (long) index.getSegment().getRecordsBytes() + tail.limit();
    }

    @Override
    public void read(long position, ByteBuffer target) throws InvalidRecordsException {
        int recordsBytes = index.getSegment().getRecordsBytes();
        int at = Math.toIntExact(position);
        while (target.hasRemaining() && at < recordsBytes) {
            load(at);
            int from = at - loaded.getPosition();
            int count = Math.min(target.remaining(), loaded.getSizeBytes() - from);
            target.put(bytes.slice(from, count));
            at += count;
        }
        if (target.hasRemaining()) {
            target.put(tail.slice(at - recordsBytes, target.remaining()));
        }
    }

    private void load(int position) throws InvalidRecordsException {
        if (loaded != null && contains(loaded, position)) {
            return;
        }
        close();
        long offset = source.startOffset();
        for (var chunk : index.getChunksList()) {
            if (contains(chunk, position)) {
                bytes = buffers.acquire(chunk.getSizeBytes());
                ChunkScanner.read(source, chunk.getPosition(), bytes, offset);
                if (ChunkBuffers.crcOf(bytes) != chunk.getCrc()) {
                    throw new InvalidRecordsException(offset, "they changed during the upload");
                }
                loaded = chunk;
                return;
            }
            offset = chunk.getEndOffset();
        }
    }

    private static boolean contains(Chunk chunk, int position) {
        return position >= chunk.getPosition()
                && position - chunk.getPosition() < chunk.getSizeBytes();
    }

    @Override
    public void close() {
        if (bytes != null) {
            buffers.release(bytes);
        }
        bytes = null;
        loaded = null;
    }
}
