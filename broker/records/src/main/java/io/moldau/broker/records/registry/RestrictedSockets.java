package io.moldau.broker.records.registry;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.NullMarked;

/// Creates TLS sockets that use only the given protocols and cipher suites.
@NullMarked
final class RestrictedSockets extends SSLSocketFactory {
    private final SSLSocketFactory sockets;
    private final List<String> protocols;
    private final List<String> cipherSuites;

    RestrictedSockets(SSLSocketFactory sockets, List<String> protocols, List<String> cipherSuites) {
        this.sockets = sockets;
        this.protocols = protocols;
        this.cipherSuites = cipherSuites;
    }

    private Socket restricted(Socket socket) {
        var tls = (SSLSocket) socket;
        tls.setEnabledProtocols(protocols.toArray(String[]::new));
        tls.setEnabledCipherSuites(getDefaultCipherSuites());
        return tls;
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return cipherSuites.toArray(String[]::new);
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return getDefaultCipherSuites();
    }

    @Override
    public Socket createSocket() throws IOException {
        return restricted(sockets.createSocket());
    }

    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean closesPlain)
            throws IOException {
        return restricted(sockets.createSocket(plain, host, port, closesPlain));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return restricted(sockets.createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
            throws IOException {
        return restricted(sockets.createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return restricted(sockets.createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
            throws IOException {
        return restricted(sockets.createSocket(host, port, local, localPort));
    }
}
