package io.moldau.broker.tiering;

import io.moldau.broker.objectstore.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Collects keys, and deletes their objects with as few requests as the store allows. Blocks.
final class BatchedDeletion {
    private final ObjectStore store;
    private final List<String> keys = new ArrayList<>();
    private long count;

    BatchedDeletion(ObjectStore store) {
        this.store = store;
    }

    void add(String key) throws IOException {
        keys.add(key);
        count++;
        if (keys.size() == ObjectStore.PAGE_OBJECTS) {
            finish();
        }
    }

    /// Deletes the remaining objects, and returns the number of all.
    long finish() throws IOException {
        if (!keys.isEmpty()) {
            store.deleteAll(List.copyOf(keys));
            keys.clear();
        }
        return count;
    }
}
