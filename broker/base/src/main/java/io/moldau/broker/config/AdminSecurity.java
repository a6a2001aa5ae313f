package io.moldau.broker.config;

import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeEndpoint;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// The listeners whose security settings the admin endpoint uses.
///
/// @param loginListeners verify the credentials of users; empty on a node without listeners
/// @param tlsListener provides the certificate; empty unless `admin.tls` is set
public record AdminSecurity(List<ListenerSpec> loginListeners, Optional<ListenerSpec> tlsListener) {
    private static final List<SecurityProtocol> PREFERENCE =
            List.of(
                    SecurityProtocol.SASL_SSL,
                    SecurityProtocol.SASL_PLAINTEXT,
                    SecurityProtocol.SSL,
                    SecurityProtocol.PLAINTEXT);

    /// @throws InvalidSettingException if there is no suitable listener
    public static AdminSecurity of(BrokerConfig config) {
        return of(config, ClusterSettings.ADMIN_TLS);
    }

    /// @param usesTls the setting that enables TLS for an HTTP endpoint
    static AdminSecurity of(BrokerConfig config, Setting usesTls) {
        var candidates =
                config.listeners().stream()
                        .sorted(
                                Comparator.comparingInt(listener ->
                                        PREFERENCE.indexOf(listener.securityProtocol())))
                        .toList();
        var login =
                config.find(ClusterSettings.ADMIN_LISTENER_NAME)
                        .map(names ->
                                Stream.of(names.split(",", -1))
                                        .map(name -> named(candidates, name.strip()))
                                        .toList())
                        .orElseGet(() -> candidates.stream().limit(1).toList());
        if (!config.getBoolean(usesTls)) {
            return new AdminSecurity(login, Optional.empty());
        }
        var tls =
                Stream.concat(login.stream(), candidates.stream())
                        .filter(ListenerSpec::usesTls)
                        .findFirst()
                        .orElseThrow(() ->
                                new InvalidSettingException(
                                        "%1$s uses the certificate of a listener, but no listener has TLS: add an SSL or SASL_SSL listener, or unset %1$s."
                                                .formatted(usesTls.name())));
        for (var listener : login) {
            if (!listener.equals(tls) && listener.securityProtocol() == SecurityProtocol.SSL) {
                throw new InvalidSettingException(
                        "The admin endpoint has the TLS settings of %s, so it cannot verify the client certificates of %s: put that listener first in admin.listener.name, or remove it."
                                .formatted(tls.name(), listener.name()));
            }
        }
        return new AdminSecurity(login, Optional.of(tls));
    }

    private static ListenerSpec named(List<ListenerSpec> listeners, String name) {
        return listeners.stream()
                .filter(listener -> listener.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        new InvalidSettingException(
                                "admin.listener.name has %s, which is not one of the listeners."
                                        .formatted(name)));
    }

    /// Whether a listener of this node requires a client certificate.
    public static boolean requiresCertificate(BrokerConfig config, ListenerSpec listener) {
        return listener.usesTls()
                && "required"
                        .equalsIgnoreCase(
                                String.valueOf(config.securityOf(listener).get("ssl.client.auth")));
    }

    /// Whether any listener of this node requires a client certificate.
    static boolean requiresCertificate(BrokerConfig config) {
        return config.listeners().stream()
                .anyMatch(listener -> requiresCertificate(config, listener));
    }

    /// Whether this node, or any other, has an authorizer.
    public static boolean hasAuthorizer(BrokerConfig config, ClusterImage image) {
        return config.hasAuthorizer() || CommonSettings.anyNodeHasAuthorizer(image);
    }

    /// Whether this node, or any other, authenticates or authorizes clients.
    public static boolean isLoginRequired(BrokerConfig config, ClusterImage image) {
        var protocols =
                Stream.concat(
                                config.listeners().stream().map(ListenerSpec::securityProtocol),
                                image.brokers().stream()
                                        .flatMap(node -> node.endpoints().stream())
                                        .map(NodeEndpoint::securityProtocol))
                        .collect(Collectors.toSet());
        // A node of an earlier version does not report whether it requires a certificate.
        boolean onlyOthersHaveSsl =
                protocols.contains(SecurityProtocol.SSL)
                        && config.listeners().stream()
                                .noneMatch(listener ->
                                        listener.securityProtocol() == SecurityProtocol.SSL);
        return protocols.contains(SecurityProtocol.SASL_SSL)
                || protocols.contains(SecurityProtocol.SASL_PLAINTEXT)
                || onlyOthersHaveSsl
                || hasAuthorizer(config, image)
                || requiresCertificate(config)
                || image.nodes().keySet().stream()
                        .anyMatch(id ->
                                id != config.nodeId()
                                        && CommonSettings.requiresCertificate(id, image));
    }
}
