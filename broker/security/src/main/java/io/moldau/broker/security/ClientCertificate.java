package io.moldau.broker.security;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.NullMarked;

/// The certificate of one TLS connection, which is verified again when its listener stops trusting
/// a certificate.
@NullMarked
public final class ClientCertificate {
    private final Supplier<Optional<TrustStore>> current;
    private volatile List<X509Certificate> chain = List.of();
    private TrustStore verifiedWith;

    /// @param initial the listener's store before the handshake
    ClientCertificate(TrustStore initial, Supplier<Optional<TrustStore>> current) {
        this.verifiedWith = initial;
        this.current = current;
    }

    public void onHandshake(SSLSession session) {
        try {
            chain =
                    Stream.of(session.getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList();
        } catch (SSLPeerUnverifiedException _) {
            chain = List.of();
        }
    }

    /// Only one thread may call this. It must not be an event loop.
    public boolean isRevoked() {
        if (chain.isEmpty()) {
            return false;
        }
        var store = current.get().orElse(verifiedWith);
        if (!store.equals(verifiedWith)
                && !store.includes(verifiedWith)
                && !store.acceptsClient(chain)) {
            return true;
        }
        verifiedWith = store;
        return false;
    }
}
