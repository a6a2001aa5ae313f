package io.moldau.broker.admin.report;

import io.moldau.broker.net.ConnectedClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Turns the lifetime counters of connections into what each client used between two readings. Not
/// thread-safe.
///
/// A connection that closes adds its whole counters to its client's total of closed connections.
/// The part that earlier readings have counted is subtracted from the growth of that total. Because
/// the two lists are not taken at one instant, the growth may appear one reading later.
final class ClientUsageMeter {
    /// The connections that count as one client.
    record ClientKey(String clientId, String principal, String host) {
        static ClientKey of(ConnectedClient connection) {
            var address = connection.address();
            var host = address.substring(0, address.lastIndexOf(':'));
            return new ClientKey(connection.clientId(), connection.principal(), host);
        }
    }

    record Work(long nanos, long requests) {
        static final Work NONE = new Work(0, 0);

        static Work of(ConnectedClient connection) {
            return new Work(connection.workNanos(), connection.requests());
        }

        Work plus(Work other) {
            return new Work(nanos + other.nanos, requests + other.requests);
        }

        /// The result is never negative.
        Work minus(Work other) {
            return new Work(
                    Math.max(0, nanos - other.nanos), Math.max(0, requests - other.requests));
        }
    }

    /// @param work since the previous reading
    /// @param connections those that are open, and that hold `memoryBytes`
    record Usage(Work work, int connections, long memoryBytes) {
        Usage plus(Usage other) {
            return new Usage(
                    work.plus(other.work),
                    connections + other.connections,
                    memoryBytes + other.memoryBytes);
        }
    }

    private Map<String, ConnectedClient> previousOpen = Map.of();
    private Map<String, ConnectedClient> previousClosed = Map.of();

    /// The counted work of connections that the previous reading found in neither list.
    private Map<ClientKey, Work> inTransit = Map.of();

    /// @param closed the totals of closed connections, taken before `open`
    Map<ClientKey, Usage> read(List<ConnectedClient> closed, List<ConnectedClient> open) {
        var usage = new HashMap<ClientKey, Usage>();
        var currentOpen = byConnection(open);
        for (var connection : open) {
            usage.merge(
                    ClientKey.of(connection),
                    new Usage(growth(previousOpen, connection), 1, connection.memoryBytes()),
                    Usage::plus);
        }

        var counted = new HashMap<ClientKey, Work>();
        previousOpen.forEach((id, connection) -> {
            if (!currentOpen.containsKey(id)) {
                counted.merge(ClientKey.of(connection), Work.of(connection), Work::plus);
            }
        });
        var closedGrowth = new HashMap<ClientKey, Work>();
        for (var total : closed) {
            closedGrowth.merge(ClientKey.of(total), growth(previousClosed, total), Work::plus);
        }
        closedGrowth.forEach((client, growth) -> {
            var arrived = growth.minus(inTransit.getOrDefault(client, Work.NONE));
            var work = arrived.minus(counted.getOrDefault(client, Work.NONE));
            counted.computeIfPresent(client, (_, earlier) -> earlier.minus(arrived));
            if (!work.equals(Work.NONE)) {
                usage.merge(client, new Usage(work, 0, 0), Usage::plus);
            }
        });

        inTransit = counted;
        previousOpen = currentOpen;
        previousClosed = byConnection(closed);
        return usage;
    }

    /// A total that has decreased was evicted from the list and has started again.
    private static Work growth(Map<String, ConnectedClient> previous, ConnectedClient current) {
        var earlier = previous.get(current.connection());
        return earlier == null || earlier.workNanos() > current.workNanos()
                ? Work.of(current)
                : Work.of(current).minus(Work.of(earlier));
    }

    private static Map<String, ConnectedClient> byConnection(List<ConnectedClient> connections) {
        var byId = HashMap.<String, ConnectedClient>newHashMap(connections.size());
        connections.forEach(connection -> byId.put(connection.connection(), connection));
        return byId;
    }
}
