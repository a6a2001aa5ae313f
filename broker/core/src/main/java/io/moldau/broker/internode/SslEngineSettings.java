package io.moldau.broker.internode;

import io.moldau.broker.config.NodeListener;
import io.moldau.broker.security.KeyStores;
import io.moldau.broker.setting.InvalidSettingException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;

/// The settings of a listener in the form that an `SslEngineFactory` receives.
final class SslEngineSettings {
    static final String FACTORY = "ssl.engine.factory.class";

    private static final String KEY = "ssl.keystore.key";
    private static final String LOCATION = "ssl.keystore.location";
    private static final ConfigDef TYPES = new ConfigDef().withClientSslSupport();

    private final Map<String, String> text;
    private final boolean requiresCertificate;

    /// @param interBroker provides the key store if `listener` has none: in Kafka a broker only
    ///   connects to the controller listener, whereas here it also accepts connections
    SslEngineSettings(
            NodeListener listener, NodeListener interBroker, boolean requiresCertificate) {
        this.requiresCertificate = requiresCertificate;
        this.text = new HashMap<>(listener.settings());
        if (!hasKeyStore(listener)) {
            if (!hasKeyStore(interBroker)) {
                throw new InvalidSettingException(LOCATION + " is not set");
            }
            interBroker
                    .settings()
                    .forEach((name, value) -> {
                        if (name.startsWith("ssl.keystore.") || name.equals("ssl.key.password")) {
                            text.put(name, value);
                        }
                    });
        }
        text.remove(FACTORY);
        text.entrySet()
                .removeIf(entry -> entry.getKey().startsWith("ssl.") && entry.getValue().isBlank());
    }

    private static boolean hasKeyStore(NodeListener listener) {
        return Stream.of(LOCATION, KEY, FACTORY).anyMatch(name -> listener.find(name).isPresent());
    }

    List<Path> files() {
        return KeyStores.files(text);
    }

    /// Returns the settings, parsed to their types if Kafka defines them, and as strings otherwise.
    Map<String, Object> typed() {
        var typed = new HashMap<String, Object>(text);
        typed.putAll(TYPES.parse(text));
        typed.put("ssl.client.auth", requiresCertificate ? "required" : "none");
        return typed;
    }
}
