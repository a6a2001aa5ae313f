package io.moldau.broker.objectstore;

import java.util.Map;

/// The validated settings of a store.
public final class StoreConfig {
    public static final String URL = "remote.storage.url";

    private final StoreUrl url;

    private StoreConfig(StoreUrl url) {
        this.url = url;
    }

    /// Reads `remote.storage.url` and `remote.storage.s3.*`, and ignores other settings.
    ///
    /// @throws IllegalArgumentException if a setting is invalid; the message is for the operator
    public static StoreConfig of(Map<String, String> settings) {
        return new StoreConfig(StoreUrl.parse(settings.getOrDefault(URL, "").strip()));
    }

    public StoreUrl url() {
        return url;
    }

    /// Returns the URL, which contains no secret.
    @Override
    public String toString() {
        return url.toString();
    }
}
