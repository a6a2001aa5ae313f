package io.moldau.peer;

import io.grpc.Status;
import io.moldau.env.Clock;
import io.moldau.env.HostPort;
import io.moldau.env.RepetitionLimiter;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs failed inter-node handshakes and their reasons. Each kind of failure is rate-limited
/// separately.
public final class PeerRejectionLog {
    static final String TLS_FAILED = "the TLS handshake failed: ";

    /// The GOAWAY debug data for a client without a secret. Part of the protocol: nodes of all
    /// versions match this text, see [#reason].
    static final String NO_SECRET_GOAWAY =
            "a connection was refused: it does not prove that it knows this cluster.secret";

    private static final Logger LOGGER = LoggerFactory.getLogger(PeerRejectionLog.class);

    /// The reason for a failed shared-secret handshake.
    enum Kind {
        SECRET_MISMATCH(
                "connection to a node failed: cluster.secret does not match",
                "rejected a connection: cluster.secret does not match"),
        NO_SECRET(
                "connection to a node failed: the node has no cluster.secret",
                "rejected a connection: the client did not authenticate with cluster.secret");

        private final String clientMessage;
        private final String serverMessage;

        Kind(String clientMessage, String serverMessage) {
            this.clientMessage = clientMessage;
            this.serverMessage = serverMessage;
        }

        /// The message for the client side.
        String clientMessage() {
            return clientMessage;
        }

        /// The message for the server side.
        String serverMessage() {
            return serverMessage;
        }
    }

    private final RepetitionLimiter rejections = new RepetitionLimiter(Clock.system());
    private final PeerProtection protection;

    PeerRejectionLog(PeerProtection protection) {
        this.protection = protection;
    }

    private void report(SocketAddress from, PeerRejectionListener.Reason reason) {
        if (from instanceof InetSocketAddress client) {
            protection.rejectionListener().onRejected(client, reason);
        }
    }

    private LoggingEventBuilder event(String message, Object subject) {
        var event = rejections.event(LOGGER, Level.WARN, message, subject);
        var hint = protection.hint();
        return hint.isEmpty() ? event : event.addKeyValue("hint", hint);
    }

    /// Logs that a connection from `from` was rejected in the shared-secret handshake.
    void logInbound(Kind kind, SocketAddress from) {
        event(kind.serverMessage(), kind).addKeyValue("address", from).log();
        report(
                from,
                kind == Kind.NO_SECRET
                        ? PeerRejectionListener.Reason.SECRET_REQUIRED
                        : PeerRejectionListener.Reason.SECRET_MISMATCH);
    }

    /// Logs that the shared-secret handshake with the node at `to` failed.
    void logOutbound(Kind kind, HostPort to) {
        event(kind.clientMessage(), to).addKeyValue("address", to).log();
    }

    /// Logs that a connection from `from` was rejected in the TLS handshake or its authorization.
    void logInbound(Throwable cause, SocketAddress from) {
        var reason = reason(cause);
        event("rejected a connection: the client did not authenticate as a node", reason)
                .addKeyValue("address", from)
                .addKeyValue("reason", reason)
                .log();
        report(from, PeerRejectionListener.Reason.TLS_HANDSHAKE_FAILED);
    }

    /// Logs that the TLS handshake with the node at `to` failed.
    void logOutbound(Throwable cause, HostPort to) {
        event("the TLS handshake with another node failed", to)
                .addKeyValue("address", to)
                .addKeyValue("reason", reason(cause))
                .log();
    }

    static String reason(Throwable cause) {
        return cause instanceof NotSslRecordException // Its message repeats the plaintext.
                ? "it does not speak TLS"
                : String.valueOf(cause.getMessage());
    }

    /// Returns a short reason if a call failed in the shared-secret or TLS handshake.
    public static Optional<String> reason(Status failed) {
        var description = String.valueOf(failed.getDescription());
        if (description.startsWith(TLS_FAILED)) {
            return description.lines().findFirst(); // gRPC appends the pipeline.
        }
        if (description.contains(Kind.SECRET_MISMATCH.clientMessage())) {
            return Optional.of("cluster.secret does not match");
        }
        if (description.contains(Kind.NO_SECRET.clientMessage())) {
            return Optional.of("the node has no cluster.secret");
        }
        return description.contains(NO_SECRET_GOAWAY)
                ? Optional.of("the node requires cluster.secret, but this node has none")
                : Optional.empty();
    }
}
