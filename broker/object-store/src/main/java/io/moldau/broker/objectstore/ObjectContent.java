package io.moldau.broker.objectstore;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The bytes of an object to write. They can be read several times, so checksums and retries need
/// no copy in memory. They are read only while [ObjectStore#put] runs, by one thread at a time.
public interface ObjectContent {
    long sizeBytes();

    /// Fills the remaining bytes of `target` from `position`. Only the calling thread may use
    /// `target`, and only during the call.
    void read(long position, ByteBuffer target) throws IOException;

    /// Wraps `bytes` without copying them.
    static ObjectContent of(byte[] bytes) {
        return new ObjectContent() {
            @Override
            public long sizeBytes() {
                return bytes.length;
            }

            @Override
            public void read(long position, ByteBuffer target) {
                target.put(bytes, Math.toIntExact(position), target.remaining());
            }
        };
    }
}
