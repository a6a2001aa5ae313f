package io.moldau.broker.net;

import java.util.concurrent.atomic.AtomicLong;

/// What a client has done over its connection. Written by the connection's event loop alone, and
/// read by anyone.
final class ClientCounts {
    /// Of its name for itself: it may be as long as the client likes, and is kept while it stays.
    private static final int CLIENT_ID_LENGTH_MAX = 200;

    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final AtomicLong sentBytes = new AtomicLong();
    private volatile String clientId = "";

    void onRequest(String calledId, int bytes) {
        requests.lazySet(requests.getPlain() + 1);
        receivedBytes.lazySet(receivedBytes.getPlain() + bytes);
        if (!calledId.equals(clientId)) {
            clientId =
                    calledId.length() <= CLIENT_ID_LENGTH_MAX
                            ? calledId
                            : calledId.substring(0, CLIENT_ID_LENGTH_MAX);
        }
    }

    void onAnswer(long bytes) {
        sentBytes.lazySet(sentBytes.getPlain() + bytes);
    }

    ConnectedClient of(String id, ConnectionInfo connection) {
        return new ConnectedClient(
                id,
                connection.listener(),
                connection.clientAddress().getAddress().getHostAddress()
                        + ":"
                        + connection.clientAddress().getPort(),
                connection.principal().getPrincipalType() + ":" + connection.principal().getName(),
                clientId,
                connection.clientSoftwareName(),
                connection.clientSoftwareVersion(),
                requests.get(),
                receivedBytes.get(),
                sentBytes.get());
    }
}
