package io.moldau.broker.internode;

import io.moldau.env.HostNames;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerSslEngineFactory;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/// A TLS handshake in memory between this node's two engines. It fails if the key does not match
/// the certificate, the trust store does not accept the certificate, or the certificate may not be
/// used in both directions. Kafka tests its inter-broker listener in the same way.
final class SelfHandshake {
    private static final int STEPS_MAX = 100;
    private static final int BUFFER_BYTES = 128 << 10;

    private SelfHandshake() {}

    /// @return the certificate that the server presented
    static X509Certificate run(SSLEngine client, SSLEngine server) throws SSLException {
        var toServer = ByteBuffer.allocate(BUFFER_BYTES);
        var toClient = ByteBuffer.allocate(BUFFER_BYTES);
        var discarded = ByteBuffer.allocate(BUFFER_BYTES);
        client.beginHandshake();
        server.beginHandshake();
        for (int i = 0; i < STEPS_MAX; i++) {
            boolean clientDone = step(client, toClient, toServer, discarded);
            boolean serverDone = step(server, toServer, toClient, discarded);
            if (clientDone && serverDone) {
                return (X509Certificate) client.getSession().getPeerCertificates()[0];
            }
        }
        throw new SSLException("the handshake does not finish");
    }

    /// Returns the reason why a node that connects to `address` would reject this node's
    /// certificate as that of another host; empty if it would not.
    static Optional<String> hostMismatch(PeerSslEngineFactory engines, HostPort address) {
        if (!engines.verifiesHost()) {
            return Optional.empty();
        }
        var unverified = engines.client(address, false);
        try {
            var _ = run(unverified, engines.server());
        } catch (SSLException _) {
            // The other nodes may trust a CA that this one does not.
            return Optional.empty();
        }
        try {
            if (HostNames.hasUnderscore(address.host())) {
                HostNames.verify(address.host(), unverified.getSession());
            } else {
                var _ = run(engines.client(address, true), engines.server());
            }
            return Optional.empty();
        } catch (SSLException rejected) {
            return Optional.of(String.valueOf(rejected.getMessage()));
        }
    }

    /// @return whether the engine has finished
    private static boolean step(
            SSLEngine engine, ByteBuffer in, ByteBuffer out, ByteBuffer discarded)
            throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                engine.unwrap(in.flip(), discarded);
                in.compact();
            }
            case FINISHED, NOT_HANDSHAKING -> {}
        }
        return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
    }
}
