package io.moldau.chaos.sim;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectPage;
import io.moldau.broker.objectstore.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;

/// An object store that delegates all calls. Mutants override individual methods.
class DelegatingObjectStore implements ObjectStore {
    private final ObjectStore store;

    DelegatingObjectStore(ObjectStore store) {
        this.store = store;
    }

    @Override
    public void put(String key, ObjectContent content) throws IOException {
        store.put(key, content);
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws IOException {
        store.read(key, position, target);
    }

    @Override
    public void delete(String key) throws IOException {
        store.delete(key);
    }

    @Override
    public ObjectPage list(String prefix, String afterKey, int limit) throws IOException {
        return store.list(prefix, afterKey, limit);
    }

    @Override
    public void close() {
        store.close();
    }
}
