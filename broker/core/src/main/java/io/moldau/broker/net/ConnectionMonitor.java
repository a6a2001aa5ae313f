package io.moldau.broker.net;

import io.moldau.env.RepetitionLimiter;
import java.util.Collection;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes stalled connections whose memory others need, and counts the requests that are not
/// answered by their deadlines. A thread that is not an event loop calls it periodically.
final class ConnectionMonitor {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionMonitor.class);

    /// How long a connection may hold scarce memory without progress.
    private static final long STALLED_MS_MAX = 10_000;

    /// Closing a connection that holds less would not help.
    private static final long HELD_BYTES_MIN = 8 * 1024;

    /// How long after its own deadline a request counts as overdue.
    private static final long LATE_MS_MAX = 10_000;

    private final Collection<ConnectionHandler> connections;
    private final SharedResources resources;
    private volatile long overdueRequests;

    private record Holder(ConnectionHandler connection, long bytes) {}

    /// @param connections a thread-safe view of the open connections
    ConnectionMonitor(Collection<ConnectionHandler> connections, SharedResources resources) {
        this.connections = connections;
        this.resources = resources;
    }

    synchronized void check(long nowNanos) {
        if (resources.requests().waiters() > 0) {
            connections.forEach(
                    each -> each.work().offerTurn(() -> each.closeIfStalled(STALLED_MS_MAX)));
        }
        resources.responses().admitWaiters();
        if (resources.responses().isExhausted()) {
            closeStalledReaders(nowNanos - TimeUnit.MILLISECONDS.toNanos(STALLED_MS_MAX));
        }
        countOverdue(nowNanos - TimeUnit.MILLISECONDS.toNanos(LATE_MS_MAX));
    }

    /// Closes the largest holders first, until half of the budget is free.
    private void closeStalledReaders(long sinceNanos) {
        var holders =
                connections.stream()
                        .filter(each -> each.responseMemory().isStalledSince(sinceNanos))
                        .map(each -> new Holder(each, each.responseMemory().heldBytes()))
                        .filter(holder -> holder.bytes() >= HELD_BYTES_MIN)
                        .sorted(Comparator.comparingLong(Holder::bytes).reversed())
                        .iterator();
        for (long excess = resources.responses().excessBytes(); excess > 0 && holders.hasNext(); ) {
            var holder = holders.next();
            var stalled = holder.connection();
            stalled.work().offer(() -> stalled.closeForMemory(holder.bytes(), STALLED_MS_MAX));
            excess -= holder.bytes();
        }
    }

    private void countOverdue(long deadlineNanos) {
        long count = overdueRequests;
        for (var connection : connections) {
            var request = connection.oldestRequest();
            if (request != null && request.becomesOverdue(deadlineNanos)) {
                count++;
                RepetitionLimiter.atWarn(
                                LOGGER,
                                "a request is overdue: the node is overloaded, was paused or waits for a disk")
                        .addKeyValue("api", request.context.apiKey())
                        .addKeyValue("client", request.context.connection().clientAddress())
                        .addKeyValue("clientId", request.context.clientId())
                        .log();
            }
        }
        overdueRequests = count;
    }

    long overdueRequests() {
        return overdueRequests;
    }
}
