package io.moldau.broker.app;

import io.moldau.broker.http.HttpTls;
import io.moldau.broker.security.ListenerSecurity;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.NullMarked;

/// Gives an HTTP port the current certificates and truststore of a client listener.
@NullMarked
record ListenerHttpTls(Supplier<ListenerSecurity> listener) implements HttpTls {
    @Override
    public CompletableFuture<SSLEngine> engine(InetSocketAddress client) {
        return listener.get().tls().orElseThrow().engine(client);
    }

    @Override
    public Predicate<SSLSession> newTrustCheck() {
        var certificate = listener.get().newClientCertificate().orElse(null);
        if (certificate == null) {
            return _ -> true;
        }
        return session -> {
            certificate.onHandshake(session);
            return !certificate.isRevoked();
        };
    }
}
