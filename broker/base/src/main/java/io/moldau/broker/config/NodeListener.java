package io.moldau.broker.config;

import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.config.definition.SaslSettings;
import io.moldau.broker.config.definition.Setting;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// A listener that Kafka uses between its nodes: the controller listener or the inter-broker
/// listener. This node need not bind it.
///
/// @param name in upper case
/// @param selectedBy the setting that names it
/// @param mechanism the SASL mechanism with which nodes authenticate to it
/// @param settings all settings as text, overridden by those with this listener's prefix
public record NodeListener(
        String name,
        SecurityProtocol protocol,
        String selectedBy,
        String mechanism,
        Map<String, String> settings) {
    private static final String CONTROLLER = "controller.listener.names";
    private static final String INTER_BROKER_NAME = "inter.broker.listener.name";
    private static final String INTER_BROKER_PROTOCOL = "security.inter.broker.protocol";
    private static final String CLIENT_AUTH = "ssl.client.auth";

    /// Returns the first of `controller.listener.names`, which is the one that Kafka's nodes
    /// connect to.
    public static Optional<NodeListener> controller(BrokerConfig config) {
        return config.getList(NetworkSettings.CONTROLLER_LISTENER_NAMES).stream()
                .findFirst()
                .map(name ->
                        of(
                                config,
                                name,
                                CONTROLLER,
                                SaslSettings.SASL_MECHANISM_CONTROLLER_PROTOCOL));
    }

    public static NodeListener interBroker(BrokerConfig config) {
        var named = config.find(NetworkSettings.INTER_BROKER_LISTENER_NAME);
        return of(
                config,
                named.orElseGet(
                        () -> config.getString(NetworkSettings.SECURITY_INTER_BROKER_PROTOCOL)),
                named.isPresent() ? INTER_BROKER_NAME : INTER_BROKER_PROTOCOL,
                SaslSettings.SASL_MECHANISM_INTER_BROKER_PROTOCOL);
    }

    /// Returns the listener whose credentials protect the inter-node port. The controller listener
    /// takes precedence, because it is the only one that every kind of node has settings for.
    public static Optional<NodeListener> protecting(BrokerConfig config) {
        return controller(config)
                .filter(NodeListener::isSecured)
                .or(() -> Optional.of(interBroker(config)).filter(NodeListener::isSecured));
    }

    /// Returns true if any client listener of this node uses SASL or requests a client certificate.
    public static boolean anyAuthenticates(BrokerConfig config) {
        var originals = config.originals();
        return config.listeners().stream()
                .map(spec ->
                        new NodeListener(
                                spec.name(),
                                spec.securityProtocol(),
                                "listeners",
                                "",
                                settingsOf(spec.name(), spec.securityProtocol(), originals)))
                .anyMatch(NodeListener::authenticates);
    }

    private static NodeListener of(
            BrokerConfig config, String name, String selectedBy, Setting mechanismSetting) {
        var protocol =
                ListenerParser.controllerProtocol(
                        name, config.getString(NetworkSettings.LISTENER_SECURITY_PROTOCOL_MAP));
        return new NodeListener(
                name.toUpperCase(Locale.ROOT),
                protocol,
                selectedBy,
                config.getString(mechanismSetting).toUpperCase(Locale.ROOT),
                settingsOf(name, protocol, config.originals()));
    }

    private static Map<String, String> settingsOf(
            String name, SecurityProtocol protocol, Map<String, String> originals) {
        var settings = new HashMap<>(originals);
        if (protocol != SecurityProtocol.SSL) {
            settings.remove(CLIENT_AUTH); // With SASL, Kafka reads only the prefixed setting.
        }
        var prefix = "listener.name.%s.".formatted(name.toLowerCase(Locale.ROOT));
        originals.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                settings.put(key.substring(prefix.length()), value);
            }
        });
        return Map.copyOf(settings);
    }

    public boolean isController() {
        return selectedBy.equals(CONTROLLER);
    }

    private boolean isSecured() {
        return protocol != SecurityProtocol.PLAINTEXT;
    }

    public boolean usesTls() {
        return List.of(SecurityProtocol.SSL, SecurityProtocol.SASL_SSL).contains(protocol);
    }

    public boolean usesSasl() {
        return List.of(SecurityProtocol.SASL_PLAINTEXT, SecurityProtocol.SASL_SSL)
                .contains(protocol);
    }

    /// Returns `required`, `requested` or `none`.
    public String clientAuth() {
        return find(CLIENT_AUTH).filter(_ -> usesTls()).orElse("none").toLowerCase(Locale.ROOT);
    }

    public boolean authenticates() {
        return usesSasl() || !clientAuth().equals("none");
    }

    /// Returns the value of a setting, unless it is missing or blank.
    public Optional<String> find(String setting) {
        return Optional.ofNullable(settings.get(setting))
                .map(String::strip)
                .filter(text -> !text.isEmpty());
    }

    /// Omits the settings, which contain passwords.
    @Override
    public String toString() {
        return "listener %s (%s, selected by %s)".formatted(name, protocol, selectedBy);
    }
}
