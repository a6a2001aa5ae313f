package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.bootstrap.DiscoveryResponse.Formed;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Asks the running nodes whether they already belong to a cluster.
public final class FormedClusterQuery {
    private static final long RESPONSE_TIMEOUT_MS = 10_000;

    private FormedClusterQuery() {}

    /// Returns true if a node at one of the addresses responds that it does. Blocks.
    public static boolean isAnyFormed(Collection<HostPort> addresses, PeerChannels channels) {
        return query(addresses, channels).values().stream()
                .map(CompletableFuture::join)
                .anyMatch(Optional::isPresent);
    }

    /// Returns the address at which the quorum leader of the cluster responds. Blocks.
    public static Optional<HostPort> findLeader(
            String clusterId, Collection<HostPort> addresses, PeerChannels channels) {
        return query(addresses, channels).entrySet().stream()
                .filter(reply ->
                        reply.getValue()
                                .join()
                                .filter(Formed::isLeader)
                                .filter(formed ->
                                        formed.initialMembership().clusterId().equals(clusterId))
                                .isPresent())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static Map<HostPort, CompletableFuture<Optional<Formed>>> query(
            Collection<HostPort> addresses, PeerChannels channels) {
        var client = new DiscoveryClient(channels);
        var replies = new LinkedHashMap<HostPort, CompletableFuture<Optional<Formed>>>();
        for (var address : addresses) {
            replies.put(
                    address,
                    client.discover(address, RESPONSE_TIMEOUT_MS)
                            .thenApply(reply ->
                                    reply instanceof DiscoveryClient.Reply.Received(var response)
                                                    && response.state() instanceof Formed formed
                                            ? Optional.of(formed)
                                            : Optional.empty()));
        }
        return replies;
    }
}
