package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.FallbackStore;
import io.moldau.broker.backup.format.ObjectSources;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.metadata.ClusterImage;
import java.util.function.Function;
import java.util.function.Supplier;

/// The cluster's store as tiered storage sees it. A segment of a restored topic that has not been
/// copied yet is read from the backup's cluster.
public final class InheritingStore extends FallbackStore {
    /// @param otherStores returns the store with a URL
    public InheritingStore(
            ObjectStore own,
            Supplier<ClusterImage> image,
            Function<String, ObjectStore> otherStores) {
        super(own, () -> ObjectSources.byPrefix(image.get()), otherStores);
    }
}
