package io.moldau.broker.objectstore;

/// Opens the store that a URL names.
public final class ObjectStores {
    private ObjectStores() {}

    /// Makes no request, so it succeeds while the store is unreachable; see [StoreProbe]. The
    /// directory of a `file:` store is never created.
    public static ObjectStore open(StoreConfig config, StoreStats stats) {
        return switch (config.url()) {
            case StoreUrl.Directory(var root) -> new FileStore(root, stats);
            case StoreUrl.Bucket bucket ->
                    throw new IllegalArgumentException(bucket + " is not supported");
        };
    }
}
