package io.moldau.peer;

import io.netty.channel.Channel;
import java.util.function.IntSupplier;

/// Installs a [ServerTlsHandshake] on every accepted connection and limits concurrent handshakes.
final class TlsHandshakeInitializer {
    /// Each handshake costs milliseconds of processor time, which would delay heartbeats.
    private static final int PENDING_HANDSHAKES_MAX = 100;

    private final PeerProtection protection;
    private final PeerRejectionLog rejectionLog;
    private final PendingPeerHandshakes pendingHandshakes;

    TlsHandshakeInitializer(PeerProtection protection, IntSupplier nodeCount) {
        this.pendingHandshakes = new PendingPeerHandshakes(PENDING_HANDSHAKES_MAX, nodeCount);
        this.protection = protection;
        this.rejectionLog = new PeerRejectionLog(protection);
    }

    void install(Channel accepted) {
        pendingHandshakes.add(accepted);
        accepted.closeFuture().addListener(_ -> pendingHandshakes.remove(accepted));
        new ServerTlsHandshake(
                        accepted,
                        protection,
                        rejectionLog,
                        () -> pendingHandshakes.remove(accepted))
                .install();
    }
}
