package io.moldau.chaos.proxy;

import io.moldau.env.FreePorts;
import static org.assertj.core.api.Assertions.assertThat;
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

    /// Long enough for the kernel to back off to several seconds between SYN retransmissions. Linux
    /// initially retransmits every second.
    private static final Duration PARTITION_DURATION = Duration.ofMillis(7_500);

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
            long connectNanos = System.nanoTime();
            assertThat(channel.getState(true)).isNotEqualTo(ConnectivityState.READY);
            await("the partition duration elapses")
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> System.nanoTime() - connectNanos > PARTITION_DURATION.toNanos());

            // when
            partition.close();

            // then
            await("connected")
                    .atMost(Duration.ofMillis(2_500))
                    .until(() -> channel.getState(true) == ConnectivityState.READY);
        }
    }
}
