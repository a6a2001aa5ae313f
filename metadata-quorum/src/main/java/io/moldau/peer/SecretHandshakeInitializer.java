package io.moldau.peer;

import io.netty.channel.Channel;
import java.util.function.IntSupplier;

/// Installs an [ServerSecretHandshake] on every accepted connection and limits the number of
/// unauthenticated connections.
final class SecretHandshakeInitializer {
    private static final int PENDING_HANDSHAKES_MAX = 500;

    private final PeerProtection protection;
    private final PeerRejectionLog rejectionLog;
    private final PendingPeerHandshakes pendingHandshakes;

    SecretHandshakeInitializer(PeerProtection protection, IntSupplier nodeCount) {
        this.pendingHandshakes = new PendingPeerHandshakes(PENDING_HANDSHAKES_MAX, nodeCount);
        this.protection = protection;
        this.rejectionLog = new PeerRejectionLog(protection);
    }

    void install(Channel accepted) {
        pendingHandshakes.add(accepted);
        var pendingWrites = new PendingWritesHandler();
        var handshake =
                new ServerSecretHandshake(
                        protection,
                        rejectionLog,
                        pendingWrites,
                        () -> pendingHandshakes.remove(accepted));
        accepted.pipeline().addLast(handshake, pendingWrites);
    }
}
