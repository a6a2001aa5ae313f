package io.moldau.broker.security;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ListenerOptions;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.setting.Plugins;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.Login;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.oauthbearer.JwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;

/// A snapshot of one listener's configuration, with the plug-in classes that it names loaded.
final class ListenerContext {
    static final String SERVER_HANDLER = "sasl.server.callback.handler.class";
    static final String LOGIN = "sasl.login.class";
    static final String LOGIN_HANDLER = "sasl.login.callback.handler.class";
    static final String JWT_VALIDATOR = "sasl.oauthbearer.jwt.validator.class";
    static final String PRINCIPAL_BUILDER = "principal.builder.class";
    static final String ENGINE_FACTORY = "ssl.engine.factory.class";

    private static final Map<String, Class<?>> PLUGIN_TYPES =
            Map.of(
                    SERVER_HANDLER, AuthenticateCallbackHandler.class,
                    LOGIN, Login.class,
                    LOGIN_HANDLER, AuthenticateCallbackHandler.class,
                    JWT_VALIDATOR, JwtValidator.class,
                    PRINCIPAL_BUILDER, KafkaPrincipalBuilder.class,
                    ENGINE_FACTORY, SslEngineFactory.class);

    /// Classes of earlier Kafka releases and their replacements.
    private static final Map<String, String> RENAMED =
            Map.of(
                    "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerValidatorCallbackHandler",
                    OAuthBearerValidatorCallbackHandler.class.getName(),
                    "org.apache.kafka.common.security.auth.DefaultPrincipalBuilder",
                    DefaultKafkaPrincipalBuilder.class.getName());

    private final ListenerOptions options;
    private final Plugins plugins;
    private final Map<String, Object> settings;
    private final Map<String, Object> configs;

    /// @throws InvalidSettingException if a class cannot be loaded
    ListenerContext(ListenerSpec listener, BrokerConfig config) {
        options = new ListenerOptions(config, listener);
        plugins = config.plugins();
        settings = config.securityOf(listener);
        var all = options.pluginConfigs();
        SecurityProviders.install(plugins, all);
        // Kafka's classes would look for the providers again, on the class path only.
        all.remove(SecurityProviders.SETTING);
        settings.forEach((key, value) ->
                PLUGIN_TYPES.forEach((name, type) -> {
                    if (key.endsWith(name)) {
                        all.compute(key, (_, _) -> load(key, (String) value, type));
                    }
                }));
        configs = Collections.unmodifiableMap(all);
    }

    private Class<?> load(String key, String className, Class<?> type) {
        return className.isEmpty()
                ? null
                : plugins.load(keyOf(key), RENAMED.getOrDefault(className, className), type);
    }

    String name() {
        return options.listener().name();
    }

    ListenerOptions options() {
        return options;
    }

    Plugins plugins() {
        return plugins;
    }

    /// The typed security settings, see [BrokerConfig#securityOf].
    Map<String, Object> settings() {
        return settings;
    }

    /// The argument of a plug-in's `configure`.
    Map<String, Object> configs() {
        return configs;
    }

    /// The same, with the overrides of `mechanism` also present under their plain names.
    Map<String, Object> configs(String mechanism) {
        var prefix = prefix(mechanism);
        var all = new HashMap<>(configs);
        for (var key : settings.keySet()) {
            if (key.startsWith(prefix) && configs.containsKey(key)) {
                all.put(key.substring(prefix.length()), configs.get(key));
            }
        }
        return Collections.unmodifiableMap(all);
    }

    static String prefix(String mechanism) {
        return mechanism.toLowerCase(Locale.ROOT) + ".";
    }

    /// The key of a setting as the operator wrote it, for messages.
    String keyOf(String name) {
        var prefixed = options.prefix() + name;
        return options.config().originals().containsKey(prefixed) ? prefixed : name;
    }

    /// The class that a setting names; empty if it is not set.
    Optional<Class<?>> pluginClass(String name) {
        return Optional.ofNullable((Class<?>) configs.get(name));
    }

    /// A new instance of the class that a setting names. The caller configures it.
    <T> T create(String name, Class<T> type) {
        return plugins.create(keyOf(name), pluginClass(name).orElseThrow().getName(), type);
    }

    boolean hasSecurityProviders() {
        return settings.get(SecurityProviders.SETTING) instanceof String names && !names.isBlank();
    }

    /// Creates the executor for one plug-in of this listener.
    AuthenticationPluginExecutor newExecutor() {
        return new AuthenticationPluginExecutor(
                plugins.loader(), (Long) settings.get("authentication.plugin.timeout.ms"));
    }
}
