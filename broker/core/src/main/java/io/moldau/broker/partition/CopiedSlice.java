package io.moldau.broker.partition;

import io.moldau.log.segment.FileSlice;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/// A small slice that was copied to the heap, so that it holds no file open.
///
/// @param bytes the copy, which is never modified
record CopiedSlice(ByteBuffer bytes) implements FileSlice {
    /// Responses copy slices up to this size anyway, and never call [#channel()] on them.
    static final int BYTES_MAX = 16 * 1024;

    /// Copies `slice` and releases the caller's reference to it.
    static FileSlice of(FileSlice slice) {
        try {
            var bytes = ByteBuffer.allocate(slice.length());
            slice.readFully(bytes);
            return new CopiedSlice(bytes.flip());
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
        return bytes.remaining();
    }

    @Override
    public void readFully(ByteBuffer into) {
        int length = Math.min(into.remaining(), bytes.remaining());
        into.put(into.position(), bytes, bytes.position(), length);
        into.position(into.position() + length);
    }

    @Override
    public void retain() {
        // A heap copy needs no reference count.
    }

    @Override
    public void release() {
        // A heap copy needs no reference count.
    }
}
