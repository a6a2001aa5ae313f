package io.moldau.chaos.proxy;

import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import io.moldau.testing.Tier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests inter-node connections over a link that is partitioned while they connect.
class PartitionReconnectTest {
    private static final String LINK_HOST = "127.77.8.8";

    /// Below Netty's default connect timeout of 30 s.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @Test
    @Tag(Tier.FULL)
    void nodesReconnectSoonAfterAPartitionHeals() {
        // given
        int port = FreePorts.next();
        var server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (var _ = PeerServer.open(server, Optional.empty());
                var link = ProxyLink.open(new InetSocketAddress(LINK_HOST, port), server);
                var channels = PeerChannels.open(Optional.empty())) {
            var partition = link.impair(Impairment.PARTITION);
            var channel = channels.to(new HostPort(LINK_HOST, port));
            // The kernel backs off between the SYNs of one attempt, so each attempt must end early.
            await("the attempt times out")
                    .atMost(TIMEOUT)
                    .until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);

            // when
            partition.close();

            // then
            await("connected")
                    .atMost(TIMEOUT)
                    .until(() -> channel.getState(true) == ConnectivityState.READY);
        }
    }
}
