package io.moldau.broker.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.objectstore.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;

/// Finds out whether a node can use a store.
public final class StoreProbe {
    private static final int OFFSET = 3;

    private StoreProbe() {}

    /// Writes, reads, lists and deletes one small object whose key starts with `keyPrefix`.
    ///
    /// @throws StoreException at the first step that fails
    public static void run(ObjectStore store, String keyPrefix) throws IOException {
        var key = keyPrefix + "probe-" + UUID.randomUUID();
        byte[] content = key.getBytes(UTF_8);
        store.put(key, ObjectContent.of(content));
        try {
            checkRead(store, key, content);
            checkListed(store, key);
        } catch (IOException failure) {
            try {
                store.delete(key);
            } catch (IOException alsoFailed) {
                failure.addSuppressed(alsoFailed);
            }
            throw failure;
        }
        store.delete(key);
    }

    private static void checkRead(ObjectStore store, String key, byte[] content)
            throws IOException {
        var range = ByteBuffer.allocate(content.length - 2 * OFFSET);
        store.read(key, OFFSET, range);
        if (!range.flip().equals(ByteBuffer.wrap(content, OFFSET, range.limit()))) {
            throw unsuitable("returned other bytes than were written to " + key);
        }
    }

    private static void checkListed(ObjectStore store, String key) throws IOException {
        if (store.list(key, "", 1).objects().isEmpty()) {
            throw unsuitable("does not list the new object " + key);
        }
    }

    private static StoreException unsuitable(String behavior) {
        return new StoreException(
                Kind.MISCONFIGURED,
                "The store %s. Use a server that is compatible with S3, without a cache in front of it"
                        .formatted(behavior));
    }
}
