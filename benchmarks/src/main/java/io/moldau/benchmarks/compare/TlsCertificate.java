package io.moldau.benchmarks.compare;

import io.moldau.chaos.fuzz.SelfSignedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// A self-signed certificate that all brokers present and all clients trust. It names no host.
record TlsCertificate(Path pem) {
    static TlsCertificate create(Path directory) throws IOException {
        return new TlsCertificate(
                Files.writeString(directory.resolve("tls.pem"), SelfSignedCertificate.pem()));
    }

    Map<String, String> brokerSettings() {
        return Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", pem.toString());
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
