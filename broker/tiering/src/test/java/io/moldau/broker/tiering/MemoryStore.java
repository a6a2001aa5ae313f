package io.moldau.broker.tiering;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectPage;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.objectstore.StoredObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/// A store in memory that counts its reads, and returns short pages.
final class MemoryStore implements ObjectStore {
    private static final int PAGE_OBJECTS = 7;

    final TreeMap<String, byte[]> objects = new TreeMap<>();
    int reads;
    int deletions;
    boolean isDown;

    @Override
    public void put(String key, ObjectContent content) throws IOException {
        var bytes = ByteBuffer.allocate((int) content.sizeBytes());
        content.read(0, bytes);
        objects.put(key, bytes.array());
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws StoreException {
        reads++;
        if (isDown || !objects.containsKey(key)) {
            throw new StoreException(
                    isDown ? StoreException.Kind.UNAVAILABLE : StoreException.Kind.NOT_FOUND, key);
        }
        target.put(objects.get(key), (int) position, target.remaining());
    }

    @Override
    public void delete(String key) {
        deleteAll(List.of(key));
    }

    @Override
    public void deleteAll(List<String> keys) {
        deletions++;
        keys.forEach(objects::remove);
    }

    @Override
    public ObjectPage list(String prefix, String afterKey, int limit) {
        var all =
                objects.tailMap(afterKey, false).entrySet().stream()
                        .filter(entry -> entry.getKey().startsWith(prefix))
                        .map(entry -> new StoredObject(entry.getKey(), entry.getValue().length, 0))
                        .toList();
        int count = Math.min(all.size(), Math.min(limit, PAGE_OBJECTS));
        return new ObjectPage(all.subList(0, count), count < all.size());
    }

    @Override
    public void close() {
        objects.clear();
    }
}
