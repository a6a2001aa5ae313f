package io.moldau.chaos.harness;

import io.moldau.broker.backup.format.BackupCatalog;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/// The key, the store and the schedule of a run with `--backups`.
final class RunBackups {
    /// No backup expires, so that any of them can be restored after the run.
    static final List<String> SCHEDULE =
            List.of("backup.interval.ms=20000", "backup.retention.ms=-1");

    private final Path keyFile;
    private final Optional<RunStore> server;
    private final Map<String, String> storeSettings;

    /// @param server empty to store the backups in a subdirectory
    RunBackups(Path directory, Optional<RunStore> server) throws IOException {
        this.server = server;
        keyFile =
                Files.writeString(
                        Files.createDirectories(directory).resolve("backup.key"),
                        UUID.randomUUID() + "\n");
        storeSettings =
                server.isPresent()
                        ? server.get().storeSettings()
                        : Map.of(
                                StoreConfig.URL,
                                Files.createDirectories(directory.resolve("store"))
                                        .toUri()
                                        .toString());
    }

    String storeName() {
        return server.map(RunStore::name).orElse("a directory");
    }

    /// Returns the settings that original and restored nodes need besides those of the server.
    List<String> nodeSettings() {
        var key = "backup.key.file=" + keyFile;
        return server.isPresent()
                ? List.of(key)
                : List.of(key, StoreConfig.URL + "=" + storeSettings.get(StoreConfig.URL));
    }

    /// Returns the options of `moldau restore`.
    List<String> restoreOptions(String backupId) {
        return List.of(
                "--from",
                storeSettings.get(StoreConfig.URL),
                "--backup",
                backupId,
                "--key-file",
                keyFile.toString());
    }

    /// Returns the backups, oldest first.
    List<BackupCatalog.Entry> list() throws IOException {
        try (var store =
                ObjectStores.open(StoreConfig.of(storeSettings, Map.of()), new StoreStats())) {
            return BackupCatalog.list(store, null);
        }
    }
}
