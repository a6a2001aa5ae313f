package io.moldau.benchmarks.compare;

import io.moldau.chaos.fuzz.SelfSignedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/// A self-signed certificate that all brokers present and all clients trust. It names 127.0.0.1.
///
/// @param pem the key followed by the certificate
record TlsCertificate(Path pem, Path key, Path certificate) {
    /// The clients offer one cipher suite, so that both systems use the same.
    static final String CIPHER_SUITE = "TLS_AES_256_GCM_SHA384";

    static TlsCertificate create(Path directory) throws IOException {
        var pem = SelfSignedCertificate.pem();
        int keyEnd = pem.indexOf("-----BEGIN CERTIFICATE");
        return new TlsCertificate(
                Files.writeString(directory.resolve("tls.pem"), pem),
                Files.writeString(directory.resolve("tls.key"), pem.substring(0, keyEnd)),
                Files.writeString(directory.resolve("tls.crt"), pem.substring(keyEnd)));
    }

    Map<String, String> brokerSettings() {
        return Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", pem.toString());
    }

    Map<String, String> replicationSettings(BrokerType system) {
        var file = certificate.toString();
        return switch (system) {
            case KAFKA -> Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", file);
            case MOLDAU, BASELINE ->
                    Map.of(
                            "cluster.tls.certificate",
                            file,
                            "cluster.tls.key",
                            key.toString(),
                            "cluster.tls.trusted",
                            file);
        };
    }

    TrustManager[] trustManagers() throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (var in = Files.newInputStream(certificate)) {
            store.setCertificateEntry(
                    "broker", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        var factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return factory.getTrustManagers();
    }

    Map<String, String> clientSettings() {
        return Map.of(
                "security.protocol", "SSL",
                "ssl.cipher.suites", CIPHER_SUITE,
                "ssl.endpoint.identification.algorithm", "",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", pem.toString());
    }
}
