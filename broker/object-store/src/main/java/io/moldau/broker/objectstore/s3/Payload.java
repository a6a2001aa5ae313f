package io.moldau.broker.objectstore.s3;

import java.nio.ByteBuffer;

/// The body of a request. It is read on the thread that sends the request, and an unchecked
/// exception of the reader ends the request.
public record Payload(long sizeBytes, Reader reader) {
    static final int CHUNK_BYTES = 64 * 1024;
    static final Payload EMPTY = of(new byte[0]);

    public interface Reader {
        /// Fills the remaining bytes of `target` from `position`.
        void read(long position, ByteBuffer target);
    }

    static Payload of(byte[] bytes) {
        return new Payload(
                bytes.length,
                (position, target) -> target.put(bytes, (int) position, target.remaining()));
    }

    /// Reads the chunk at `position` into `buffer`, and returns it ready for reading.
    ByteBuffer chunk(long position, ByteBuffer buffer) {
        buffer.clear().limit((int) Math.min(buffer.capacity(), sizeBytes - position));
        reader.read(position, buffer.slice());
        return buffer;
    }
}
