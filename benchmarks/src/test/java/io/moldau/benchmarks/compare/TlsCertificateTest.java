package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsCertificateTest {
    @Test
    void theCertificateForReplicationNamesTheLoopbackAddress(@TempDir Path directory)
            throws Exception {
        var settings = TlsCertificate.create(directory).replicationSettings(BrokerType.MOLDAU);

        try (var file = Files.newInputStream(Path.of(settings.get("cluster.tls.certificate")))) {
            var certificate =
                    (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(file);
            assertThat(certificate.getSubjectAlternativeNames())
                    .singleElement()
                    .matches(name -> name.contains("127.0.0.1"));
        }
    }
}
