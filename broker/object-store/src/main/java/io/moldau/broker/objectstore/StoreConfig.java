package io.moldau.broker.objectstore;

import io.moldau.broker.objectstore.s3.S3Config;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The validated settings of a store.
public final class StoreConfig {
    public static final String URL = "remote.storage.url";

    private final StoreUrl url;
    private final @Nullable S3Config s3;

    private StoreConfig(StoreUrl url, @Nullable S3Config s3) {
        this.url = url;
        this.s3 = s3;
    }

    /// Reads `remote.storage.url` and `remote.storage.s3.*`, and ignores other settings. The
    /// process's `AWS_…` variables supply a region and credentials that are not set.
    ///
    /// @throws IllegalArgumentException if a setting is invalid; the message is for the operator
    public static StoreConfig of(Map<String, String> settings) {
        return of(settings, System.getenv());
    }

    public static StoreConfig of(Map<String, String> settings, Map<String, String> environment) {
        return of(StoreRole.OWN, settings.getOrDefault(URL, ""), settings, environment);
    }

    /// Reads the settings of a role. If none of its family is set, it shares those of the node's
    /// own store. Otherwise it inherits none, so that one server's key is never sent to another.
    public static StoreConfig of(
            StoreRole role,
            String urlText,
            Map<String, String> settings,
            Map<String, String> environment) {
        var url = StoreUrl.parse(urlText.strip(), role);
        if (!(url instanceof StoreUrl.Bucket bucket)) {
            return new StoreConfig(url, null);
        }
        var own = new HashMap<>(settings);
        if (role != StoreRole.OWN
                && settings.keySet().stream().anyMatch(name -> name.startsWith(role.prefix()))) {
            own.clear();
            settings.forEach(
                    (name, value) -> {
                        if (name.startsWith(role.prefix())) {
                            own.put(name.replace(role.prefix(), StoreRole.OWN.prefix()), value);
                        }
                    });
        }
        return new StoreConfig(url, new S3Config(bucket.name(), own, environment));
    }

    /// Returns the URL and, for a bucket, its server. Two stores with one URL can be on different
    /// servers.
    public String location() {
        return s3 == null ? url.toString() : url + " at " + s3.bucketUrl();
    }

    public StoreUrl url() {
        return url;
    }

    /// Only for the URL of a bucket.
    S3Config s3() {
        return Objects.requireNonNull(s3);
    }

    /// Returns the URL, which contains no secret.
    @Override
    public String toString() {
        return url.toString();
    }
}
