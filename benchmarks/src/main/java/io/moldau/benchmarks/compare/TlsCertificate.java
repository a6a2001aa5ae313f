package io.moldau.benchmarks.compare;

import io.moldau.chaos.fuzz.SelfSignedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// A self-signed certificate that all brokers present and all clients trust. It names 127.0.0.1.
///
/// @param pem the key followed by the certificate
record TlsCertificate(Path pem, Path key, Path certificate) {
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
            case MOLDAU ->
                    Map.of(
                            "cluster.tls.certificate",
                            file,
                            "cluster.tls.key",
                            key.toString(),
                            "cluster.tls.trusted",
                            file);
        };
    }

    /// The clients offer one cipher suite, so that both systems use the same.
    Map<String, String> clientSettings() {
        return Map.of(
                "security.protocol", "SSL",
                "ssl.cipher.suites", "TLS_AES_256_GCM_SHA384",
                "ssl.endpoint.identification.algorithm", "",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", pem.toString());
    }
}
