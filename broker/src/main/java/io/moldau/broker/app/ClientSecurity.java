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

/// How clients come in.
///
/// @param listeners what each listener asks of them, in the order of the settings
/// @param tokens those that they may come with
/// @param certificates those that they are shown
record ClientSecurity(
        List<LiveSecurity> listeners, DelegationTokens tokens, CertificateWatch certificates)
        implements AutoCloseable {

    /// @param image not asked before somebody comes
    /// @param mayBeChanged whether the cluster may have other settings for this node, by which its
    ///   listeners can serve where they cannot by these
    /// @throws InvalidSettingException nobody could come in on one of them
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

    /// Goes by the settings in force from now on. Where a listener cannot serve by them, what the
    /// node was started with holds.
    ///
    /// @throws InvalidSettingException it cannot by either
    void follow(ConfigService settings) {
        listeners.forEach(listener -> listener.take(settings.current()));
        settings.onBrokerConfigChanged(certificates::take);
        certificates.take(settings.current()); // Changed meanwhile, perhaps.
    }

    /// Why a listener could not serve by these settings.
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
