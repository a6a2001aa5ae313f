package io.moldau.broker.net;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The request and byte counts of one connection. Only the connection's event loop writes them; any
/// thread may read them.
final class ConnectionStats {
    /// Longer client ids are truncated, because the client controls their length and they are
    /// retained for the lifetime of the connection.
    private static final int CLIENT_ID_LENGTH_MAX = 200;

    /// A client that exceeds its quota is not throttled while its next request runs.
    private static final long THROTTLING_SHOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final AtomicLong sentBytes = new AtomicLong();

    private volatile String clientId = "";
    private volatile @Nullable Throttling lastThrottling;

    /// @param isPrevailing whether it is longer than the time since the previous one ended
    private record Throttling(long durationMs, long endNanos, boolean isPrevailing) {}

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

    void onThrottled(long durationMs, long endNanos) {
        var last = lastThrottling;
        boolean isPrevailing =
                last == null
                        || endNanos - last.endNanos()
                                < 2 * TimeUnit.MILLISECONDS.toNanos(durationMs);
        lastThrottling = new Throttling(durationMs, endNanos, isPrevailing);
    }

    private long throttleTimeMs() {
        var last = lastThrottling;
        return last != null && System.nanoTime() - last.endNanos() < THROTTLING_SHOWN_NANOS
                ? last.durationMs()
                : 0;
    }

    /// Returns null if the connection has not fetched.
    @Nullable FetchingClient fetching(NettyClientConnection connection) {
        var fetch = connection.lastFetch();
        var last = lastThrottling;
        return fetch == null
                ? null
                : new FetchingClient(
                        clientId,
                        connection.clientAddress().getAddress().getHostAddress(),
                        fetch.topicId(),
                        fetch.readCommitted(),
                        connection.hasFetchedRecords(),
                        connection.hasAskedForEarliest(),
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - fetch.atNanos()),
                        last != null && last.isPrevailing() ? throttleTimeMs() : 0);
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
                memoryBytes,
                throttleTimeMs());
    }
}
