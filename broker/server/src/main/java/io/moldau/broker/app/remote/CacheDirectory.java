package io.moldau.broker.app.remote;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.TieringSettings;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/// The directory of the chunks that a node has read from the store. The first read creates it.
public record CacheDirectory(Path path) {
    private static final String DEFAULT_NAME = "remote-cache";

    public static CacheDirectory of(BrokerConfig config) {
        return new CacheDirectory(
                config.find(TieringSettings.CACHE_DIR)
                        .filter(path -> !path.isBlank())
                        .map(Path::of)
                        .orElseGet(() -> config.logDirs().getFirst().resolve(DEFAULT_NAME)));
    }

    /// Returns why this user could not create or write the directory. Changes nothing.
    Optional<String> problem() {
        var existing = path.toAbsolutePath();
        while (existing.getParent() != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
            existing = existing.getParent();
        }
        boolean isDirectory = Files.isDirectory(existing);
        if (isDirectory && Files.isWritable(existing) && Files.isExecutable(existing)) {
            return Optional.empty();
        }
        return Optional.of(
                "Remote records cannot be read, because their cache in %s cannot be written: %s is not %s. Correct that, or set remote.storage.cache.dir"
                        .formatted(
                                path,
                                existing,
                                isDirectory ? "writable for this user" : "a directory"));
    }
}
