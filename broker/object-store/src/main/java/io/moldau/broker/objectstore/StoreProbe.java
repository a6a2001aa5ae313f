package io.moldau.broker.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.objectstore.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/// Finds out whether a node can use a store.
public final class StoreProbe {
    private static final int OFFSET = 3;

    /// In the order of the writes, which is neither that of the keys nor its reverse.
    private static final List<String> SUFFIXES = List.of("-c", "-a", "-e", "-b", "-d");

    private StoreProbe() {}

    /// Writes, reads, lists and deletes a few small objects whose keys start with `keyPrefix`.
    ///
    /// @throws StoreException at the first step that fails
    public static void run(ObjectStore store, String keyPrefix) throws IOException {
        var prefix = keyPrefix + "probe-" + UUID.randomUUID();
        var keys = SUFFIXES.stream().map(prefix::concat).toList();
        put(store, keys.getFirst());
        try {
            checkRead(store, keys.getFirst());
            for (var key : keys.subList(1, keys.size())) {
                put(store, key);
            }
            checkListings(store, prefix, keys.stream().sorted().toList());
        } catch (IOException failure) {
            try {
                store.deleteAll(keys);
            } catch (IOException alsoFailed) {
                failure.addSuppressed(alsoFailed);
            }
            throw failure;
        }
        store.deleteAll(keys);
        if (!store.list(prefix, "", 1).objects().isEmpty()) {
            throw unsuitable("still lists the deleted objects " + prefix + "-*");
        }
    }

    private static void put(ObjectStore store, String key) throws IOException {
        store.put(key, ObjectContent.of(key.getBytes(UTF_8)));
    }

    private static void checkRead(ObjectStore store, String key) throws IOException {
        byte[] content = key.getBytes(UTF_8);
        var range = ByteBuffer.allocate(content.length - 2 * OFFSET);
        store.read(key, OFFSET, range);
        if (!range.flip().equals(ByteBuffer.wrap(content, OFFSET, range.limit()))) {
            throw unsuitable("returned other bytes than were written to " + key);
        }
    }

    private static void checkListings(ObjectStore store, String prefix, List<String> sorted)
            throws IOException {
        var all = store.list(prefix, "", ObjectStore.PAGE_OBJECTS).objects();
        var listed = all.stream().map(StoredObject::key).toList();
        if (!listed.containsAll(sorted)) {
            throw unsuitable("does not list all of the new objects " + prefix + "-*");
        }
        if (!listed.equals(sorted)) {
            throw unsuitable("does not list the objects %s-* in ascending order".formatted(prefix));
        }
        if (all.stream().anyMatch(object -> object.sizeBytes() != object.key().length())) {
            throw unsuitable("lists other sizes than were written to " + prefix + "-*");
        }
        // Callers skip keys by continuing after one that does not exist.
        var page = store.list(prefix, sorted.get(1) + "~", 2);
        if (!page.more()
                || !page.objects().stream()
                        .map(StoredObject::key)
                        .toList()
                        .equals(sorted.subList(2, 4))) {
            throw unsuitable(
                    "does not continue the listing of %s-* after a given key".formatted(prefix));
        }
    }

    private static StoreException unsuitable(String behavior) {
        return new StoreException(
                Kind.MISCONFIGURED,
                "The store %s. Use a server that is compatible with S3, without a cache in front of it"
                        .formatted(behavior));
    }
}
