package io.moldau.broker.app.remote;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.config.definition.ObjectStoreSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreProbe;
import io.moldau.broker.objectstore.StoreStats;
import java.io.IOException;
import java.util.HashMap;
import java.util.Optional;

/// Derives the configuration of the object store from a node's settings, and checks it.
public final class ObjectStoreSetup {
    private ObjectStoreSetup() {}

    public static boolean isConfigured(BrokerConfig config) {
        return config.find(ObjectStoreSettings.URL).filter(url -> !url.isBlank()).isPresent();
    }

    /// Returns empty, and loads no class of the store, if `remote.storage.url` is not set.
    ///
    /// @throws InvalidSettingException if the store's settings are invalid
    public static Optional<StoreConfig> storeConfig(BrokerConfig config) {
        if (!isConfigured(config)) {
            return Optional.empty();
        }
        try {
            return Optional.of(storeAt(config.find(ObjectStoreSettings.URL).orElseThrow(), config));
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSettingException(invalid.getMessage());
        }
    }

    /// Returns the configuration of any store, with the node's `remote.storage.s3.*` settings.
    ///
    /// @throws IllegalArgumentException if the URL or a setting is invalid
    public static StoreConfig storeAt(String url, BrokerConfig config) {
        // Only the defined settings, because a client can add others dynamically.
        var settings = new HashMap<>(config.originals());
        settings.keySet().retainAll(ObjectStoreSettings.ALL.stream().map(Setting::name).toList());
        settings.put(StoreConfig.URL, url);
        return StoreConfig.of(settings);
    }

    /// Runs the [StoreProbe] if a store is configured, and returns the store's URL.
    ///
    /// @throws InvalidSettingException if the settings are invalid, or the cache cannot be written
    /// @throws IOException if the node could not use the store
    public static Optional<String> probe(BrokerConfig config) throws IOException {
        var storeConfig = storeConfig(config);
        if (storeConfig.isEmpty()) {
            return Optional.empty();
        }
        var problem = CacheDirectory.of(config).problem();
        if (problem.isPresent()) {
            throw new InvalidSettingException(problem.get() + ".");
        }
        try (var store = ObjectStores.open(storeConfig.get(), new StoreStats())) {
            StoreProbe.run(store, "");
        }
        return Optional.of(storeConfig.get().toString());
    }
}
