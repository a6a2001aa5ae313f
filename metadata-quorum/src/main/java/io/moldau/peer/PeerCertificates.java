package io.moldau.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.CertificateUtils;
import io.moldau.env.HostPort;
import io.moldau.env.PemFile;
import io.moldau.env.RateLimitedLogger;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Creates TLS engines from the files of [PeerTls] and reloads the files when they change. New
/// certificates apply to new connections. If the changed files are unusable, for example because
/// only one of them has been replaced so far, the previous certificates remain in use.
final class PeerCertificates implements PeerSslEngineFactory {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerCertificates.class);
    private static final RateLimitedLogger FAILURES = new RateLimitedLogger(LOGGER, Level.WARN);

    private final PeerTls files;
    private volatile SSLContext context;
    private List<FileTime> loadedModifiedTimes;
    private volatile @Nullable X509Certificate certificate;

    /// @throws UncheckedIOException if the files cannot be read or the key does not match the
    ///   certificate
    PeerCertificates(PeerTls files) {
        this.files = files;
        try {
            loadedModifiedTimes = modifiedTimes();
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

    private synchronized void refresh() {
        try {
            var now = modifiedTimes();
            if (now.equals(loadedModifiedTimes)) {
                return;
            }
            loadedModifiedTimes = now;
            context = load();
            LOGGER.atInfo().log("reloaded the inter-node TLS certificates");
        } catch (IOException | GeneralSecurityException invalid) {
            FAILURES.event(invalid.toString())
                    .addKeyValue("reason", invalid.getMessage())
                    .log(
                            "cannot load the changed inter-node TLS certificates; keeping the"
                                    + " previous ones");
        }
    }

    private List<FileTime> modifiedTimes() throws IOException {
        var times = new ArrayList<FileTime>();
        for (var file :
                List.of(
                        files.certificateChain(),
                        files.privateKey(),
                        files.trustedCertificates())) {
            times.add(Files.getLastModifiedTime(file));
        }
        return times;
    }

    private SSLContext load() throws IOException, GeneralSecurityException {
        var chain = certificates(files.certificateChain());
        var pem = PemKeys.toPkcs8(PemFile.text(files.privateKey()));
        var key =
                CertificateUtils.getPrivateKey(new ByteArrayInputStream(pem.getBytes(ISO_8859_1)));
        if (chain.length == 0 || !isKeyPair(chain[0].getPublicKey(), key)) {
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
        for (var trusted : certificates(files.trustedCertificates())) {
            store.setCertificateEntry("trusted-" + store.size(), trusted);
        }
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static X509Certificate[] certificates(Path file)
            throws IOException, GeneralSecurityException {
        try (var in = PemFile.open(file)) {
            return CertificateUtils.getX509Certificates(in);
        }
    }

    /// Returns true if the public key verifies a signature of the private key.
    private static boolean isKeyPair(PublicKey publicKey, PrivateKey key)
            throws GeneralSecurityException {
        if (!publicKey.getAlgorithm().equals(key.getAlgorithm())) {
            return false;
        }
        var signature =
                Signature.getInstance(
                        switch (key.getAlgorithm()) {
                            case "RSA" -> "SHA256withRSA";
                            case "EC" -> "SHA256withECDSA";
                            default -> key.getAlgorithm();
                        });
        signature.initSign(key);
        signature.update((byte) 1);
        var signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update((byte) 1);
        try {
            return signature.verify(signed);
        } catch (SignatureException _) {
            return false; // The keys differ in size.
        }
    }
}
