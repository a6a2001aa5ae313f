package io.moldau.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.CertificateUtils;
import io.moldau.env.CertificateReloader;
import io.moldau.env.HostPort;
import io.moldau.env.KeyPairs;
import io.moldau.env.Pem;
import io.moldau.env.PemFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates TLS engines from the files of [PeerTls]. Changed files apply to new connections.
final class PeerCertificates implements PeerSslEngineFactory {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerCertificates.class);

    private final PeerTls files;
    private final CertificateReloader reloader;
    private volatile SSLContext context;
    private volatile @Nullable X509Certificate certificate;

    /// @throws UncheckedIOException if the files cannot be read or the key does not match the
    ///   certificate
    PeerCertificates(PeerTls files) {
        this.files = files;
        reloader =
                new CertificateReloader(
                        LOGGER,
                        CertificateReloader.INTER_NODE_PORT,
                        List.of(
                                files.certificateChain(),
                                files.privateKey(),
                                files.trustedCertificates()));
        try {
            context = load();
        } catch (IOException | GeneralSecurityException failed) {
            throw new UncheckedIOException(
                    "Cannot load the inter-node TLS certificates: " + failed.getMessage(),
                    new IOException(failed));
        }
    }

    @Override
    public SSLEngine server() {
        refresh();
        var engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(true);
        return engine;
    }

    @Override
    public SSLEngine client(HostPort address, boolean verifyHost) {
        refresh();
        var engine = context.createSSLEngine(address.host(), address.port());
        engine.setUseClientMode(true);
        if (verifyHost) {
            var parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            engine.setSSLParameters(parameters);
        }
        return engine;
    }

    @Override
    public boolean verifiesHost() {
        return true;
    }

    @Override
    public boolean requiresCertificate() {
        return true;
    }

    /// Accepts every trusted certificate: the CA in `cluster.tls.trusted` signs only nodes.
    @Override
    public void authorize(SSLSession session, InetAddress from) {}

    @Override
    public Optional<X509Certificate> certificate() {
        return Optional.ofNullable(certificate);
    }

    private void refresh() {
        reloader.reloadIfChanged(() -> context = load());
    }

    private SSLContext load() throws IOException, GeneralSecurityException {
        var chain = PemFile.certificates(files.certificateChain()).toArray(X509Certificate[]::new);
        var pem =
                Pem.privateKey(
                        PemFile.text(files.privateKey()),
                        files.keyPassword().map(Password::value).orElse(null));
        var key =
                CertificateUtils.getPrivateKey(new ByteArrayInputStream(pem.getBytes(ISO_8859_1)));
        if (!KeyPairs.matches(key, chain[0].getPublicKey())) {
            throw new GeneralSecurityException(
                    "%s is not the key of %s"
                            .formatted(files.privateKey(), files.certificateChain()));
        }
        var keys = new AdvancedTlsX509KeyManager();
        keys.updateIdentityCredentials(chain, key);
        var loaded = SSLContext.getInstance("TLS");
        loaded.init(new KeyManager[] {keys}, trustManagers(), null);
        certificate = chain[0];
        return loaded;
    }

    private TrustManager[] trustManagers() throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (var trusted : PemFile.certificates(files.trustedCertificates())) {
            store.setCertificateEntry("trusted-" + store.size(), trusted);
        }
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }
}
