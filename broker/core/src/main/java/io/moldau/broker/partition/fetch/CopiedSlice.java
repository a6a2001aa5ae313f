package io.moldau.broker.partition.fetch;

import io.moldau.broker.shard.ResponseMemory;
import io.moldau.log.segment.FileSlice;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicInteger;

/// A small slice that was copied to the heap, so that it holds no file open.
final class CopiedSlice implements FileSlice {
    /// Responses copy slices up to this size anyway, and never call [#channel()] on them.
    static final int BYTES_MAX = 16 * 1024;

    private final byte[] bytes;
    private final ResponseMemory memory;
    private final AtomicInteger references = new AtomicInteger(1);

    private CopiedSlice(int length, ResponseMemory memory) {
        this.bytes = new byte[length];
        this.memory = memory;
    }

    /// Copies `slice` and releases the caller's reference to it.
    ///
    /// @param memory has the slice's length reserved, which the copy releases, also if it fails
    static FileSlice of(FileSlice slice, ResponseMemory memory) {
        var copy = new CopiedSlice(slice.length(), memory);
        try {
            slice.readFully(ByteBuffer.wrap(copy.bytes));
            return copy;
        } catch (RuntimeException e) {
            copy.release();
            throw e;
        } finally {
            slice.release();
        }
    }

    @Override
    public FileChannel channel() {
        throw new UnsupportedOperationException("a copied slice has no file channel");
    }

    @Override
    public long position() {
        return 0;
    }

    @Override
    public int length() {
        return bytes.length;
    }

    @Override
    public void readFully(ByteBuffer into) {
        into.put(bytes, 0, Math.min(into.remaining(), bytes.length));
    }

    @Override
    public void retain() {
        references.incrementAndGet();
    }

    @Override
    public void release() {
        if (references.decrementAndGet() == 0) {
            memory.release(bytes.length);
        }
    }
}
