package io.moldau.broker.backup.format;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectPage;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.proto.backup.ObjectSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A store from which a tiered segment that has not been copied yet is read at its source. Nothing
/// there is ever written, listed or deleted.
public class FallbackStore implements ObjectStore {
    private final ObjectStore own;
    private final Supplier<Map<String, List<ObjectSource>>> sources;
    private final Function<String, ObjectStore> otherStores;

    /// @param sources supplies the places of each topic's segments, by its prefix in `own`
    /// @param otherStores returns the store with a URL
    public FallbackStore(
            ObjectStore own,
            Supplier<Map<String, List<ObjectSource>>> sources,
            Function<String, ObjectStore> otherStores) {
        this.own = own;
        this.sources = sources;
        this.otherStores = otherStores;
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws IOException {
        var before = sources.get(); // The copy may end during the first read.
        var absence = tryRead(own, key, position, target);
        if (absence == null) {
            return;
        }
        for (var topic : before.entrySet()) {
            if (key.startsWith(topic.getKey())) {
                var name = key.substring(topic.getKey().length());
                for (var source : topic.getValue()) {
                    var store =
                            source.getUrl().isEmpty() ? own : otherStores.apply(source.getUrl());
                    absence = tryRead(store, source.getPrefix() + name, position, target);
                    if (absence == null) {
                        return;
                    }
                }
            }
        }
        throw absence;
    }

    /// Returns null if the store has the object.
    private static @Nullable StoreException tryRead(
            ObjectStore store, String key, long position, ByteBuffer target) throws IOException {
        try {
            store.read(key, position, target);
            return null;
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.NOT_FOUND) {
                throw e;
            }
            return e;
        }
    }

    @Override
    public void put(String key, ObjectContent content) throws IOException {
        own.put(key, content);
    }

    @Override
    public void delete(String key) throws IOException {
        own.delete(key);
    }

    @Override
    public List<String> directories() throws IOException {
        return own.directories();
    }

    @Override
    public void deleteAll(List<String> keys) throws IOException {
        own.deleteAll(keys);
    }

    @Override
    public ObjectPage list(String prefix, String afterKey, int limit) throws IOException {
        return own.list(prefix, afterKey, limit);
    }

    /// The owner of the stores closes them.
    @Override
    public void close() {}
}
