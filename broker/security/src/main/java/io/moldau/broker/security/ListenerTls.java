package io.moldau.broker.security;

import static io.moldau.broker.security.ListenerContext.ENGINE_FACTORY;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.CertificateReloader;
import io.moldau.env.Clock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// TLS on one listener, with the certificates that its files currently contain.
///
/// Changed files are used for new connections. If they are invalid, an error is logged once and the
/// previous certificates stay in use.
public final class ListenerTls implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ListenerTls.class);

    /// @param certificates those of the private keys; empty if a plug-in does not expose them
    /// @param trusted empty if a plug-in may decide which clients are trusted
    private record Loaded(
            SslEngineFactory factory,
            List<X509Certificate> certificates,
            Optional<TrustStore> trusted) {}

    private final ListenerContext listener;
    private final AuthenticationPluginExecutor executor;
    private final Clock clock;
    private final CertificateExpiryWarning expiryWarning =
            new CertificateExpiryWarning("replace the listener's key store file");
    private final CertificateReloader reloader;
    private boolean closed;
    private volatile Loaded loaded;

    /// @throws InvalidSettingException if no connection could be served with the settings
    ListenerTls(ListenerContext listener, Clock clock) {
        this.listener = listener;
        this.clock = clock;
        executor = listener.newExecutor();
        if (!usesPlugins()
                && Stream.of("ssl.keystore.location", "ssl.keystore.key")
                        .noneMatch(listener.settings()::containsKey)) {
            throw new InvalidSettingException(
                    "Listener %s uses TLS but has no certificate: set ssl.keystore.location."
                            .formatted(listener.name()));
        }
        reloader =
                new CertificateReloader(
                        LOGGER, listener.name(), KeyStores.files(listener.settings()));
        loaded = load();
    }

    static boolean hasCustomFactory(ListenerContext listener) {
        return listener.pluginClass(ENGINE_FACTORY)
                .filter(type -> type != DefaultSslEngineFactory.class)
                .isPresent();
    }

    private boolean usesPlugins() {
        return hasCustomFactory(listener) || listener.hasSecurityProviders();
    }

    private Loaded load() {
        var files =
                KeyStores.FILES.stream()
                        .filter(listener.settings()::containsKey)
                        .map(this::describe);
        var sources = String.join(" and ", files.toList());
        return executor.configure(
                "Listener %s cannot enable TLS%s"
                        .formatted(
                                listener.name(),
                                sources.isEmpty() ? "" : ": failed to load " + sources),
                this::createFactory);
    }

    private String describe(String setting) {
        return listener.keyOf(setting) + "=" + listener.settings().get(setting);
    }

    private Loaded createFactory() throws IOException, GeneralSecurityException {
        boolean custom = hasCustomFactory(listener);
        var configs = custom ? listener.configs() : KeyStores.withNormalizedPem(listener.configs());
        var factory =
                custom
                        ? listener.create(ENGINE_FACTORY, SslEngineFactory.class)
                        : new DefaultSslEngineFactory();
        try {
            factory.configure(configs);
            // Only this validates the lists of protocols and cipher suites.
            var _ = factory.createServerSslEngine("localhost", 0);
            var store = factory.keystore();
            var certificates =
                    store == null
                            ? List.<X509Certificate>of()
                            : KeyStores.verifiedCertificates(store, configs);
            if (certificates.isEmpty() && !usesPlugins()) {
                throw new KeyStoreException("the key store contains no private key");
            }
            return new Loaded(
                    factory,
                    certificates,
                    usesPlugins()
                            ? Optional.empty()
                            : Optional.of(new TrustStore(factory.truststore())));
        } catch (GeneralSecurityException | RuntimeException | Error failure) {
            Utils.closeQuietly(factory, "SSL engine factory");
            throw failure;
        }
    }

    /// The server side of a new connection. Never blocks; without plug-ins the result is already
    /// complete.
    public CompletableFuture<SSLEngine> engine(InetSocketAddress client) {
        return usesPlugins()
                ? executor.call(() -> createEngine(client))
                : CompletableFuture.completedFuture(createEngine(client));
    }

    private SSLEngine createEngine(InetSocketAddress client) {
        return loaded.factory().createServerSslEngine(client.getHostString(), client.getPort());
    }

    /// The threads for the tasks of a handshake, if these call a plug-in's key or trust manager.
    public Optional<Executor> handshakeExecutor() {
        return usesPlugins() ? Optional.of(executor) : Optional.empty();
    }

    Optional<TrustStore> trustStore() {
        return loaded.trusted();
    }

    /// Returns the value of `ssl.client.auth`, in lower case.
    String clientAuth() {
        return String.valueOf(listener.settings().get("ssl.client.auth")).toLowerCase(Locale.ROOT);
    }

    /// Whether the name of a client's principal is the subject of its certificate.
    boolean keepsSubjects() {
        return "DEFAULT".equals(listener.settings().get("ssl.principal.mapping.rules"));
    }

    /// Whether this instance can serve `changed` too.
    boolean matches(ListenerContext changed) {
        return tlsSettings(listener).equals(tlsSettings(changed));
    }

    private static Map<String, Object> tlsSettings(ListenerContext listener) {
        var settings = new HashMap<>(listener.settings());
        settings.keySet().removeIf(name -> !name.startsWith("ssl."));
        return settings;
    }

    /// Returns why a dynamic change must not replace these certificates with those of `next`; empty
    /// if the change is allowed.
    Optional<String> rejectionOf(ListenerTls next) {
        return CertificateChanges.rejection(
                        loaded.certificates(), next.loaded.certificates(), this::isTrue)
                .map(this::cannotChange);
    }

    private String cannotChange(String reason) {
        return "Listener %s cannot change its certificate: %s.".formatted(listener.name(), reason);
    }

    private boolean isTrue(String setting) {
        return (Boolean) listener.settings().get(setting);
    }

    /// A file is replaced by the operator and not by a client, so only an explicit `false` applies.
    private boolean isNotFalse(String setting) {
        return isTrue(setting)
                || !listener.options().staticOriginals().containsKey(listener.keyOf(setting));
    }

    /// Reloads the files if they have changed, and warns if a certificate is about to expire. Must
    /// not run on a network thread.
    void refresh() {
        reloader.reloadIfChanged(() -> release(replaceWith(loadReplacement())));
        validity().ifPresent(expiryWarning::check);
    }

    /// Returns the validity of the certificate that expires first; empty if a plug-in does not
    /// expose its certificates.
    Optional<CertificateValidity> validity() {
        return loaded.certificates().stream()
                .map(certificate -> CertificateValidity.of(listener.name(), certificate, clock))
                .min(Comparator.comparingLong(CertificateValidity::daysLeft));
    }

    private Loaded loadReplacement() {
        var next = load();
        var rejection =
                CertificateChanges.rejection(
                        loaded.certificates(), next.certificates(), this::isNotFalse);
        if (rejection.isPresent()) {
            release(next);
            throw new InvalidSettingException(cannotChange(rejection.get()));
        }
        return next;
    }

    /// @return the instance that is no longer in use
    private synchronized Loaded replaceWith(Loaded next) {
        if (closed) {
            return next;
        }
        var previous = loaded;
        loaded = next;
        return previous;
    }

    @Override
    public synchronized void close() {
        closed = true;
        release(loaded);
    }

    /// Kafka's own factory holds no resources, and a network thread may still be using it.
    private void release(Loaded unused) {
        if (hasCustomFactory(listener)) {
            executor.close(unused.factory());
        }
    }
}
