package io.moldau.broker.backup.restore;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectPage;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.tier.KeyPrefixes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.function.Supplier;

/// The cluster's store as tiered storage sees it. A segment of a restored topic that has not been
/// copied yet is read from the backup's cluster. Nothing there is ever written, listed or deleted.
///
/// @param otherStores returns the store with a URL
public record InheritingStore(
        ObjectStore own, Supplier<ClusterImage> image, Function<String, ObjectStore> otherStores)
        implements ObjectStore {
    @Override
    public void read(String key, long position, ByteBuffer target) throws IOException {
        var before = image.get(); // The copy may end during the first read.
        try {
            own.read(key, position, target);
        } catch (StoreException e) {
            for (var inheritance : before.backups().state().getInheritancesList()) {
                var prefix =
                        KeyPrefixes.ofTopic(
                                before.clusterId(),
                                inheritance.getTopicId(),
                                inheritance.getGeneration());
                if (e.kind() == StoreException.Kind.NOT_FOUND && key.startsWith(prefix)) {
                    var url = inheritance.getSource().getUrl();
                    (url.isEmpty() ? own : otherStores.apply(url))
                            .read(
                                    inheritance.getSourcePrefix() + key.substring(prefix.length()),
                                    position,
                                    target);
                    return;
                }
            }
            throw e;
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
    public ObjectPage list(String prefix, String afterKey, int limit) throws IOException {
        return own.list(prefix, afterKey, limit);
    }

    /// The owner of the stores closes them.
    @Override
    public void close() {}
}
