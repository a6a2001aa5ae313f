package io.moldau.broker.security;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.Clock;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The encryption and authentication of one listener's connections, under one configuration.
public final class ListenerSecurity {
    private static final Logger LOGGER = LoggerFactory.getLogger(ListenerSecurity.class);

    private final String listener;
    private final SecurityProtocol protocol;
    private final Optional<ListenerTls> tls;
    private final Optional<ListenerSasl> sasl;
    private final ListenerPrincipalBuilder principals;
    private final Clock clock;
    private Supplier<ListenerSecurity> latest = () -> this;

    private ListenerSecurity(
            String listener,
            SecurityProtocol protocol,
            Optional<ListenerTls> tls,
            Optional<ListenerSasl> sasl,
            ListenerPrincipalBuilder principals,
            Clock clock) {
        this.listener = listener;
        this.protocol = protocol;
        this.tls = tls;
        this.sasl = sasl;
        this.principals = principals;
        this.clock = clock;
    }

    /// No encryption and no authentication: every client is `User:ANONYMOUS`.
    public static ListenerSecurity none(String listener) {
        return new ListenerSecurity(
                listener,
                SecurityProtocol.PLAINTEXT,
                Optional.empty(),
                Optional.empty(),
                ListenerPrincipalBuilder.DEFAULT,
                Clock.system());
    }

    /// @param users the cluster's SCRAM users
    /// @param current its plug-ins are shared where their settings are unchanged
    /// @throws InvalidSettingException if the listener cannot serve clients with `config`
    static ListenerSecurity of(
            ListenerSpec spec,
            BrokerConfig config,
            ScramUsers users,
            DelegationTokens tokens,
            Clock clock,
            ListenerSecurity current) {
        var context = new ListenerContext(spec, config);
        var protocol = spec.securityProtocol();
        var enabled = mechanisms(context, protocol);
        var principals = ListenerPrincipalBuilder.of(context, hasKerberos(enabled));
        var mechanisms = new ArrayList<ServerMechanism>();
        Optional<ListenerTls> tls = Optional.empty();
        try {
            for (var mechanismConfig : enabled) {
                mechanisms.add(
                        current.sasl
                                .flatMap(sasl -> sasl.mechanism(mechanismConfig.name()))
                                .filter(mechanism -> mechanism.matches(mechanismConfig))
                                .orElseGet(
                                        () -> new ServerMechanism(mechanismConfig, users, tokens)));
            }
            if (spec.usesTls()) {
                tls =
                        current.tls
                                .filter(existing -> existing.matches(context))
                                .or(() -> Optional.of(new ListenerTls(context, clock)));
            }
        } catch (InvalidSettingException invalid) {
            mechanisms.removeAll(current.mechanisms());
            mechanisms.forEach(ServerMechanism::close);
            throw invalid;
        }
        var sasl =
                Optional.of(new ListenerSasl(mechanisms, principals, context.settings()))
                        .filter(_ -> !enabled.isEmpty());
        sasl.filter(_ -> !hasKerberos(enabled))
                .ifPresent(listenerSasl -> logNoKerberos(spec, listenerSasl));
        return new ListenerSecurity(spec.name(), protocol, tls, sasl, principals, clock);
    }

    /// Validates a listener without opening a socket or writing a file. It reads key stores and
    /// JAAS entries, loads the classes of plug-ins and installs security providers, but configures
    /// no other plug-in and does not fetch signing keys.
    ///
    /// @return the enabled SASL mechanisms; OAUTHBEARER is followed by `(unsigned tokens)` where
    ///   these are accepted
    /// @throws InvalidSettingException if the broker would not start
    public static List<String> validate(ListenerSpec spec, BrokerConfig config) {
        var context = new ListenerContext(spec, config);
        var enabled = mechanisms(context, spec.securityProtocol());
        var _ = ListenerPrincipalBuilder.byRules(context, hasKerberos(enabled));
        if (spec.usesTls() && !ListenerTls.hasCustomFactory(context)) {
            new ListenerTls(context, Clock.system()).close();
        }
        return enabled.stream()
                .map(mechanism ->
                        mechanism.name().equals(MechanismNames.OAUTHBEARER)
                                        && OAuthTokens.acceptsUnsigned(mechanism)
                                ? mechanism.name() + " (unsigned tokens)"
                                : mechanism.name())
                .toList();
    }

    private static List<MechanismConfig> mechanisms(
            ListenerContext context, SecurityProtocol protocol) {
        return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL
                ? EnabledMechanisms.of(context)
                : List.of();
    }

