package io.moldau.cli.backup;

import io.moldau.broker.app.backup.BackupSetup;
import io.moldau.broker.app.backup.OtherStores;
import io.moldau.broker.app.remote.ObjectStoreSetup;
import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.format.BackupSelector;
import io.moldau.broker.backup.format.KeyRing;
import io.moldau.broker.backup.format.StoredBackup;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.BackupSettings;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreStats;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.cli.common.CliException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options with which a command reads backups without a cluster.
final class StoreOptions {
    @Option(
            names = "--from",
            paramLabel = "URL",
            description = "read this store, without a cluster (remote.storage.url)")
    private @Nullable String url;

    @Mixin private StoreSettings settings;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "the file with the backup's key (backup.key.file)")
    private @Nullable Path keyFile;

    @Option(
            names = "--source-cluster",
            paramLabel = "ID",
            description = "the cluster that was backed up, if the store has several")
    private @Nullable String clusterId;

    interface Reader<T> {
        T read(ObjectStore store, KeyRing.Source keys) throws IOException;
    }

    /// Returns true if the command must not ask a cluster.
    boolean isGiven() {
        return url != null || settings.isGiven() || keyFile != null || clusterId != null;
    }

    @Nullable String clusterId() {
        return clusterId;
    }

    <T> T read(Reader<T> reader) {
        var config = config();
        var storeConfig = storeConfig(config);
        KeyRing.Source keys =
                () -> {
                    var file = BackupSetup.keyFile(config);
                    if (file == null) {
                        throw CliException.usage(
                                "The backup is encrypted. Name the file with its key with --key-file.");
                    }
                    return KeyRing.read(file);
                };
        try (var store = ObjectStores.open(storeConfig, new StoreStats())) {
            return reader.read(store, keys);
        } catch (IOException e) {
            throw failure(storeConfig.toString(), e);
        }
    }

    private StoreConfig storeConfig(BrokerConfig config) {
        if (url == null) {
            return ObjectStoreSetup.storeConfig(config)
                    .orElseThrow(() ->
                            CliException.usage(
                                    "This command reads the store itself, not through a cluster. Name it with --from URL, or with --config and a node's settings file."));
        }
        try {
            return ObjectStoreSetup.storeAt(url, config);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSettingException(invalid.getMessage());
        }
    }

    static CliException failure(String url, IOException e) {
        return CliException.failure(
                (BackupException.isPermanent(e) ? "" : "Cannot read %s: ".formatted(url))
                        + BackupException.describe(e));
    }

    /// @param id null for the latest backup
    StoredBackup open(ObjectStore store, KeyRing.Source keys, @Nullable String id)
            throws IOException {
        var manifest =
                new BackupSelector(clusterId, id, null).candidates(store).getLast().require();
        return StoredBackup.read(store, manifest, keys.load());
    }

    /// Returns the stores from which the backup's cluster was still copying tiered segments.
    OtherStores sourcesOf(StoredBackup backup) {
        return new OtherStores(config(), backup.metadata()::image);
    }

    private BrokerConfig config() {
        return settings.load(
                keyFile == null
                        ? Map.of()
                        : Map.of(BackupSettings.KEY_FILE.name(), keyFile.toString()));
    }
}
