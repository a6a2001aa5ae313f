package io.moldau.broker.admin;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import io.moldau.broker.security.ListenerTls;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/// Serves HTTPS with the TLS settings of a client listener, so that the admin endpoint has the same
/// certificates and follows their changes.
public final class ListenerHttps extends HttpsConfigurator {
    /// @param tls supplies the listener's current TLS state
    public ListenerHttps(Supplier<ListenerTls> tls) {
        super(new SSLContext(new EngineSource(tls), null, "TLS") {});
    }

    /// A client certificate is optional here, because probes have none. The API requires it if the
    /// listener does.
    @Override
    public void configure(HttpsParameters connection) {
        var parameters = getSSLContext().createSSLEngine().getSSLParameters();
        if (parameters.getNeedClientAuth()) {
            parameters.setWantClientAuth(true);
        }
        connection.setSSLParameters(parameters);
    }

    /// The JDK's server takes an `SSLContext`, but uses it only to create engines.
    private static final class EngineSource extends SSLContextSpi {
        private final Supplier<ListenerTls> tls;

        EngineSource(Supplier<ListenerTls> tls) {
            this.tls = tls;
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return engineCreateSSLEngine("localhost", 0);
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return tls.get().engine(InetSocketAddress.createUnresolved(host, port)).join();
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            throw new UnsupportedOperationException();
        }
    }
}
