package io.moldau.broker.app;

import io.moldau.broker.admin.auth.LoginListener;
import io.moldau.broker.admin.auth.LoginPolicy;
import io.moldau.broker.api.Auditor;
import io.moldau.broker.config.AdminSecurity;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.security.ListenerSecurity;
import io.moldau.metadata.ClusterImage;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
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
        long verificationLifetimeMs,
        AtomicReference<Requirement> lastRequirement)
        implements LoginPolicy {
    /// Whether one state requires a login, which takes a pass over all nodes to find out.
    private record Requirement(
            BrokerConfig settings, WeakReference<ClusterImage> image, boolean isRequired) {}

    AdminLoginPolicy(
            NodeContext node,
            ClientSecurity security,
            AdminSecurity selected,
            Auditor auditor,
            Service service,
            boolean allowsInsecureRemoteClients,
            long verificationLifetimeMs) {
        this(
                node,
                security,
                selected,
                auditor,
                service,
                allowsInsecureRemoteClients,
                verificationLifetimeMs,
                new AtomicReference<>());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Both are immutable, and expensive to compare.
    public boolean isLoginRequired() {
        var settings = node.settings().current();
        var image = node.quorum().image();
        var last = lastRequirement.get();
        if (last == null || last.settings() != settings || !last.image().refersTo(image)) {
            last =
                    new Requirement(
                            settings,
                            new WeakReference<>(image),
                            AdminSecurity.isLoginRequired(settings, image));
            lastRequirement.set(last);
        }
        return last.isRequired();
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
