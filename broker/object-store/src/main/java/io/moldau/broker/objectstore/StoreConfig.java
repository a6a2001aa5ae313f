package io.moldau.broker.objectstore;

import io.moldau.broker.objectstore.s3.S3Config;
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
        var url = StoreUrl.parse(settings.getOrDefault(URL, "").strip());
        return new StoreConfig(
                url,
                url instanceof StoreUrl.Bucket bucket
                        ? new S3Config(bucket.name(), settings, environment)
                        : null);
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
