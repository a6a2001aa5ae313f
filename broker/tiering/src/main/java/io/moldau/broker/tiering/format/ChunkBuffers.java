package io.moldau.broker.tiering.format;

import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.zip.CRC32C;

/// Reusable buffers for chunks. There are at most as many as threads that use them. Thread-safe.
public final class ChunkBuffers {
    private final int chunkBytes;
    private final Queue<ByteBuffer> free = new ConcurrentLinkedQueue<>();

    /// @param chunkBytes the size of a chunk, unless its only batch is larger
    public ChunkBuffers(int chunkBytes) {
        this.chunkBytes = chunkBytes;
    }

    public int chunkBytes() {
        return chunkBytes;
    }

    /// Returns a buffer with position 0 and limit `sizeBytes`.
    public ByteBuffer acquire(int sizeBytes) {
        if (sizeBytes > chunkBytes) {
            return ByteBuffer.allocate(sizeBytes);
        }
        var buffer = free.poll();
        return (buffer == null ? ByteBuffer.allocateDirect(chunkBytes) : buffer)
                .clear()
                .limit(sizeBytes);
    }

    public void release(ByteBuffer buffer) {
        if (buffer.isDirect()) {
            free.add(buffer);
        }
    }

    /// Returns the CRC-32C of the bytes from 0 to the limit.
    public static int crcOf(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.slice(0, bytes.limit()));
        return (int) crc.getValue();
    }
}
