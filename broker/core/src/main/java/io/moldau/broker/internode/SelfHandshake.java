package io.moldau.broker.internode;

import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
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
