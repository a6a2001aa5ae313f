package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClusterConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.InvalidSettingException;
import io.moldau.broker.security.CertificateWatch;
import io.moldau.broker.security.DelegationTokens;
import io.moldau.broker.security.LiveSecurity;
import io.moldau.broker.security.ScramUsers;
import io.moldau.broker.security.SecurityProviders;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The TLS and SASL state of the client listeners.
///
/// @param listeners the state of each listener, in the order of the `listeners` setting
/// @param tokens the delegation tokens that clients can authenticate with
/// @param certificates monitors the certificates that the node presents
record ClientSecurity(
        List<LiveSecurity> listeners, DelegationTokens tokens, CertificateWatch certificates)
        implements AutoCloseable {

    /// @param image is not called before the first client connects
    /// @param mayBeChanged whether the cluster may have dynamic settings for this node; if so, a
    ///     listener whose static settings are invalid is configured later, by [#follow]
    /// @throws InvalidSettingException if the settings of a listener are invalid
    static ClientSecurity open(
            BrokerConfig config, Supplier<ClusterImage> image, boolean mayBeChanged, Clock clock) {
        SecurityProviders.install(config);
        var users = ScramUsers.of(image);
        var tokens =
                new DelegationTokens(
                        config.findPassword("delegation.token.secret.key"), image, clock);
        var listeners =
                config.listeners().stream()
                        .map(listener -> new LiveSecurity(listener, users, tokens, clock))
                        .toList();
        try {
            for (var listener : listeners) {
                if (!mayBeChanged || listener.refusal(config).isEmpty()) {
                    listener.take(config);
                }
            }
        } catch (InvalidSettingException invalid) {
            listeners.forEach(LiveSecurity::close);
            throw invalid;
        }
        var nodesCertificate = config.cluster().tls().map(ClusterConfig.Tls::certificate);
        return new ClientSecurity(
                listeners, tokens, CertificateWatch.start(listeners, nodesCertificate, clock));
    }

    /// Applies the current settings and all later changes. A listener for which they are invalid
    /// uses the static settings.
    ///
    /// @throws InvalidSettingException if both are invalid for a listener
    void follow(ConfigService settings) {
        listeners.forEach(listener -> listener.take(settings.current()));
        settings.onBrokerConfigChanged(certificates::take);
        certificates.take(settings.current()); // The settings may have changed meanwhile.
    }

    /// Returns the reason why these settings are invalid for a listener, or empty if they are valid
    /// for all.
    Optional<String> refusal(BrokerConfig config) {
        return listeners.stream()
                .flatMap(listener -> listener.refusal(config).stream())
                .findFirst();
    }

    @Override
    public void close() {
        certificates.close();
        listeners.forEach(LiveSecurity::close);
    }
}
