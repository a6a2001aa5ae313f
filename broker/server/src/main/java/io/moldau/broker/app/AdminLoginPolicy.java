package io.moldau.broker.app;

import io.moldau.broker.admin.auth.LoginListener;
import io.moldau.broker.admin.auth.LoginPolicy;
import io.moldau.broker.api.Auditor;
import io.moldau.broker.config.AdminSecurity;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.security.ListenerSecurity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Derives the authentication of the admin API or the schema registry from the node's listeners and
/// the cluster.
record AdminLoginPolicy(
        NodeContext node,
        ClientSecurity security,
        AdminSecurity selected,
        Auditor auditor,
        Service service,
        boolean allowsInsecureRemoteClients,
        long verificationLifetimeMs)
        implements LoginPolicy {
    @Override
    public boolean isLoginRequired() {
        return AdminSecurity.isLoginRequired(node.settings().current(), node.quorum().image());
    }

    @Override
    public List<LoginListener> listeners() {
        return selected.loginListeners().isEmpty()
                ? List.of(new LoginListener(ListenerSecurity.none("ADMIN"), false, false))
                : selected.loginListeners().stream().map(this::listener).toList();
    }

    private LoginListener listener(ListenerSpec spec) {
        return new LoginListener(
                security.of(spec).get(),
                AdminSecurity.requiresCertificate(node.settings().current(), spec),
                selected.tlsListener().equals(Optional.of(spec)));
    }

    @Override
    public boolean isDelegationToken(String user) {
        return node.quorum().image().tokens().containsKey(user);
    }

    @Override
    public long sessionTimeoutMs() {
        return node.config().getLong(ClusterSettings.ADMIN_SESSION_TIMEOUT_MS);
    }

    /// The listeners' JAAS entries are included, because they may list the users of PLAIN.
    @Override
    public Object credentialsOf(String user) {
        var stored = node.quorum().image().user(user);
        var settings = node.settings().current();
        return List.of(
                stored == null ? Map.of() : stored.credentials(),
                Optional.ofNullable(node.quorum().image().tokens().get(user)),
                selected.loginListeners().stream()
                        .flatMap(spec -> settings.securityOf(spec).entrySet().stream())
                        .filter(setting -> setting.getKey().endsWith("sasl.jaas.config"))
                        .map(setting -> Optional.ofNullable(setting.getValue()))
                        .collect(Collectors.toSet()));
    }
}
