package io.moldau.broker.objectstore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntConsumer;

/// Lets the transfers of large objects pause: a write before each part of its content, and a read
/// before its request. Small objects, such as indexes and manifests, never wait behind them.
///
/// @param writePace receives the size of the next step in bytes, and returns when it may begin;
///   likewise `readPace`
public record PacedStore(ObjectStore store, IntConsumer writePace, IntConsumer readPace)
        implements ObjectStore {
    private static final int PACED_BYTES_MIN = 128 * 1024;

    /// An upload to a bucket reads its content for the checksum, and again to send it.
    private static final int READS_PER_WRITE = 2;

    @Override
    public void put(String key, ObjectContent content) throws IOException {
        store.put(key, content.sizeBytes() < PACED_BYTES_MIN ? content : paced(content));
    }

    private ObjectContent paced(ObjectContent content) {
        return new ObjectContent() {
            @Override
            public long sizeBytes() {
                return content.sizeBytes();
            }

            @Override
            public void read(long position, ByteBuffer target) throws IOException {
                writePace.accept(target.remaining() / READS_PER_WRITE);
                content.read(position, target);
            }
        };
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws IOException {
        if (target.remaining() >= PACED_BYTES_MIN) {
            readPace.accept(target.remaining());
        }
        store.read(key, position, target);
    }

    @Override
    public void delete(String key) throws IOException {
        store.delete(key);
    }

    @Override
    public void deleteAll(List<String> keys) throws IOException {
        store.deleteAll(keys);
    }

    @Override
    public ObjectPage list(String prefix, String afterKey, int limit) throws IOException {
        return store.list(prefix, afterKey, limit);
    }

    @Override
    public List<String> directories() throws IOException {
        return store.directories();
    }

    @Override
    public void close() {
        store.close();
    }
}
