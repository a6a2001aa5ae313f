package io.moldau.broker.app.remote;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.config.definition.ObjectStoreSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.objectstore.StoreConfig;
import java.util.HashMap;
import java.util.Optional;

/// Derives the configuration of the object store from a node's settings.
public final class ObjectStoreSetup {
    private ObjectStoreSetup() {}

    /// Returns empty, and loads no class of the store, if `remote.storage.url` is not set.
    ///
    /// @throws InvalidSettingException if the store's settings are invalid
    public static Optional<StoreConfig> storeConfig(BrokerConfig config) {
        if (config.find(ObjectStoreSettings.URL).filter(url -> !url.isBlank()).isEmpty()) {
            return Optional.empty();
        }
        // Only the defined settings, because a client can add others dynamically.
        var settings = new HashMap<>(config.originals());
        settings.keySet().retainAll(ObjectStoreSettings.ALL.stream().map(Setting::name).toList());
        try {
            return Optional.of(StoreConfig.of(settings));
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSettingException(invalid.getMessage());
        }
    }
}
