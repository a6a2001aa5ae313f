package io.moldau.broker.internode;

import io.moldau.broker.config.NodeListener;
import io.moldau.broker.security.KeyStores;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.setting.Plugins;
import io.moldau.env.CertificateReloader;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerSslEngineFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// TLS between nodes with the key store and trust store of a Kafka listener. Changed files apply to
/// new connections; while they cannot be used, the previous ones remain in use.
final class ListenerSslEngineFactory implements PeerSslEngineFactory, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ListenerSslEngineFactory.class);

    private final NodeListener listener;
    private final SslEngineSettings settings;
    private final Plugins plugins;
    private final boolean requiresCertificate;
    private final String identification;
    private final Optional<NodePrincipals> principals;
    private final CertificateReloader reloader;
    private volatile Loaded loaded;

    private record Loaded(SslEngineFactory factory, X509Certificate certificate) {}

    /// @throws InvalidSettingException if two nodes with these settings could not connect
    ListenerSslEngineFactory(
            NodeListener listener,
            NodeListener interBroker,
            boolean requiresCertificate,
            Plugins plugins) {
        this.listener = listener;
        this.settings = new SslEngineSettings(listener, interBroker, requiresCertificate);
        this.plugins = plugins;
        this.requiresCertificate = requiresCertificate;
        this.identification =
                listener.settings()
                        .getOrDefault("ssl.endpoint.identification.algorithm", "https")
                        .strip();
        this.principals =
                requiresCertificate && NodePrincipals.isRestricted(listener)
                        ? Optional.of(new NodePrincipals(listener, plugins))
                        : Optional.empty();
        this.reloader =
                new CertificateReloader(
                        LOGGER, CertificateReloader.INTER_NODE_PORT, settings.files());
        this.loaded = plugins.call(this::load);
    }

    private Loaded load() {
        SslEngineFactory factory =
                listener.find(SslEngineSettings.FACTORY)
                        .<SslEngineFactory>map(name ->
                                plugins.create(
                                        SslEngineSettings.FACTORY, name, SslEngineFactory.class))
                        .orElseGet(DefaultSslEngineFactory::new);
        try {
            factory.configure(
                    factory.getClass() == DefaultSslEngineFactory.class
                            ? KeyStores.withNormalizedPem(settings.typed())
                            : settings.typed());
            var client = factory.createClientSslEngine("localhost", 0, "");
            return new Loaded(factory, SelfHandshake.run(client, server(factory)));
        } catch (SSLException failed) {
            close(factory);
            throw new InvalidSettingException(
                    "a TLS handshake of this node with itself fails (%s); the key must match its certificate, and the trust store must accept that certificate as a %s certificate"
                            .formatted(
                                    failed.getMessage(),
                                    requiresCertificate ? "server and client" : "server"));
        } catch (IOException | GeneralSecurityException | RuntimeException | LinkageError failed) {
            close(factory);
            throw new InvalidSettingException(
                    "its ssl.* settings cannot be loaded (%s%s)"
                            .formatted(
                                    failed,
                                    failed.getCause() == null ? "" : ": " + failed.getCause()));
        }
    }

    private SSLEngine server(SslEngineFactory factory) {
        var engine = factory.createServerSslEngine("localhost", 0);
        if (requiresCertificate) {
            engine.setNeedClientAuth(true); // A plug-in may ignore ssl.client.auth.
        }
        return engine;
    }

    private SslEngineFactory current() {
        reloader.reloadIfChanged(() -> {
            var previous = loaded;
            loaded = load();
            close(previous.factory());
        });
        return loaded.factory();
    }

    @Override
    public SSLEngine server() {
        return plugins.call(() -> server(current()));
    }

    @Override
    public SSLEngine client(HostPort address, boolean verifyHost) {
        var algorithm = verifyHost ? identification : "";
        return plugins.call(
                () -> current().createClientSslEngine(address.host(), address.port(), algorithm));
    }

    @Override
    public boolean verifiesHost() {
        return !identification.isEmpty();
    }

    @Override
    public boolean requiresCertificate() {
        return requiresCertificate;
    }

    @Override
    public void authorize(SSLSession session, InetAddress from) throws SSLPeerUnverifiedException {
        if (principals.isPresent()) {
            principals.get().authorize(session, from);
        }
    }

    @Override
    public Optional<X509Certificate> certificate() {
        return Optional.of(loaded.certificate());
    }

    private static void close(SslEngineFactory factory) {
        Utils.closeQuietly(factory, "SSL engine factory");
    }

    @Override
    public void close() {
        close(loaded.factory());
    }
}
