package io.moldau.peer;

import io.moldau.env.HostPort;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/// The TLS configuration of connections between nodes. Except for [#certificate], the methods may
/// read files or call a plug-in, so they never run on an event loop.
public interface PeerSslEngineFactory {
    /// An engine for an accepted connection.
    SSLEngine server();

    /// An engine for a connection to `address`.
    ///
    /// @param verifyHost whether the engine verifies that the certificate names the host
    SSLEngine client(HostPort address, boolean verifyHost);

    /// Returns true if a node's certificate must match the host name that was used to connect to
    /// it.
    boolean verifiesHost();

    /// Returns true if accepted connections must present a certificate.
    boolean requiresCertificate();

    /// Checks, after the handshake of an accepted connection, that the client is a node of the
    /// cluster.
    ///
    /// @throws SSLPeerUnverifiedException if it is not
    void authorize(SSLSession session, InetAddress from) throws SSLPeerUnverifiedException;

    /// The certificate that this node currently presents, if it is known.
    Optional<X509Certificate> certificate();
}
