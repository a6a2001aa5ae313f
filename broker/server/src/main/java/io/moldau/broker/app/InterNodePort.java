package io.moldau.broker.app;

import io.moldau.broker.app.ClusterMembership.PeerLink;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.internode.PeerProtectionPlan;
import io.moldau.broker.internode.PeerProtectionPolicy;
import io.moldau.peer.PeerChannels;
import io.moldau.peer.PeerServer;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Opens the inter-node port with the protection that [PeerProtectionPolicy] decides.
final class InterNodePort {
    /// Has the name of earlier releases, which log levels and queries may refer to.
    private static final Logger LOGGER = LoggerFactory.getLogger("io.moldau.broker.app.PeerPort");

    private InterNodePort() {}

    /// @throws io.moldau.broker.config.InvalidSettingException if the node must not start
    static PeerProtectionPlan plan(BrokerConfig config) {
        try {
            return PeerProtectionPlan.of(config);
        } catch (IllegalStateException | UncheckedIOException unreadable) {
            throw new StartupException(
                    ExitReason.DATA_DIRECTORY, unreadable.getMessage(), unreadable);
        }
    }

    static PeerLink open(PeerProtectionPlan plan, LocalPeerAddress localAddress) {
        var protection = plan.protection();
        var address = localAddress.bindAddress();
        if (plan.movesToLoopback()) {
            address = new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort());
        }
        // Write the history before the node becomes a member: a member without this file counts as
        // unprotected.
        plan.policy().history().write(plan.quorumDirectory());
        log(plan.policy(), address);
        return new PeerLink(PeerServer.open(address, protection), PeerChannels.open(protection));
    }

    private static void log(PeerProtectionPolicy policy, InetSocketAddress address) {
        var level =
                switch (policy.severity()) {
                    case NONE -> Level.DEBUG;
                    case INFO -> Level.INFO;
                    case WARNING -> Level.WARN;
                    case ERROR -> Level.ERROR;
                };
        LOGGER.atLevel(level)
                .addKeyValue("address", address.getHostString() + ":" + address.getPort())
                .log(policy.description());
    }
}
