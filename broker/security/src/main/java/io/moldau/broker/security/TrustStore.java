package io.moldau.broker.security;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The certificates that a listener trusts at one time.
@NullMarked
final class TrustStore {
    /// Null for the JDK's default store.
    private final @Nullable KeyStore store;

    private final Set<Certificate> certificates = new HashSet<>();

    TrustStore(@Nullable KeyStore store) throws KeyStoreException {
        this.store = store;
        if (store != null) {
            for (var alias : Collections.list(store.aliases())) {
                certificates.add(store.getCertificate(alias));
            }
        }
    }

    /// Returns true if this store is known to accept every chain that `earlier` accepts.
    boolean includes(TrustStore earlier) {
        return (store == null) == (earlier.store == null)
                && certificates.containsAll(earlier.certificates);
    }

    boolean acceptsClient(List<X509Certificate> chain) {
        try {
            var factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            ((X509TrustManager) factory.getTrustManagers()[0])
                    .checkClientTrusted(
                            chain.toArray(X509Certificate[]::new),
                            chain.getFirst().getPublicKey().getAlgorithm());
            return true;
        } catch (GeneralSecurityException | RuntimeException _) {
            return false; // An empty store causes a RuntimeException.
        }
    }
}
