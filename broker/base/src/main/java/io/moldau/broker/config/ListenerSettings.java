package io.moldau.broker.config;

import io.moldau.broker.config.definition.QuotaSettings;
import io.moldau.broker.config.definition.SaslSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.config.definition.TlsSettings;
import io.moldau.broker.config.definition.UpdateMode;
import io.moldau.broker.setting.InvalidSettingException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// The settings of one listener. `listener.name.NAME.MECHANISM.KEY` overrides
/// `listener.name.NAME.KEY`, which overrides `KEY`. As in Kafka, both names are in lower case.
final class ListenerSettings {
    static final String PREFIX = "listener.name.";

    private static final List<Setting> SECURITY =
            Stream.of(TlsSettings.ALL, SaslSettings.ALL, SaslSettings.PER_MECHANISM_ONLY)
                    .flatMap(List::stream)
                    .toList();

    /// Security settings that Kafka does not read after a listener prefix alone.
    private static final Set<String> NOT_PER_LISTENER =
            Set.of(
                    "sasl.jaas.config",
                    "sasl.server.callback.handler.class",
                    "sasl.login.class",
                    "sasl.login.callback.handler.class",
                    "sasl.mechanism.inter.broker.protocol",
                    "sasl.mechanism.controller.protocol");

    /// For these mechanisms a broker's own login only serves its connections to other brokers.
    private static final Set<String> MECHANISMS_WITHOUT_LOGIN =
            Set.of("plain", "scram-sha-256", "scram-sha-512", "oauthbearer");

    private static final Set<String> NETWORK = Set.of("max.connections", "num.network.threads");

    private static final Setting CONNECTION_RATE = QuotaSettings.CONNECTION_RATE;

    private ListenerSettings() {}

    /// Returns the definition of a listener-prefixed key, named `key`; empty if the key has no
    /// effect.
    static Optional<Setting> find(String key) {
        int end = key.startsWith(PREFIX) ? key.indexOf('.', PREFIX.length()) : -1;
        if (end <= PREFIX.length() || !key.equals(key.toLowerCase(Locale.ROOT))) {
            return Optional.empty();
        }
        String name = key.substring(end + 1);
        return security(name).or(() -> network(name)).map(setting -> setting.withName(key));
    }

    static boolean contains(String key) {
        return find(key).isPresent();
    }

    /// Returns the typed security settings by their Kafka names, omitting those that are not set. A
    /// setting for one mechanism keeps its mechanism prefix.
    ///
    /// @throws InvalidSettingException if a value cannot be parsed
    static Map<String, Object> of(ListenerSpec listener, ConfigLayers layers) {
        Map<String, Object> values = new HashMap<>();
        for (Setting setting : SECURITY) {
            if (!SaslSettings.PER_MECHANISM_ONLY.contains(setting)) {
                layers.value(setting).ifPresent(value -> values.put(setting.name(), value));
            }
        }
        if (listener.securityProtocol() == SecurityProtocol.SASL_SSL) {
            // As in Kafka, only the listener-prefixed setting applies to a SASL_SSL listener.
            values.put("ssl.client.auth", "none");
        }
        String prefix = prefix(listener);
        for (String key : layers.names()) {
            if (key.startsWith(prefix) && key.equals(key.toLowerCase(Locale.ROOT))) {
                String name = key.substring(prefix.length());
                security(name)
                        .flatMap(setting -> value(setting.withName(key), layers))
                        .ifPresent(value -> values.put(name, value));
            }
        }
        return Map.copyOf(values);
    }

    static String prefix(ListenerSpec listener) {
        return PREFIX + listener.name().toLowerCase(Locale.ROOT) + ".";
    }

    /// Returns the listener's limit on new connections per second.
    static int connectionRate(ListenerSpec listener, ConfigLayers layers) {
        return intOverride(listener, CONNECTION_RATE.name(), layers).orElse(Integer.MAX_VALUE);
    }

    /// Returns the listener's override of an integer setting; empty if it has none.
    static Optional<Integer> intOverride(ListenerSpec listener, String name, ConfigLayers layers) {
        return find(prefix(listener) + name)
                .flatMap(setting -> value(setting, layers))
                .map(Integer.class::cast);
    }

    /// Returns the list that APPEND or SUBTRACT starts from if a listener-prefixed key has no
    /// dynamic value.
    static String fallback(String key, ConfigLayers layers) {
        String name = key.substring(key.indexOf('.', PREFIX.length()) + 1);
        return find(key)
                .flatMap(setting -> value(setting, layers))
                .or(() -> security(name).flatMap(layers::value))
                .map(value -> ConfigDef.convertToString(value, ConfigDef.Type.LIST))
                .orElse("");
    }

    /// Returns true if `name` is a security setting, with or without a mechanism prefix.
    static boolean isSecurity(String name) {
        return named(name).or(() -> named(name.substring(name.indexOf('.') + 1))).isPresent();
    }

    /// @param name the key without its listener prefix, such as `plain.sasl.jaas.config`
    private static Optional<Setting> security(String name) {
        int dot = name.indexOf('.');
        return named(name)
                .filter(_ -> !NOT_PER_LISTENER.contains(name))
                .or(() ->
                        named(name.substring(dot + 1))
                                .filter(setting ->
                                        dot > 0 && appliesTo(name.substring(0, dot), setting)));
    }

    private static boolean appliesTo(String mechanism, Setting setting) {
        return switch (setting.name()) {
            case "sasl.jaas.config",
                    "sasl.server.callback.handler.class",
                    "connections.max.reauth.ms" ->
                    true;
            case "sasl.login.class", "sasl.login.callback.handler.class" ->
                    !MECHANISMS_WITHOUT_LOGIN.contains(mechanism);
            case "sasl.kerberos.service.name" -> mechanism.equals("gssapi");
            default ->
                    mechanism.equals("oauthbearer")
                            && setting.name().startsWith("sasl.oauthbearer.");
        };
    }

    private static Optional<Setting> named(String name) {
        return SECURITY.stream().filter(setting -> setting.name().equals(name)).findFirst();
    }

    private static Optional<Setting> network(String name) {
        return NETWORK.contains(name)
                ? SettingTable.broker(name)
                : Optional.of(CONNECTION_RATE).filter(rate -> rate.name().equals(name));
    }

    /// Returns the configured value of a listener-prefixed setting. Such a setting has no default.
    private static Optional<Object> value(Setting setting, ConfigLayers layers) {
        boolean isReadOnly = setting.updateMode() == UpdateMode.READ_ONLY;
        String text =
                isReadOnly
                        ? layers.staticConfig().get(setting.name())
                        : layers.text(setting.name());
        return Optional.ofNullable(text).map(configured -> parse(setting, configured));
    }

    private static Object parse(Setting setting, String text) {
        try {
            return setting.parse(text);
        } catch (ConfigException invalid) {
            throw new InvalidSettingException(invalid.getMessage() + ".");
        }
    }
}
