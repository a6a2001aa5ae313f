package io.moldau.broker.net;

import java.util.concurrent.atomic.AtomicLong;

/// The request and byte counts of one connection. Only the connection's event loop writes them; any
/// thread may read them.
final class ConnectionStats {
    /// Longer client ids are truncated, because the client controls their length and they are
    /// retained for the lifetime of the connection.
    private static final int CLIENT_ID_LENGTH_MAX = 200;

    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final AtomicLong sentBytes = new AtomicLong();

    private volatile String clientId = "";

    void onRequest(String requestClientId, int bytes) {
        requests.lazySet(requests.getPlain() + 1);
        receivedBytes.lazySet(receivedBytes.getPlain() + bytes);
        if (!requestClientId.equals(clientId)) {
            clientId =
                    requestClientId.length() <= CLIENT_ID_LENGTH_MAX
                            ? requestClientId
                            : requestClientId.substring(0, CLIENT_ID_LENGTH_MAX);
        }
    }

    void onResponse(long bytes) {
        sentBytes.lazySet(sentBytes.getPlain() + bytes);
    }

    ConnectedClient snapshot(String id, NettyClientConnection connection, long memoryBytes) {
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
                sentBytes.get(),
                connection.workTime().totalNanos(),
                memoryBytes);
    }
}