    private static boolean hasKerberos(List<MechanismConfig> enabled) {
        return enabled.stream()
                .anyMatch(mechanism -> mechanism.name().equals(MechanismNames.GSSAPI));
    }

    private static void logNoKerberos(ListenerSpec spec, ListenerSasl sasl) {
        var configured = (List<?>) sasl.settings().get("sasl.enabled.mechanisms");
        if (configured.contains(MechanismNames.GSSAPI)) {
            LOGGER.atInfo()
                    .addKeyValue("listener", spec.name())
                    .addKeyValue("offered", sasl.names())
                    .log(
                            "GSSAPI is disabled: gssapi.sasl.jaas.config defines no principal for"
                                    + " this node");
        }
    }

    private List<ServerMechanism> mechanisms() {
        return sasl.map(ListenerSasl::mechanisms).orElse(List.of());
    }

    /// Closes the plug-ins that `kept` does not share.
    void closeExcept(ListenerSecurity kept) {
        mechanisms().stream()
                .filter(mechanism -> !kept.mechanisms().contains(mechanism))
                .forEach(ServerMechanism::close);
        tls.filter(_ -> !tls.equals(kept.tls)).ifPresent(ListenerTls::close);
    }

    /// Makes re-authentication use the configuration that is current at that time.
    ListenerSecurity replacedBy(Supplier<ListenerSecurity> latestSupplier) {
        latest = latestSupplier;
        return this;
    }

    public String listener() {
        return listener;
    }

    public SecurityProtocol protocol() {
        return protocol;
    }

    public Optional<ListenerTls> tls() {
        return tls;
    }

    /// The size limit of a request before authentication.
    ///
    /// @param authenticatedBytesMax the limit after authentication
    public int requestBytesMax(int authenticatedBytesMax) {
        return sasl.map(listenerSasl ->
                        Math.min(authenticatedBytesMax, listenerSasl.requestBytesMax()))
                .orElse(authenticatedBytesMax);
    }

    /// Creates the SASL authenticator of a new connection; empty on a listener without SASL.
    ///
    /// @param local the address that the client connected to
    /// @param onAuthenticated called after each successful authentication
    public Optional<SaslAuthenticator> newAuthenticator(
            InetAddress client, InetAddress local, Consumer<KafkaPrincipal> onAuthenticated) {
        return sasl.map(listenerSasl ->
                new SaslAuthenticator(
                        () -> latest.get().sasl.orElse(listenerSasl),
                        local,
                        (server, session) ->
                                new SaslAuthenticationContext(
                                        server, protocol, client, listener, session),
                        onAuthenticated,
                        clock));
    }

    /// Creates the holder of a new connection's certificate; empty on a listener without TLS or
    /// with a plug-in for it.
    public Optional<ClientCertificate> newClientCertificate() {
        return trustStore()
                .map(initial -> new ClientCertificate(initial, () -> latest.get().trustStore()));
    }

    private Optional<TrustStore> trustStore() {
        return tls.flatMap(ListenerTls::trustStore);
    }

    /// Returns who can log in on this listener.
    public Logins logins() {
        var scram = new HashSet<String>();
        var names = new HashSet<String>();
        boolean hasOthers = principals.executor().isPresent();
        boolean hasSubjects = false;
        for (var mechanism : mechanisms()) {
            names.addAll(mechanism.plainUsers());
            hasOthers |= !mechanism.hasKnownUsers();
            if (ScramMechanism.isScram(mechanism.name())) {
                scram.add(mechanism.name());
            }
        }
        if (sasl.isEmpty()) {
            var clientAuth = tls.map(ListenerTls::clientAuth).orElse("none");
            if (!clientAuth.equals("required")) {
                names.add(KafkaPrincipal.ANONYMOUS.getName());
            }
            hasSubjects = clientAuth.equals("required") || clientAuth.equals("requested");
            hasOthers |= hasSubjects && !tls.orElseThrow().keepsSubjects();
        }
        return new Logins(scram, names, hasSubjects, hasOthers);
    }

    /// The principal of a connection to a PLAINTEXT listener. Never blocks.
    public CompletableFuture<KafkaPrincipal> principal(InetAddress client) {
        return principals.buildAsync(new PlaintextAuthenticationContext(client, listener));
    }

    /// The principal of a connection to an SSL listener, after its handshake. Never blocks.
    public CompletableFuture<KafkaPrincipal> principal(SSLSession session, InetAddress client) {
        return principals.buildAsync(new SslAuthenticationContext(session, client, listener));
    }
}
