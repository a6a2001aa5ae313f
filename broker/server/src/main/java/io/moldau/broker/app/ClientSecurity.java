package io.moldau.broker.app;

import io.moldau.broker.config.AdminSecurity;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ClusterConfig;
import io.moldau.broker.config.ConfigService;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.config.definition.TokenSettings;
import io.moldau.broker.security.CertificateWatcher;
import io.moldau.broker.security.DelegationTokens;
import io.moldau.broker.security.DynamicListenerSecurity;
import io.moldau.broker.security.ScramUsers;
import io.moldau.broker.security.SecurityProviders;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/// The TLS and SASL state of the client listeners.
///
/// @param listeners the state of each listener, in the order of the `listeners` setting
/// @param tokens the delegation tokens that clients can authenticate with
/// @param certificates monitors the certificates that the node presents
record ClientSecurity(
        List<DynamicListenerSecurity> listeners,
        DelegationTokens tokens,
        CertificateWatcher certificates)
        implements AutoCloseable {

    /// @param image is not called before the first client connects
    /// @param mayHaveDynamicConfig whether the cluster may have dynamic settings for this node; if
    ///   so, a listener whose static settings are invalid is configured later, by [#subscribe]
    /// @throws InvalidSettingException if the settings of a listener are invalid
    static ClientSecurity open(
            BrokerConfig config,
            Supplier<ClusterImage> image,
            boolean mayHaveDynamicConfig,
            Clock clock) {
        SecurityProviders.install(config);
        var users = ScramUsers.of(image);
        var tokens =
                new DelegationTokens(config.findPassword(TokenSettings.SECRET_KEY), image, clock);
        var listeners =
                config.listeners().stream()
                        .map(listener ->
                                new DynamicListenerSecurity(listener, users, tokens, clock))
                        .toList();
        try {
            for (var listener : listeners) {
                if (!mayHaveDynamicConfig || listener.validationError(config).isEmpty()) {
                    listener.reconfigure(config);
                }
            }
        } catch (InvalidSettingException invalid) {
            listeners.forEach(DynamicListenerSecurity::close);
            throw invalid;
        }
        var peerCertificate = config.cluster().tls().map(ClusterConfig.Tls::certificate);
        return new ClientSecurity(
                listeners, tokens, CertificateWatcher.start(listeners, peerCertificate, clock));
    }

    DynamicListenerSecurity of(ListenerSpec spec) {
        return listeners.stream()
                .filter(listener -> listener.name().equals(spec.name()))
                .findFirst()
                .orElseThrow();
    }

    /// Applies the current settings and all later changes. A listener for which they are invalid
    /// uses the static settings.
    ///
    /// @throws InvalidSettingException if both are invalid for a listener, or if the static ones
    ///   would not require a certificate that the current ones do
    void subscribe(BrokerConfig started, ConfigService settings) {
        listeners.forEach(listener -> listener.reconfigure(settings.current()));
        checkCertificatesRequired(started, settings.current());
        settings.onBrokerConfigChanged(certificates::reconfigure);
        certificates.reconfigure(settings.current()); // The settings may have changed meanwhile.
    }

    private void checkCertificatesRequired(BrokerConfig started, BrokerConfig current) {
        for (var spec : started.listeners()) {
            if (AdminSecurity.requiresCertificate(current, spec)
                    && !AdminSecurity.requiresCertificate(started, spec)) {
                var error = of(spec).validationError(current);
                if (error.isPresent()) {
                    throw new InvalidSettingException(
                            "Only the dynamic settings of listener %s require a client certificate, and they cannot be applied (%s): repair their files, or set listener.name.%s.ssl.client.auth=required and a trust store in the node's settings."
                                    .formatted(
                                            spec.name(),
                                            error.get(),
                                            spec.name().toLowerCase(Locale.ROOT)));
                }
            }
        }
    }

    /// Returns the reason why these settings are invalid for a listener, or empty if they are valid
    /// for all.
    Optional<String> validationError(BrokerConfig config) {
        return listeners.stream()
                .flatMap(listener -> listener.validationError(config).stream())
                .findFirst();
    }

    @Override
    public void close() {
        certificates.close();
        listeners.forEach(DynamicListenerSecurity::close);
    }
}
