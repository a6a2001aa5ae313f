package io.moldau.log.batch;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// Reuses the fixed buffers of the codecs' streams, but not the blocks of up to 4 MB that an LZ4
/// frame can ask for, which every thread would otherwise keep. Not thread-safe.
final class SmallBufferCache extends BufferSupplier {
    /// The input buffer of zstd is slightly larger than 128 KB.
    private static final int BUFFER_BYTES_MAX = 132 * 1024;

    private final BufferSupplier small = BufferSupplier.create();

    @Override
    public ByteBuffer get(int capacity) {
        return small.get(capacity);
    }

    @Override
    public void release(ByteBuffer buffer) {
        if (buffer.capacity() <= BUFFER_BYTES_MAX) {
            small.release(buffer);
        }
    }

    @Override
    public void close() {
        small.close();
    }
}
