package io.moldau.broker.app;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.bootstrap.FormedClusterQuery;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Asks for a stopped node whether its metadata quorum still works.
@NullMarked
public final class RunningQuorum {
    private RunningQuorum() {}

    /// Returns the address of the quorum leader, if one responds. The node's own address is asked
    /// too, because its directories may be a copy. Blocks, and changes nothing.
    ///
    /// @param image the node's stored metadata
    public static Optional<HostPort> findLeader(BrokerConfig config, ClusterImage image) {
        var addresses =
                image.nodes().values().stream()
                        .map(NodeImage::clusterAddress)
                        .filter(Objects::nonNull)
                        .toList();
        if (addresses.isEmpty()) {
            return Optional.empty();
        }
        var peers = InterNodePort.plan(ClusterPlan.of(config).config());
        try (var channels = PeerChannels.open(peers.protection())) {
            return FormedClusterQuery.findLeader(image.clusterId(), addresses, channels);
        }
    }
}
