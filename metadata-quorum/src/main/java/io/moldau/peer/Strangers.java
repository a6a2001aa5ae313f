package io.moldau.peer;

import io.moldau.env.RareLog;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.SocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/// Says who was refused, and why: one line for each kind within a while, however often they come
/// back.
final class Strangers {
    static final String TLS_FAILED = "the TLS handshake failed: ";

    private static final Logger LOGGER = LoggerFactory.getLogger(Strangers.class);

    /// What was wrong with the other end.
    enum Kind {
        ANOTHER_SECRET(
                "this node's cluster.secret is another one than that of the node it dialled",
                "a node was refused: its cluster.secret is another one"),
        NO_SECRET(
                "the node that was dialled has no cluster.secret",
                "a connection was refused: it does not prove that it knows this cluster.secret");

        private final String ofAcceptor;
        private final String ofDialler;

        Kind(String ofAcceptor, String ofDialler) {
            this.ofAcceptor = ofAcceptor;
            this.ofDialler = ofDialler;
        }

        /// For the end that dialled.
        String ofAcceptor() {
            return ofAcceptor;
        }

        /// For the end that was dialled.
        String ofDialler() {
            return ofDialler;
        }
    }

    private final RareLog refusals = new RareLog(LOGGER, Level.WARN);
    private final String hint;

    /// @param hint added to each line unless it is empty
    Strangers(String hint) {
        this.hint = hint;
    }

    private LoggingEventBuilder event(String kind) {
        var event = refusals.event(kind);
        return hint.isEmpty() ? event : event.addKeyValue("hint", hint);
    }

    /// Somebody at `from` was refused.
    void note(Kind kind, SocketAddress from) {
        event(kind.name()).addKeyValue("address", from).log(kind.ofDialler());
    }

    /// The node at `to` and this one do not agree.
    void noteDialled(Kind kind, PeerAddress to) {
        event(kind + " " + to).addKeyValue("address", to).log(kind.ofAcceptor());
    }

    /// No encryption could be agreed upon with somebody at `from`.
    void note(Throwable cause, SocketAddress from) {
        var reason = reason(cause);
        event(reason)
                .addKeyValue("address", from)
                .addKeyValue("reason", reason)
                .log("a connection was refused: it does not prove that it is one of the nodes");
    }

    /// The TLS handshake with the node at `to` failed.
    void noteDialled(Throwable cause, PeerAddress to) {
        event("TLS " + to)
                .addKeyValue("address", to)
                .addKeyValue("reason", reason(cause))
                .log("the TLS handshake with another node failed");
    }

    static String reason(Throwable cause) {
        return cause instanceof NotSslRecordException // Its message repeats the plaintext.
                ? "it does not speak TLS"
                : String.valueOf(cause.getMessage());
    }
}
