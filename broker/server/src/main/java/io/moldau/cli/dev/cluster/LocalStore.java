package io.moldau.cli.dev.cluster;

import io.moldau.broker.objectstore.StoreUrl;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/// The object store of a cluster on this machine.
public final class LocalStore {
    /// Kafka's setting. Without a URL, it selects a directory beside those of the nodes.
    public static final String ENABLE = "remote.log.storage.system.enable";

    private static final String URL = "remote.storage.url";

    private LocalStore() {}

    /// Creates the directory of a `file:` store, which a node never does, and returns the settings
    /// with the store's URL.
    public static Map<String, String> prepare(Map<String, String> settings, Path clusterDirectory) {
        var complete = new LinkedHashMap<>(settings);
        if (Boolean.parseBoolean(settings.get(ENABLE))) {
            complete.putIfAbsent(URL, clusterDirectory.resolve("store").toUri().toString());
        }
        var url = complete.getOrDefault(URL, "").strip();
        try {
            if (url.startsWith("file:")
                    && StoreUrl.parse(url) instanceof StoreUrl.Directory(var root)) {
                Files.createDirectories(root);
            }
        } catch (IllegalArgumentException invalid) {
            throw new CliException(ExitStatus.BAD_SETTING, invalid.getMessage() + ".");
        } catch (IOException e) {
            throw CliException.failure(
                    "Cannot create the directory of %s (%s). Choose another %s."
                            .formatted(url, e, URL));
        }
        return complete;
    }
}
