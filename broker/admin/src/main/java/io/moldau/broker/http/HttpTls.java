package io.moldau.broker.http;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.NullMarked;

/// Creates the server's side of each TLS connection, so that it has the current certificates.
@FunctionalInterface
@NullMarked
public interface HttpTls {
    /// Must not block.
    CompletableFuture<SSLEngine> engine(InetSocketAddress client);

    /// Returns the test of whether the client of one connection is still trusted. It is created
    /// before the connection's engine, and runs before each request, off the event loop.
    default Predicate<SSLSession> newTrustCheck() {
        return _ -> true;
    }
}
