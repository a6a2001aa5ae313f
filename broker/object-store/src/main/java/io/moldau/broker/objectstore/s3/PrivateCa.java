package io.moldau.broker.objectstore.s3;

import io.moldau.env.FailureCauses;
import io.moldau.env.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Trusts the certificates of a PEM file, and those of the JVM, which a public STS needs.
final class PrivateCa {
    private PrivateCa() {}

    static SSLContext sslContext(NamedValue file) {
        try {
            var certificates = new ArrayList<>(PemFile.certificates(Path.of(file.text())));
            for (var manager : trustManagers(null)) {
                if (manager instanceof X509TrustManager x509) {
                    certificates.addAll(List.of(x509.getAcceptedIssuers()));
                }
            }
            var store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (int i = 0; i < certificates.size(); i++) {
                store.setCertificateEntry("ca" + i, certificates.get(i));
            }
            var context = SSLContext.getInstance("TLS");
            context.init(null, trustManagers(store), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw file.invalid(
                    "must be a PEM file with certificates, but reading %s failed: %s"
                            .formatted(file.text(), FailureCauses.describe(e)));
        }
    }

    private static TrustManager[] trustManagers(@Nullable KeyStore store)
            throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }
}
