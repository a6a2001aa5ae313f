package io.moldau.cli.dev.cluster;

import io.moldau.broker.objectstore.location.StoreUrl;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/// The object store of a cluster on this machine.
public final class LocalStore {
    /// Kafka's setting. Without a URL, it selects a directory beside those of the nodes.
    public static final String ENABLE = "remote.log.storage.system.enable";

    private static final String URL = "remote.storage.url";

    private static final String KEY_FILE = "backup.key.file";
    private static final int KEY_BYTES = 32;

    private LocalStore() {}

    /// Creates the directory of a `file:` store, which a node never does, and returns the settings
    /// with the store's URL and a key for backups.
    public static Map<String, String> prepare(Map<String, String> settings, Path clusterDirectory) {
        var complete = new LinkedHashMap<>(settings);
        if (Boolean.parseBoolean(settings.get(ENABLE))) {
            complete.putIfAbsent(URL, clusterDirectory.resolve("store").toUri().toString());
        }
        if (Boolean.parseBoolean(settings.get(ENABLE))) {
            complete.computeIfAbsent(
                    KEY_FILE, _ -> keyFile(clusterDirectory, "backup.key", KEY_FILE).toString());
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

    /// Returns a file with a random key that only its owner can read, and creates it if necessary.
    static Path keyFile(Path clusterDirectory, String name, String setting) {
        var file = clusterDirectory.resolve(name);
        try {
            if (!Files.exists(file) || Files.size(file) == 0) {
                byte[] key = new byte[KEY_BYTES];
                new SecureRandom().nextBytes(key);
                Files.createDirectories(clusterDirectory);
                Files.deleteIfExists(file);
                Files.createFile(
                        file,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
                Files.writeString(file, Base64.getEncoder().encodeToString(key) + "\n");
            }
            return file;
        } catch (IOException e) {
            throw CliException.failure(
                    "Cannot write %s (%s). Choose another data directory, or set %s."
                            .formatted(file, e, setting));
        }
    }
}
