package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/// Asks the running nodes whether they already belong to a cluster.
public final class FormedClusterQuery {
    private static final long RESPONSE_TIMEOUT_MS = 10_000;

    private FormedClusterQuery() {}

    /// Returns true if a node at one of the addresses responds that it does. Blocks.
    public static boolean isAnyFormed(Collection<HostPort> addresses, PeerChannels channels) {
        var client = new DiscoveryClient(channels);
        var replies =
                addresses.stream()
                        .map(address -> client.discover(address, RESPONSE_TIMEOUT_MS))
                        .toList();
        return replies.stream()
                .map(CompletableFuture::join)
                .anyMatch(reply ->
                        reply instanceof DiscoveryClient.Reply.Received(var response)
                                && response.state() instanceof DiscoveryResponse.Formed);
    }
}
