package io.moldau.broker.security;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.setting.Plugins;
import java.security.Security;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;

/// Installs the JCA providers of `security.providers` ahead of the JDK's, in the order given.
///
/// A provider stays installed for the life of the process. Source: KIP-492.
public final class SecurityProviders {
    static final String SETTING = "security.providers";

    private static final Set<Class<?>> INSTALLED = new HashSet<>();

    private SecurityProviders() {}

    /// Installs the broker-wide providers. A listener installs its own when it is configured.
    ///
    /// @throws InvalidSettingException if a provider cannot be created
    public static void install(BrokerConfig config) {
        install(config.plugins(), config.originals());
    }

    static synchronized void install(Plugins plugins, Map<String, ?> configs) {
        if (!(configs.get(SETTING) instanceof String names) || names.isBlank()) {
            return;
        }
        int position = 1;
        for (var name : names.strip().split("[\\s,]+", -1)) {
            if (!name.isEmpty()) {
                install(plugins, name, position++, Collections.unmodifiableMap(configs));
            }
        }
    }

    private static void install(
            Plugins plugins, String name, int position, Map<String, ?> configs) {
        var type = plugins.load(SETTING, name, SecurityProviderCreator.class);
        if (INSTALLED.contains(type)) {
            return;
        }
        new AuthenticationPluginExecutor(plugins.loader(), 0)
                .configure(
                        "%s names %s, which failed".formatted(SETTING, name),
                        () -> {
                            var creator = plugins.create(SETTING, name, type);
                            creator.configure(configs);
                            return Security.insertProviderAt(creator.getProvider(), position);
                        });
        INSTALLED.add(type);
    }
}
