package io.moldau.log.segment;

import java.nio.ByteBuffer;

/// Thread-local read buffers, one per purpose.
final class ScratchBuffers {
    private static final int LOOKUP_BYTES = 8 * 1024;
    private static final int SCAN_BYTES = 128 * 1024;

    private static final ThreadLocal<ByteBuffer> LOOKUP =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(LOOKUP_BYTES));
    private static final ThreadLocal<ByteBuffer> SCAN =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(SCAN_BYTES));

    private ScratchBuffers() {}

    /// Returns the buffer for offset lookups, which is somewhat larger than the default index
    /// interval.
    static ByteBuffer forLookup() {
        return LOOKUP.get();
    }

    /// Returns the buffer for reading a whole file.
    static ByteBuffer forScan() {
        return SCAN.get();
    }
}
