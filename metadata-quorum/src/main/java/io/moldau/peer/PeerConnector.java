package io.moldau.peer;

import io.moldau.env.HostPort;
import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the sockets for outbound connections to other nodes, with the handlers for the TLS and
/// shared-secret handshakes.
final class PeerConnector {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerConnector.class);

    private final PeerProtection protection;
    private final PeerRejectionLog rejectionLog;

    /// Nodes that have just rejected optional protection. The next connection to such a node omits
    /// the protection, and the one after that tries it again.
    private final Set<HostPort> fallbackAddresses = ConcurrentHashMap.newKeySet();

    PeerConnector(PeerProtection protection) {
        this.protection = protection;
        this.rejectionLog = new PeerRejectionLog(protection.hint());
    }

    Channel socketTo(HostPort address) {
        var socket = PeerTransport.socket();
        boolean fallBack = fallbackAddresses.remove(address);
        if (!fallBack && !protection.isSecretInsideTls()) {
            addSecret(socket, address);
        }
        if (!(fallBack && protection.acceptsPlain())) {
            addTls(socket, address);
        }
        if (!fallBack && protection.isSecretInsideTls()) {
            addSecret(socket, address);
        }
        return socket;
    }

    private void addSecret(Channel socket, HostPort address) {
        protection
                .secret()
                .map(secret ->
                        new ClientSecretHandshake(secret, kind -> onSecretFailed(address, kind)))
                .ifPresent(socket.pipeline()::addLast);
    }

    private void addTls(Channel socket, HostPort address) {
        protection
                .tls()
                .map(tls ->
                        new ClientTlsHandshake(tls, address, cause -> onTlsFailed(address, cause)))
                .ifPresent(socket.pipeline()::addLast);
    }

    private void onSecretFailed(HostPort address, PeerRejectionLog.Kind kind) {
        if (kind == PeerRejectionLog.Kind.NO_SECRET) {
            onUnprotected(address);
        }
        if (!protection.requiresSecret()) {
            fallbackAddresses.add(address);
        }
        if (protection.requiresSecret() || kind == PeerRejectionLog.Kind.SECRET_MISMATCH) {
            rejectionLog.logOutbound(kind, address);
        }
    }

    private void onTlsFailed(HostPort address, Throwable cause) {
        boolean plain = cause instanceof NotSslRecordException;
        if (plain) {
            onUnprotected(address);
        }
        if (plain && protection.acceptsPlain()) {
            fallbackAddresses.add(address);
        } else {
            rejectionLog.logOutbound(cause, address);
        }
    }

    private void onUnprotected(HostPort address) {
        if (protection.onUnprotected(address)) {
            LOGGER.atError()
                    .addKeyValue("controller", address)
                    .log(
                            "the controller listener is plaintext, so any client that reaches the"
                                    + " inter-node port can change the metadata; only replication is"
                                    + " protected: use SSL or SASL on the controller listener, or set"
                                    + " cluster.secret on all nodes");
        }
    }
}
